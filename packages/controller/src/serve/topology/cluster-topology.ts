import {
  createBlueprintSet,
  linkOfCallName,
  type OperationInput,
  type SpecContent,
  scopeListHas,
  type TopologyView,
  type TrafficGroup,
  type TrafficView,
} from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { FirewallReports } from '../../fleet/firewall/firewall-reports.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Alerts } from '../../observe/alerts/alerts.js';
import type { Causes } from '../../observe/causes/causes.js';
import type {
  RecentCounts,
  RecentTraffic,
  StatStorage,
  TrafficStorage,
} from '../../observe/telemetry/storage.js';
import { withCurrentRates } from '../../observe/telemetry/traffic/current-rates.js';
import { isLinkDivision } from '../../observe/telemetry/traffic/period-counts.js';
import { scopedSources } from '../status/scoped-sources.js';
import { noRequests } from '../status/service-backends.js';
import { causesOf } from './causes-of.js';
import { diagnose } from './diagnose.js';
import { calledServices, entryServices } from './entry-services.js';
import { faultsOf } from './faults.js';
import { gatewayTraffic } from './gateway-traffic.js';
import { Graph } from './graph.js';
import { instancesOf } from './instances.js';
import { linkTraffic } from './link-traffic.js';
import { Releases, type ReleasesDeps } from './releases.js';
import { SharedResults } from './shared-results.js';
import type { Snapshot } from './snapshot.js';
import { type Analysis, topologyView } from './topology-view.js';
import { wiringOf } from './wiring.js';

export interface ClusterTopologyDeps {
  readonly rollouts: ReleasesDeps['rollouts'] & Pick<Rollouts, 'versions'>;
  readonly nodes: Pick<Nodes, 'views'> & { readonly primaries: Pick<Nodes['primaries'], 'of'> };
  readonly traffic: Pick<TrafficStorage, 'query' | 'recentErrors' | 'recentLinkErrors' | 'recentSums'>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly alerts: Pick<Alerts, 'notices' | 'limits' | 'slowTraffic'>;
  /** Default: nobody was refused. */
  readonly firewallReports?: Pick<FirewallReports, 'refusals'>;
  /** ms since the epoch. */
  readonly now: () => number;
}

const minuteMs = 60_000;
const latestMs = 20_000;
/** The shortest period with enough requests is judged, ms. */
const errorPeriodsMs = [10_000, 20_000, 30_000, minuteMs];
/** The limit of `traffic.query`. */
const mostGroups = 200;
const noContent: SpecContent = { spec: { services: {} }, blueprints: createBlueprintSet([]) };

/** How requests flow through the cluster, and where they fail. */
export class ClusterTopology {
  readonly #deps: ClusterTopologyDeps;
  readonly #releases: Releases;
  readonly #views: SharedResults<TopologyView>;
  readonly #causes: SharedResults<Causes>;
  /** When each service was last seen to fail its clients by its own fault. */
  readonly #failedAt = new Map<string, number>();

  constructor(deps: ClusterTopologyDeps) {
    this.#deps = deps;
    this.#releases = new Releases(deps);
    this.#views = new SharedResults(deps.now);
    this.#causes = new SharedResults(deps.now);
  }

  /** The map. */
  view(scope?: ResolvedScope): Promise<TopologyView> {
    return this.#views.get(this.#keyOf(scope), () => this.#view(scope));
  }

