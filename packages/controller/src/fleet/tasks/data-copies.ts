import { randomBytes } from 'node:crypto';
import {
  type ActionDefinition,
  actionTimeoutMs,
  copyActions,
  messageOf,
  type RestoreResultView,
  serviceGraph,
} from '@shoal/common';
import { chooseNode } from '../nodes/choose-node.js';
import type { Nodes } from '../nodes/nodes.js';
import { entryOf } from '../nodes/service-targets.js';
import type { Rollouts } from '../rollout/rollouts.js';
import { notRestored, restoreResultOf } from './restore-result.js';

export interface DataCopiesDeps {
  readonly nodes: Pick<Nodes, 'views' | 'ask'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
}

/** The right to have the copies of some databases. */
export interface CopyLease {
  /** Applications need it to connect. */
  readonly token: string;
  readonly services: readonly string[];
  /** Starts the copy of one of `services`. Never rejects. */
  start(service: string, from: 'backup' | 'live'): Promise<RestoreResultView>;
  /** Removes the copies, also those that are still starting. Never rejects. */
  release(): Promise<void>;
}

/** Time for the way to the node and back, and for ending an action's command, ms. */
const marginMs = 10_000;

/** Has nodes restore their services' data into sealed copies. A database has one copy at a time. */
export class DataCopies {
  readonly #deps: DataCopiesDeps;
  readonly #leased = new Set<string>();

  constructor(deps: DataCopiesDeps) {
    this.#deps = deps;
  }

  /** An action of a service's last good version. */
  action(service: string, name: string): ActionDefinition | undefined {
    const content = this.#deps.rollouts.versions.goodContent;
    const { blueprint = '' } = entryOf(content?.spec.services, service) ?? {};
    return content?.blueprints.get(blueprint)?.actions?.find((action) => action.name === name);
  }

  /** Those of these services whose copies applications can use. */
  databasesAmong(services: readonly string[]): string[] {
    return [...new Set(services)].filter((service) => this.action(service, copyActions.start));
  }

  /** The same for the services that an application reaches through local proxies. */
  databasesOf(application: string): string[] {
    const content = this.#deps.rollouts.versions.goodContent;
    const edges = content ? serviceGraph(content).from(application, 'address') : [];
    return this.databasesAmong(edges.flatMap(({ to, reference }) => (reference?.via ? to : [])));
  }

  /** Undefined while one of the databases has a copy. */
  lease(services: readonly string[]): CopyLease | undefined {
    if (services.some((service) => this.#leased.has(service))) return undefined;
    for (const service of services) this.#leased.add(service);
    const token = randomBytes(16).toString('hex');
    const started: Promise<{ service: string; node: string | undefined }>[] = [];
    return {
      token,
      services,
      start: (service, from) => {
        // The primary may be another node by the time that the copy is removed.
        const node = this.nodeFor(service, copyActions.start);
        const result = this.run(service, copyActions.start, node, { from, token });
        started.push(result.then(() => ({ service, node })));
        return result;
      },
      release: async () => {
        for (const { service, node } of await Promise.all(started))
          await this.run(service, copyActions.remove, node, { token });
        for (const service of services) this.#leased.delete(service);
      },
    };
  }

  /** Where an action should run; undefined: on none of the connected nodes. */
  nodeFor(service: string, action: string): string | undefined {
    try {
      return chooseNode(this.#deps.nodes.views(), service, this.action(service, action)?.node);
    } catch {
      return undefined;
    }
  }

  /** Runs one of the actions for copies. Never rejects. */
  async run(
    service: string,
    action: string,
    node: string | undefined,
    values: Readonly<Record<string, string>> = {},
  ): Promise<RestoreResultView> {
    if (node === undefined) return notRestored('not-tried', `No connected node has the data of ${service}`);
    try {
      const agent = this.#deps.nodes.ask(node);
      const timeoutMs = actionTimeoutMs(this.action(service, action) ?? {}) + marginMs;
      return restoreResultOf(await agent.action({ service, action, values }, timeoutMs));
    } catch (thrown) {
      return notRestored('not-tried', messageOf(thrown));
    }
  }
}
