import {
  createNotice,
  type DrainedNode,
  listed,
  type NodeView,
  type Notice,
  type NoticeAction,
  nearest,
  ShoalError,
} from '@shoal/common';
import { listJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/** Means all services of a node. */
const everyService = '*';

/** The services to drain on a node, key `drains/<node>`. */
export interface DrainRequest {
  readonly node: string;
  /** Names of services, or `*`. */
  readonly services: readonly string[];
  /** Who requested it last; absent: unknown. */
  readonly by?: string;
  /** When, ms since the epoch; absent like `by`. */
  readonly at?: number;
}

/** The operators' drain requests, stored and cached in memory. */
export class DrainRequests {
  readonly #store: Store;
  readonly #byNode = new Map<string, DrainRequest>();
  #inMaintenance: ReadonlySet<string> = new Set();

  constructor(store: Store) {
    this.#store = store;
  }

  async load(): Promise<void> {
    const stored = await listJson<DrainRequest>(this.#store, keys.drains);
    this.#byNode.clear();
    for (const request of stored) this.#byNode.set(request.node, request);
  }

  /** The services to drain on the node, sorted; `*`: all. */
  get(node: string): readonly string[] {
    if (this.#inMaintenance.has(node)) return [everyService];
    return this.#byNode.get(node)?.services ?? [];
  }

  /**
   * Drains exactly these nodes for maintenance, which leaves the operators' requests as they are. Returns the
   * nodes for which that is a change.
   */
  forMaintenance(nodes: readonly string[]): string[] {
    const before = this.#inMaintenance;
    this.#inMaintenance = new Set(nodes);
    return [...before, ...nodes].filter((node) => before.has(node) !== this.#inMaintenance.has(node));
  }

  /** All drain requests, by node. */
  all(): readonly DrainedNode[] {
    return [...this.#byNode.values()]
      .filter(({ services }) => services.length > 0)
      .sort((a, b) => (a.node < b.node ? -1 : 1))
      .map(({ node, services, by = null, at = null }) => ({ node, services, by, at }));
  }

  /**
   * Drains a service, or all if undefined. `requester`: who requested it and when; only recorded if something
   * changes.
   */
  async add(
    node: string,
    service: string | undefined,
    requester: { readonly by?: string; readonly at?: number } = {},
  ): Promise<void> {
    const add = (requested: readonly string[]): readonly string[] => {
      if (service === undefined || requested.includes(everyService)) return [everyService];
      return [...new Set([...requested, service])].sort();
    };
    await this.#change(node, add, requester);
  }

  /**
   * Cancels the draining of a service, or of all if undefined.
   * @throws ShoalError `failed_precondition` for a single service if the whole node is drained
   */
  async remove(node: string, service: string | undefined): Promise<void> {
    await this.#change(node, (requested) => {
      if (service === undefined) return [];
      if (!requested.includes(everyService)) return requested.filter((name) => name !== service);
      throw new ShoalError(
        'node-drained-whole',
        `All services of node "${node}" are drained, so a single one can't be undrained`,
        {
          hint: `Undrain the whole node: shoal node undrain ${node}`,
        },
      );
    });
  }

  async #change(
    node: string,
    change: (requested: readonly string[]) => readonly string[],
    requester: { readonly by?: string; readonly at?: number } = {},
  ): Promise<void> {
    const changed = await updateJson<DrainRequest>(this.#store, keys.drain(node), (present) => {
      const services = change(present?.services ?? []);
      const isSame = services.join() === present?.services.join();
      return { ...present, ...(isSame ? {} : requester), node, services };
    });
    if (changed === undefined) this.#byNode.delete(node);
    else this.#byNode.set(node, changed);
  }

  /** Forgets a removed node. Its key in the store is deleted with the node's other keys. */
  forget(node: string): void {
    this.#byNode.delete(node);
  }
}

/** A notice for each service that operators have drained on all nodes that run it. */
export function drainNotices(nodes: readonly NodeView[]): Notice[] {
  const drained = nodes.filter(({ drainAsked }) => drainAsked.length > 0);
  const names = new Set(drained.flatMap(({ services }) => services.map(({ service }) => service)));
  const has = (list: readonly string[], service: string): boolean =>
    list.includes(everyService) || list.includes(service);
  return [...names].sort().flatMap((name) => {
    const serving = nodes.filter(({ services }) => services.some(({ service }) => service === name));
    const isOut = serving.every(({ drainAsked, draining }) => has(drainAsked, name) && has(draining, name));
    if (!isOut) return [];
    const names = serving.map((node) => node.name);
    const [first = ''] = names;
    return [
      createNotice({
        code: 'service-drained',
        subject: { kind: 'service', name },
        text: `Every node that serves ${name} is drained (${listed(names, 3)})`,
        actions: [undrain(first)],
      }),
    ];
  });
}

function undrain(node: string): NoticeAction {
  return {
    code: 'node-undrain',
    text: 'Undrain one of them',
    command: `shoal node undrain ${node}`,
    link: `/nodes/${node}`,
  };
}

/** @throws ShoalError `not_found` if the node neither runs the service nor should run it */
export function checkDrainable(
  { name, services }: NodeView,
  desired: readonly string[],
  service: string,
): void {
  const known = [...new Set([...services.map((status) => status.service), ...desired])];
  if (known.includes(service)) return;
  const near = nearest(service, known);
  const hint = near === undefined ? `Its services: ${known.join(', ') || 'none'}` : `Did you mean "${near}"?`;
  throw new ShoalError('node-service-unknown', `Node "${name}" doesn't run a service "${service}"`, { hint });
}