  async #view(scope: ResolvedScope | undefined): Promise<TopologyView> {
    const snapshot = await this.#snapshot(scope);
    const { stats } = scope === undefined ? this.#deps : scopedSources(this.#deps, scope);
    const gateways = await gatewayTraffic(snapshot, stats);
    const traffic = linkTraffic(
      snapshot.graph,
      (groupsOf) =>
        this.#deps.traffic.recentSums(
          minuteMs,
          (node, service, ...rest) =>
            (scope?.has(node, service) ?? true) ? groupsOf(node, service, ...rest) : [],
          true,
        ),
      gateways,
    );
    return topologyView(this.#analyze(snapshot, scope), traffic);
  }

  /** The map's faults alone, which need no latencies. */
  causes(scope?: ResolvedScope): Promise<Causes> {
    return this.#causes.get(this.#keyOf(scope), async () =>
      causesOf(this.#analyze(await this.#snapshot(scope), scope)),
    );
  }

  /** The start and the end of a rollout show at once. */
  #keyOf(scope: ResolvedScope | undefined): string {
    const { versions, current } = this.#deps.rollouts;
    return JSON.stringify([
      scope?.scope,
      versions.latest,
      current.map(({ status, queued }) => queued ?? status),
    ]);
  }

  /**
   * Answers `traffic.query`, with `entryOnly` and the names of backends and links.
   * @throws ShoalError `permission_denied` outside the scope
   */
  async traffic(
    { entryOnly, ...input }: OperationInput<'traffic.query'>,
    scope?: ResolvedScope,
  ): Promise<TrafficView> {
    scope?.check(input);
    const within =
      entryOnly && !isLinkDivision(input.by)
        ? { ...scope?.scope, services: await this.#entries(input, scope) }
        : scope?.scope;
    const view = await withCurrentRates(input, (query) => this.#deps.traffic.query(query, within));
    if (isLinkDivision(input.by))
      return { ...view, groups: view.groups.map((group) => ({ ...group, ...linkOfCallName(group.name) })) };
    if (input.by !== 'backend') return view;
    const graph = new Graph(wiringOf(await this.#content()), this.#deps.nodes.views());
    const groups = view.groups.map((group): TrafficGroup => {
      const { vertex, node } =
        graph.serverAt(group.name, graph.services.get(input.service ?? ''), input.node) ?? {};
      return vertex && node && (scope?.has(node, vertex.name) ?? true)
        ? { ...group, service: vertex.name, node }
        : group;
    });
    return { ...view, groups };
  }

  async #entries(
    input: OperationInput<'traffic.query'>,
    scope: ResolvedScope | undefined,
  ): Promise<string[]> {
    const { traffic, nodes } = this.#deps;
    const query = (by: 'service' | 'call') =>
      traffic.query({ ...input, by, points: 6, limit: mostGroups }, scope?.scope);
    const requests = await query('service');
    const { groups } = requests;
    const graph = new Graph(wiringOf(await this.#content()), nodes.views());
    // Only the traffic shows where an adopted proxy sends its requests.
    traffic.recentSums(minuteMs, (node, service, backend) => {
      const sender = graph.services.get(service);
      if (sender?.wiring.pools.every(({ isCall }) => isCall) && backend !== null)
        graph.observe(sender, node, backend);
      return [];
    });
    const busy = [
      ...groups.map(({ name }) => name),
      ...(groups.length > mostGroups ? graph.services.keys() : []),
    ];
    const entries = entryServices(
      graph,
      busy.filter((name) => scopeListHas(scope?.scope.services, name)),
    );
    const hasCalls = [...graph.services.values()].some(({ wiring }) => wiring.called.size > 0);
    if (!hasCalls || input.service !== undefined) return entries;
    const called = calledServices(graph, requests, await query('call'));
    return entries.filter((name) => !called.has(name));
  }

  async #content(): Promise<SpecContent> {
    return (await this.#deps.rollouts.versions.presentContent()) ?? noContent;
  }

  async #snapshot(scope: ResolvedScope | undefined): Promise<Snapshot> {
    const { nodes, traffic, alerts, now } = this.#deps;
    const content = await this.#content();
    const all = nodes.views();
    const releases = await this.#releases.current(scope);
    const sources = scope === undefined ? this.#deps : scopedSources(this.#deps, scope);
    const isShown = ({ node, service }: RecentCounts) => scope?.has(node, service) ?? true;
    const views = scope === undefined ? all : sources.nodes.views();
    const hasService = (service: string) => scopeListHas(scope?.scope.services, service);
    let refusals: ReturnType<Snapshot['refusals']> | undefined;
    return {
      now: now(),
      graph: new Graph(wiringOf(content), all),
      nodes: new Map(views.map((node) => [node.name, node])),
      hasService,
      refusals: () => (refusals ??= this.#deps.firewallReports?.refusals(scope && hasService) ?? new Map()),
      hasAllNodes: scope?.scope.sites === undefined,
      samples: sources.stats.latest(),
      errors: traffic.recentErrors(errorPeriodsMs).map((rows) => rows.filter(isShown)),
      linkErrors: traffic.recentLinkErrors(errorPeriodsMs).map((rows) => rows.filter(isShown)),
      latest: this.#latestCalls().filter(isShown),
      slow: alerts.slowTraffic().filter(isShown),
      limits: alerts.limits,
      alerts: sources.alerts.notices(),
      releases,
      interruptedAt: (service) =>
        Math.max(this.#failedAt.get(service) ?? 0, nodes.primaries.of(service)?.switchover?.at ?? 0),
    };
  }

  /** Unlike `recent`, it leaves out the latencies of all the services' own logs. */
  #latestCalls(): RecentTraffic[] {
    const rows: Omit<RecentTraffic, 'figures'>[] = [];
    const sums = this.#deps.traffic.recentSums(latestMs, (node, service, backend) => {
      if (backend === null) return [];
      rows.push({ node, service, backend });
      return [String(rows.length - 1)];
    });
    return rows.map((row, index) => ({ ...row, figures: sums.get(String(index)) ?? noRequests }));
  }

  #analyze(snapshot: Snapshot, scope: ResolvedScope | undefined): Analysis {
    const instances = instancesOf(snapshot);
    const diagnosis = diagnose(snapshot, instances);
    for (const name of this.#failedAt.keys())
      if (!snapshot.graph.services.has(name)) this.#failedAt.delete(name);
    // Within a scope, a symptom can look like a cause.
    for (const [{ name, wiring }, { own, service }] of scope === undefined ? diagnosis.findings : [])
      if (wiring && service !== 'normal' && own.some(({ kind }) => kind !== 'alert'))
        this.#failedAt.set(name, snapshot.now);
    return { snapshot, instances, diagnosis, faults: faultsOf(snapshot, instances, diagnosis) };
  }
}
