import {
  type AnswersRequest__Output,
  builtinBlueprintsDir,
  countAt,
  getOrAdd,
  loadBlueprints,
  type ServiceStatusView,
  type Spec,
  servicesOn,
  waitStep,
  withImpliedNeeds,
} from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';
import { NodeQuestions } from './ask-nodes.js';
import type { CallerWatchDeps } from './caller-watch.js';
import { Topology } from './topology.js';

export const blueprints: Topology['content']['blueprints'] = await loadBlueprints([builtinBlueprintsDir()]);

/** How `shop` reaches `api`. With `mutual`, `api` calls `shop` too. */
export const shapes = ['proxy', 'balancer', 'gateway', 'mutual'] as const;
export type Shape = (typeof shapes)[number];

const known = new Map<string, Topology>();

/** The load balancer `edge` is in front of `shop`, which calls `pay` and `api`. Nodes are `shop1`, `shop2`, `edge1`, ... */
export function topologyOf(shape: Shape, shops: number, apis: number): Topology {
  const nodes = (name: string, count: number) => Array.from({ length: count }, (_, at) => `${name}${at + 1}`);
  const app = (name: string, count: number, environment: object = {}) => ({
    [name]: { blueprint: 'app', nodes: nodes(name, count), params: { port: 80, environment } },
  });
  const balancer = (name: string, service: string) => ({
    [name]: { blueprint: 'haproxy', nodes: nodes(name, 1), params: { service, backendPort: 80 } },
  });
  const call = (address: string) => ({ address, via: 'proxy' });
  return getOrAdd(known, `${shape} ${shops} ${apis}`, () => {
    const API = shape === 'balancer' ? { address: 'inner' } : call(shape === 'gateway' ? 'gateway' : 'api');
    const services = {
      ...balancer('edge', 'shop'),
      ...app('shop', shops, { API, PAY: call('pay') }),
      ...app('pay', 1),
      ...app('api', apis, shape === 'mutual' ? { SHOP: call('shop') } : {}),
      ...(shape === 'balancer' && balancer('inner', 'api')),
      ...(shape === 'gateway' && app('gateway', 1, { API: call('api') })),
    };
    return new Topology({
      spec: withImpliedNeeds({ cluster: 'shoal', services } as Spec, blueprints),
      blueprints,
    });
  });
}

export type Outcome = 'served' | 'failed' | 'refused' | 'hung';
/** Requests by route, outcome and the second in which they began. */
type Counts = Map<string, Record<Outcome, number[]>>;

const quick = bucketOf(0.02);

/** The agents of a cluster, as the watch sees them. Times are seconds. */
export class CallerCluster {
  second = 0;
  /** How long clients wait for a request that hangs. Only then is it logged. */
  patience = 5;
  readonly offline: Set<string> = new Set();
  /** When the last rollout of each service ends. */
  readonly changingUntil: Map<string, number> = new Map();
  readonly deps: Omit<CallerWatchDeps, 'onBroken'>;
  readonly #statuses = new Map<string, ServiceStatusView[]>();
  /** By node, log and backend. */
  readonly #logs = new Map<string, Counts>();

