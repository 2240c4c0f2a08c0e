import {
  builtinBlueprintsDir,
  loadBlueprints,
  type NodeView,
  type Notice,
  parseSpec,
  type Scope,
  type ServiceStatusView,
  type Spec,
  type SpecContent,
  servicesOn,
  type VisitorView,
} from '@shoal/common';
import type { Test } from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { ServiceVersions } from '../../fleet/rollout/service-versions.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import { versionsOf } from '../../fleet/rollout/versions.test.support.js';
import type { RecentTraffic } from '../../observe/telemetry/storage.js';
import {
  openTraffic,
  sampleOf,
  start,
  type TestRequest,
  times,
} from '../../observe/telemetry/traffic/traffic.test.support.js';
import type { OpenTrafficStorage } from '../../observe/telemetry/traffic/traffic-storage.js';
import { node } from '../operations/fake-views.test.support.js';
import { ClusterTopology, type ClusterTopologyDeps } from './cluster-topology.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const running = { process: 'running', health: 'healthy', detail: '', startedAt: 1, restarts: 0 };

/** Two host names, of which one leads to an application with a database. */
export const shop = `
  lb:
    blueprint: haproxy
    nodes: [n1]
    params:
      backends: { shop: { service: shop, port: 8080 }, docs: { service: docs, port: 8081 } }
      sites: [{ hosts: [shop.example], backend: shop }, { hosts: [docs.example], backend: docs }]
  shop: { blueprint: app, nodes: [n2, n3], params: { port: 8080, environment: { DB: { address: db } } } }
  docs: { blueprint: nginx, nodes: [n2], params: { port: 8081 } }
  db: { blueprint: postgresql, nodes: [n4, n5, n6] }
`;

/** Healthy nodes `n1`, `n2`, ... at `10.0.0.1`, ... The primaries are on `n4`, and each revision changes `shop`. */
export class TestCluster {
  readonly topology: ClusterTopology;
  readonly clock: { now: number };
  readonly nodes: Map<string, NodeView> = new Map();
  /** The metrics of `n1`. */
  metrics: Record<string, number> = {};
  alerts: Notice[] = [];
  readonly refusals: Map<string, VisitorView[]> = new Map();
  slow: RecentTraffic[] = [];
  readonly rollouts: {
    current: RolloutState[];
    versions: ServiceVersions;
    read: ClusterTopologyDeps['rollouts']['read'];
  } = { current: [], versions: versionsOf({ latest: 0, active: 0 }), read: async () => undefined };
  readonly traffic: OpenTrafficStorage;
  readonly content: SpecContent;
  #sequence = 0;

  static async open(t: Test, services: string, size = 6): Promise<TestCluster> {
    const clock = { now: start + 5000 };
    const spec = parseSpec(`cluster: shoal\nservices:${services}`, 'cluster.yaml');
    return new TestCluster(spec, size, clock, await openTraffic(t, t.testdir(), clock));
  }

  constructor(spec: Spec, size: number, clock: { now: number }, traffic: OpenTrafficStorage) {
    this.clock = clock;
    this.content = { spec, blueprints };
    this.traffic = traffic;
    for (let n = 1; n <= size; n += 1) {
      const place = {
        name: `n${n}`,
        site: n === 4 ? 'paris' : 'berlin',
        address: `10.0.${n >> 8}.${n & 255}:9896`,
      };
      const services = servicesOn(spec, place).map((service) => ({ service, ...running, primary: n === 4 }));
      this.nodes.set(place.name, {
        ...node,
        ...place,
        services,
        agentVersion: '0.3.0',
        status: 'ok',
        failed: null,
        draining: [],
        drainAsked: [],
      });
    }
    this.rollouts.versions = versionsOf({ latest: 2, active: 2 }, [], { spec, blueprints, secrets: {} });
    this.topology = new ClusterTopology({
      rollouts: this.rollouts,
      nodes: {
        views: () => [...this.nodes.values()],
        primaries: { of: () => undefined },
      },
      traffic,
      stats: {
        query: async ({ metrics = [] }) =>
          metrics.map((metric) => ({
            node: 'n1',
            metric,
            points: [
              [clock.now - 50_000, 0],
              [clock.now, this.metrics[metric] ?? 0],
            ],
          })),
        latest: () => [{ node: 'n1', at: clock.now, values: this.metrics }],
      },
      alerts: {
        notices: () => this.alerts,
        limits: { errorRate: 0.05, minRequests: 20 },
        slowTraffic: () => this.slow,
      },
      firewallReports: { refusals: () => this.refusals },
      now: () => clock.now,
    });
  }

  /** Changes a node. */
  change(name: string, change: Partial<NodeView>): void {
    this.nodes.set(name, { ...(this.nodes.get(name) as NodeView), ...change });
  }

  /** Changes what these nodes report about a service. */
  report(service: string, names: string, change: Partial<ServiceStatusView>): void {
    for (const name of names.split(' ')) {
      const services = this.nodes.get(name)?.services ?? [];
      this.change(name, {
        services: services.map((one) => (one.service === service ? { ...one, ...change } : one)),
      });
    }
  }

  /** Adds requests to the access log of a service. */
  log(service: string, name: string, count: number, request: TestRequest = {}): Promise<void> {
    this.#sequence += 1;
    return this.traffic.append(name, 'spool', [
      sampleOf(this.#sequence, this.clock.now, service, times(count, request)),
    ]);
  }

  scope(scope: Scope): ResolvedScope {
    return new ResolvedScope(
      { name: 'viewer', scope },
      {
        siteOf: (name) => this.nodes.get(name)?.site,
        runs: (name, service) =>
          this.nodes.get(name)?.services.some((one) => one.service === service) ?? false,
      },
    );
  }

  /** The headlines of the causes. */
  async causes(scope?: Scope): Promise<unknown[]> {
    return (await this.topology.causes(scope && this.scope(scope))).faults.map(({ what }) => what);
  }
}
