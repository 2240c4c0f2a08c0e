import { join } from 'node:path';
import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { type ControllerOptions, type RunningController, startController } from './controller.js';
import { admin, blueprint, ended, options } from './controller.test.support.js';
import { sampleOf, times } from './observe/telemetry/traffic/traffic.test.support.js';
import { type Behavior, enroll, FakeAgent, type FakeIdentity } from './serve/link/fake-agent.test.support.js';

export { admin };

/** A service on a node. */
export interface Cell {
  readonly node: string;
  readonly site: string;
  readonly service: string;
}

/** What runs where. Each gets twice the requests of the one before, so a sum shows what it contains. */
export const cells: readonly (Cell & { readonly requests: number })[] = [
  { node: 'b1', site: 'berlin', service: 'web', requests: 1 },
  { node: 'p1', site: 'paris', service: 'web', requests: 2 },
  { node: 'b1', site: 'berlin', service: 'db', requests: 4 },
  { node: 'p1', site: 'paris', service: 'db', requests: 8 },
  { node: 'b2', site: 'berlin', service: 'db', requests: 16 },
];

/** A text that is part of everything that a node reports about a service, and of nothing else. */
export const markOf = ({ node, service }: Cell): string => `from_${service}_${node}`;
/** The secret that only this service on this node uses. */
export const secretOf = ({ node, service }: Cell): string => `${service}-${node}-key`;

/** A service in a spec, open for changes. */
export interface DraftService {
  blueprint: string;
  nodes: unknown;
  needs?: string[];
  drift?: string;
  params?: object;
  perSite?: Record<string, object>;
  perNode: Record<string, object>;
}

/** A spec, open for changes. */
export interface Draft {
  services: Record<string, object | undefined> & { web: DraftService; db: DraftService };
  rollout?: object;
}

/** The cluster's spec, after a change. */
export function specWith(change: (draft: Draft) => unknown = () => undefined): string {
  const serviceOf = (name: string, nodes: unknown): DraftService => ({
    blueprint: 'web',
    nodes,
    perNode: Object.fromEntries(
      cells
        .filter(({ service }) => service === name)
        .map((cell) => [cell.node, { key: { secret: secretOf(cell) } }]),
    ),
  });
  const draft = {
    cluster: 'shoal',
    services: { web: serviceOf('web', ['b1', 'p1']), db: serviceOf('db', 'all') },
  };
  change(draft);
  return JSON.stringify(draft, null, 2);
}

/** The spec with a change of one service on each of these nodes. */
export function specChanging(...changed: readonly Cell[]): string {
  return specWith(({ services }) => {
    for (const { node, service } of changed)
      Object.assign((services[service] as DraftService).perNode[node] ?? {}, { body: 'changed' });
  });
}

/** A real controller with fake agents at two sites. */
export interface TwoSites {
  readonly controller: RunningController;
  readonly vendor: TestVendor;
  /** By the node's first name. */
  readonly agents: Map<string, FakeAgent>;
  /** Enrolls and connects another agent. */
  add(node: string, site: string): Promise<FakeAgent>;
  /** Stops the controller, starts another on its data directory, and connects the agents with the state that they had. */
  restart(meanwhile?: (dataDir: string) => void): Promise<void>;
  /** Applies a spec as administrator, and waits for its rollout unless the agents hold it. Returns the revision. */
  rollOut(spec: string, behavior?: Behavior): Promise<number>;
  /** From now on, the agents accept system updates and restarts, but never finish them. */
  acceptUpdates(): Promise<void>;
  /** Sends new log lines, metrics and step output of every service. */
  report(): Promise<void>;
}