  constructor(topology: Topology) {
    const { spec } = topology.content;
    const places = Object.values(spec.services).flatMap(({ nodes }) =>
      (nodes as string[]).map((name) => ({ name, site: 'one' })),
    );
    const running = { process: 'running', health: 'healthy', detail: '', startedAt: -3_600_000, restarts: 0 };
    for (const place of places)
      this.#statuses.set(
        place.name,
        servicesOn(spec, place).map((service) => ({ service, ...running })),
      );
    const view = (node: string) => ({
      connected: !this.offline.has(node),
      services: this.#statuses.get(node),
    });
    const session = (node: string) => ({
      ask: {
        request: async (_name: string, request: Partial<AnswersRequest__Output>) =>
          this.#answers(node, request),
      },
    });
    const nodes = {
      places: () => places,
      place: (node: string) => places.find(({ name }) => name === node),
      view,
      measured: view,
      connection: (node: string) => (this.offline.has(node) ? null : session(node)),
      reportedAddress: (node: string) => `${node}:9896`,
      primaries: { of: () => undefined },
    } as unknown as CallerWatchDeps['nodes'] & ConstructorParameters<typeof NodeQuestions>[0]['nodes'];
    const now = () => this.second * 1000;
    const isChanging = (service: string, since: number) =>
      (this.changingUntil.get(service) ?? -1) * 1000 > since;
    this.deps = { nodes, topology, now, isChanging, questions: new NodeQuestions({ nodes, now }) };
  }

  /** The status of a node's only service. */
  status(node: string): { -readonly [Key in keyof ServiceStatusView]: ServiceStatusView[Key] } {
    return this.#statuses.get(node)?.[0] as ServiceStatusView;
  }

  /** Adds requests that a node has passed on to another. `log`: a load balancer, or a `callName`. */
  count(
    node: string,
    log: string,
    backend: string,
    route: string,
    outcome: Outcome,
    count: number,
    skew = 0,
  ): void {
    if (count === 0) return;
    const routes = getOrAdd(this.#logs, `${node} ${log} ${backend}:80`, (): Counts => new Map());
    const outcomes = getOrAdd(routes, route, () => ({ served: [], failed: [], refused: [], hung: [] }));
    countAt(outcomes[outcome], Math.max(0, this.second + skew), count);
  }

  #answers(node: string, { service, periods = [] }: Partial<AnswersRequest__Output>) {
    // Applications have no access log.
    const windows = periods
      .filter(({ backend }) => backend !== '')
      .map(({ backend, sinceMsAgo, untilMsAgo }) =>
        this.#window(
          this.#logs.get(`${node} ${service} ${backend}`),
          Math.ceil(this.second - Math.min(300, sinceMsAgo / 1000)),
          Math.ceil(this.second - untilMsAgo / 1000),
        ),
      );
    return { windows, paths: [] };
  }

  #window(counts: Counts | undefined, since: number, until: number) {
    const [requestsBySecond, errorsBySecond]: [number[], number[]] = [[], []];
    const all = { served: 0, failed: 0, refused: 0, hung: 0 };
    const slow = bucketOf(this.patience);
    const routes = [...(counts ?? [])].map(([name, outcomes]) => {
      const own = { served: 0, failed: 0, refused: 0, hung: 0 };
      const bySecond = (outcome: Outcome): number[] => {
        const end = outcome === 'hung' ? Math.min(until, this.second - this.patience) : until;
        const found: number[] = [];
        for (let second = since; second < end; second += 1) {
          const count = outcomes[outcome][second];
          if (!count) continue;
          own[outcome] += count;
          all[outcome] += count;
          countAt(requestsBySecond, second - since, count);
          if (outcome !== 'served') countAt(found, second - since, count);
          if (outcome === 'failed') countAt(errorsBySecond, second - since, count);
        }
        return found;
      };
      const [, failed, refused, hung = []] = (['served', 'failed', 'refused', 'hung'] as const).map(bySecond);
      const waits = [own.served + own.failed];
      if (own.hung > 0) countAt(waits, waitStep(slow), own.hung);
      const unanswered = hung.flatMap((count, second) =>
        count ? { second, step: waitStep(slow), count } : [],
      );
      return {
        name,
        ...own,
        status: 403,
        waits,
        unanswered,
        errorsBySecond: failed,
        unusableBySecond: refused,
      };
    });
    const answered = all.served + all.failed + all.refused;
    return {
      ms: Math.max(0, until - since) * 1000,
      requests: answered + all.hung,
      errors: all.failed,
      buckets: [quick, slow],
      bucketCounts: [answered, all.hung],
      ...{ routes, requestsBySecond, errorsBySecond },
    };
  }
}
