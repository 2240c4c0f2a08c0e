import { setTimeout as delay } from 'node:timers/promises';
import { type MaintenanceRunView, type OperationInput, serviceGraph } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import { servedBy } from '../maintenance/conditions.js';
import type { MaintenanceKind, MaintenanceRequest } from '../maintenance/kind.js';
import type { Maintenance } from '../maintenance/maintenance.js';

const defaultTimeoutMs = 20 * 60_000;
/** How long to wait for the hosts' checks, and how often to look for their results, ms. */
const checkMs = 120_000;
const lookMs = 200;

type Input = OperationInput<'system-update.start'>;

const kind: MaintenanceKind = {
  name: 'system-update',
  drains: true,
  command: 'shoal system-update',
  skip(node, { exposed = '' }) {
    const hasOuterBalancer = (name: string): boolean =>
      node.services.some(({ service, outerDrainMs }) => service === name && outerDrainMs !== undefined);
    const service = servedBy(node).find(
      (name) => exposed.split(',').includes(name) && !hasOuterBalancer(name),
    );
    return (
      service &&
      `clients reach ${service} directly; send them elsewhere and drain the node, or allow downtime`
    );
  },
};

export interface SystemUpdatesDeps {
  readonly maintenance: Pick<Maintenance, 'register' | 'plan' | 'start' | 'checkHostsFree'>;
  readonly nodes: Pick<Nodes, 'sessions' | 'measured' | 'view' | 'presence'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly now: () => number;
}

/** Updates of the hosts' own packages. */
export class SystemUpdates {
  readonly #deps: SystemUpdatesDeps;

  constructor(deps: SystemUpdatesDeps) {
    this.#deps = deps;
    deps.maintenance.register(kind);
  }

  /**
   * Lets these hosts (default: all) look for updates now. Returns those that were asked, but didn't answer.
   * @throws ShoalError `not_found`, and like `Maintenance.checkHostsFree`
   */
  async check(names: readonly string[] | undefined): Promise<string[]> {
    const { nodes, maintenance, now } = this.#deps;
    maintenance.checkHostsFree(names);
    for (const name of names ?? []) nodes.view(name);
    const asked = nodes
      .sessions()
      .filter(
        ({ node }) =>
          (names?.includes(node) ?? true) && nodes.measured(node)?.tasks?.kinds.includes(kind.name),
      );
    const answered = (node: string): number => nodes.measured(node)?.updates?.request ?? 0;
    const request = Math.max(now(), ...asked.map(({ node }) => answered(node) + 1));
    for (const session of asked) session.outbox.put({ checkUpdates: request });
    const end = performance.now() + checkMs;
    for (;;) {
      const silent = asked.map(({ node }) => node).filter((node) => answered(node) < request);
      if (performance.now() > end || !silent.some((node) => nodes.presence(node) === 'connected'))
        return silent;
      await delay(lookMs);
    }
  }

  /** See `Maintenance.plan`. */
  async plan(input: Input): Promise<MaintenanceRunView> {
    return this.#deps.maintenance.plan(await this.#request(input));
  }

  /** See `Maintenance.start`. */
  async start(input: Input, actor: Actor): Promise<MaintenanceRunView> {
    return this.#deps.maintenance.start(await this.#request(input), actor);
  }

  async #request(input: Input): Promise<MaintenanceRequest> {
    const {
      nodes,
      all,
      allowDowntime,
      reboot = 'if-needed',
      batch = '1',
      timeoutMs = defaultTimeoutMs,
    } = input;
    const exposed = allowDowntime ? [] : await this.#exposedBalancers();
    return {
      kind: kind.name,
      title: all ? 'System updates' : 'Security updates',
      params: { packages: all ? 'all' : 'security', reboot, exposed: exposed.join(',') },
      batch: batch.endsWith('%') ? batch : Number(batch),
      nodes,
      timeoutMs,
      allowDowntime,
    };
  }

  /** Services that pass on requests and have no other service in front of them, so a drain has no effect. */
  async #exposedBalancers(): Promise<string[]> {
    const { goodContent } = this.#deps.rollouts.versions;
    if (goodContent === undefined) return [];
    const graph = serviceGraph(goodContent);
    const balancers = new Set(graph.edges('backend').map(({ from }) => from));
    return [...balancers].filter((name) => graph.to(name, 'backend').length === 0);
  }
}