/** Starts the cluster. Every service runs, and has reported logs, metrics, traffic, drift, steps and a restart. */
export async function twoSites(t: Test, config: ControllerOptions['config'] = {}): Promise<TwoSites> {
  const vendor = await TestVendor.create();
  const withKey = blueprint.replace(
    'steps:',
    '  key: {type: string, description: a secret, default: none}\nsteps:',
  );
  const directory = t.testdir({ blueprints: { web: { 'blueprint.yaml': withKey } } });
  const start = () => startController({ ...options(directory, config), trustedLicenseKeys: vendor.trust });
  let controller = await start();
  t.teardown(() => controller.stop());
  const { parts } = controller;
  await parts.license.install(await vendor.issue({ id: 'L-1', tier: 'premium' }), admin);
  const agents = new Map<string, FakeAgent>();
  async function connect(identity: FakeIdentity, site: string, state = {}): Promise<FakeAgent> {
    const agent = Object.assign(new FakeAgent(controller.addresses.grpc, identity), state);
    agents.get(identity.node)?.close();
    agents.set(identity.node, agent);
    t.teardown(() => agent.close());
    await agent.connect(site);
    return agent;
  }
  for (const cell of cells) await parts.secrets.set(secretOf(cell), 'a value', admin);
  let round = 0;
  const world: TwoSites = {
    get controller() {
      return controller;
    },
    vendor,
    agents,
    async add(node, site) {
      const { token } = await controller.parts.tokens.create({
        ttlMs: 600_000,
        uses: 1,
        createdBy: admin.name,
      });
      return connect(await enroll(controller.addresses.grpc, token, node, site), site);
    },
    async restart(meanwhile) {
      await controller.stop();
      meanwhile?.(join(directory, 'data'));
      controller = await start();
      for (const { identity, report, checkpoint } of agents.values())
        await connect(identity, controller.parts.nodes.view(identity.node).site, { report, checkpoint });
    },
    async acceptUpdates() {
      for (const agent of agents.values())
        agent.sendReport({ tasks: { kinds: ['system-update', 'service'] } });
      await until(
        'the nodes can be updated',
        async () =>
          (await controller.parts.systemUpdates.plan({ allowDowntime: true })).nodes.every(
            ({ status }) => status === 'pending',
          ),
        20_000,
      );
    },
    async rollOut(spec, behavior = 'converge') {
      for (const agent of agents.values()) agent.behavior = behavior;
      // A change waits for a rollback, whose offer the agents may have held too.
      if (controller.parts.rollouts.current.some(({ status }) => status === 'undoing'))
        for (const agent of agents.values()) agent.finishHeld();
      const { revision } = await controller.parts.specChanges.apply(
        { spec, file: 'cluster.yaml', reason: '', confirmed: true },
        admin,
      );
      if (behavior !== 'hold') await ended(controller, revision);
      return revision;
    },
    async report() {
      round += 1;
      for (const agent of agents.values()) await report(agent, round);
    },
  };
  for (const [node, site] of new Map(cells.map((cell) => [cell.node, cell.site])))
    await world.add(node, site);
  await world.rollOut(specWith());
  await until(
    'every service has an event',
    async () => {
      await world.report();
      const events = JSON.stringify(await parts.timeline.list({ kinds: ['service-restarted'] }, 1000));
      return cells.every((cell) => events.includes(markOf(cell)));
    },
    { intervalMs: 500 },
  );
  return world;
}

async function report(agent: FakeAgent, round: number): Promise<void> {
  const own = cells
    .filter(({ node }) => node === agent.identity.node)
    .map((cell) => ({ ...cell, mark: markOf(cell) }));
  const atMs = Date.now();
  agent.sendReport({
    services: own.map(({ service, mark }) => ({
      service,
      process: 'running',
      health: 'healthy',
      restarts: round,
      exit: mark,
    })),
    drifts: {
      found: own.map(({ service, mark }) => ({
        service,
        step: 'conf',
        difference: mark,
        policy: 'report',
        state: 'left',
        sinceMs: atMs,
      })),
    },
  });
  const hash = agent.report.runningHash ?? '';
  agent.send({
    stepEvents: own.map(({ service, mark }) => ({
      revision: 1,
      hash,
      service,
      step: 'conf',
      kind: 'output',
      text: mark,
      atMs,
    })),
  });
  const values = {
    'cpu.used': 0.1,
    ...Object.fromEntries(own.map(({ service, mark }) => [`service.${service}.${mark}`, 1])),
  };
  const traffic = own.flatMap(
    ({ service, mark, requests }) =>
      sampleOf(0, atMs - 20_000, service, times(requests, { route: mark, backend: `${mark}:80` })).traffic,
  );
  await agent.shipStats({
    spoolId: 'stats',
    samples: [{ sequence: round, atMs, values, traffic: round === 1 ? traffic : [] }],
  });
  for (const { service, mark } of own) await agent.shipLogs(service, [round], { service, line: mark, atMs });
}
