import {
  callsAmong,
  logSourcesOf,
  type NodeView,
  nearest,
  type OperationInput,
  type ReportView,
  runsOn,
  type ServiceMember,
  type ServiceSpec,
  type ServiceSummary,
  type ServiceView,
  ShoalError,
  type Spec,
  scopeListHas,
  serviceGraph,
} from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { ClusterFirewall } from '../../fleet/firewall/cluster-firewall.js';
import { lacksFirewall } from '../../fleet/firewall/host-ability.js';
import type { AgentClient } from '../../fleet/nodes/agent-client.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Alerts } from '../../observe/alerts/alerts.js';
import type { Causes } from '../../observe/causes/causes.js';
import type { StatStorage, TrafficStorage } from '../../observe/telemetry/storage.js';
import { servicesWithAccessLog } from './access-logs.js';
import { logNotes } from './log-notes.js';
import { scopedSources } from './scoped-sources.js';
import { publicAddresses, serviceAddresses } from './service-addresses.js';
import { backendsOf } from './service-backends.js';
import { collectReport } from './service-reports.js';
import { type KnownServices, serviceView } from './service-view.js';

export interface ServicesDeps {
  readonly rollouts: Pick<Rollouts, 'versions'> & Partial<Pick<Rollouts, 'versions'>>;
  readonly nodes: Pick<Nodes, 'views'> & { ask(name: string): Pick<AgentClient, 'serviceReport'> };
  readonly traffic: Pick<TrafficStorage, 'query' | 'recent' | 'receivingSince'>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly alerts: Pick<Alerts, 'notices'>;
  readonly causes: (scope?: ResolvedScope) => Promise<Causes>;
  /** Default: no service is closed. */
  readonly firewall?: Pick<ClusterFirewall, 'isClosed'>;
  /** ms since the epoch. */
  readonly now: () => number;
}

const minuteMs = 60_000;
/** The requests of this period show whether a backend without health checks is up, ms. */
const latestMs = 20_000;
/** How many services have figures. */
const mostServices = 200;
/** gw-8 comes before gw-10. */
const natural = new Intl.Collator('en', { numeric: true });

/** The services of the newest revision, with their members, backends and traffic. */
export class Services {
  readonly #deps: ServicesDeps;

  constructor(deps: ServicesDeps) {
    this.#deps = deps;
  }

  /** `reach`: only these nodes and services. */
  async list(scope?: ResolvedScope): Promise<readonly ServiceSummary[]> {
    const { services, known } = await this.#all(scope);
    return services
      .map(([name, service]) => serviceView(name, service, known))
      .filter((view) => isShown(view, scope))
      .map(
        ({
          nodes: _nodes,
          backends: _backends,
          reports: _reports,
          actions: _actions,
          charts: _charts,
          ...summary
        }) => summary,
      );
  }

  /** @throws ShoalError `not_found`, `permission_denied` outside `reach` */
  async get(name: string, scope?: ResolvedScope): Promise<ServiceView> {
    const { services, known } = await this.#all(scope);
    const found = services.find(([other]) => other === name);
    if (found !== undefined) {
      const view = serviceView(...found, known);
      if (scope === undefined || isShown(view, scope)) return this.#withAddresses(view, known.nodes, scope);
      throw outsideScope(scope.caller, `service ${name}`);
    }
    const near = nearest(
      name,
      services.map(([other]) => other),
    );
    const hint = near === undefined ? 'List them: shoal service ls' : `Did you mean "${near}"?`;
    throw new ShoalError('service-unknown', `There is no service "${name}"`, { hint });
  }

  /** @throws ShoalError `not_found`, `permission_denied` outside `reach` */
  async report(input: OperationInput<'service.report'>, scope?: ResolvedScope): Promise<ReportView> {
    const { rollouts, nodes } = this.#deps;
    scope?.check({ node: input.node });
    const service = await this.get(input.name, scope);
    const content = await rollouts.versions.presentContent();
    // The view adds the version to the blueprint's name, so it isn't the key of the spec's blueprints.
    const { blueprint = '' } = content?.spec.services[input.name] ?? {};
    const definitions = content?.blueprints.get(blueprint)?.reports ?? [];
    return collectReport(input, definitions, service.nodes, async (node, report, timeoutMs) =>
      nodes.ask(node).serviceReport(input.name, report, timeoutMs),
    );
  }

  /** Why a search doesn't find all lines. During a rollout, the settings of both revisions apply. */
  async logNotes(
    filter: Pick<OperationInput<'log.search'>, 'node' | 'service' | 'source'>,
    scope?: ResolvedScope,
  ): Promise<string[]> {
    const { rollouts, nodes } = this.#deps;
    const { versions } = rollouts;
    const contents = [versions.goodContent ?? [], (await versions.presentContent()) ?? []].flat();
    const isAnyNode = filter.node === undefined && scope === undefined;
    const isSearched = (name: string, service: ServiceSpec): boolean =>
      (filter.service ?? name) === name &&
      (isAnyNode ||
        nodes
          .views()
          .some(
            (node) =>
              (filter.node ?? node.name) === node.name &&
              runsOn(service, node) &&
              (scope?.has(node.name, name) ?? true),
          ));
    const notes = contents.flatMap(({ spec, blueprints }) =>
      Object.entries(spec.services).flatMap(([name, service]) => {
        if (service.logs === undefined || !isSearched(name, service)) return [];
        const all = logSourcesOf(name, spec, blueprints);
        const sources = all.filter(({ source }) => (filter.source ?? source) === source);
        return logNotes(name, service.logs, sources);
      }),
    );
    return [...new Set(notes)];
  }

  async #withAddresses(
    view: ServiceView,
    all: readonly NodeView[],
    scope: ResolvedScope | undefined,
  ): Promise<ServiceView> {
    const content = await this.#deps.rollouts.versions.presentContent();
    if (content === undefined) return view;
    const { spec, blueprints } = content;
    const service = spec.services[view.name];
    const blueprint = service && blueprints.get(service.blueprint);
    const members = view.nodes.filter(({ state }) => state !== 'stopped');
    const isStopped = members.length === 0 && view.nodes.length > 0;
    if (service === undefined || blueprint === undefined || isStopped) return view;
    const byName = new Map(all.map((node) => [node.name, node]));
    const rank = ({ primary, state }: ServiceMember) => (state !== 'serving' ? 2 : primary ? 0 : 1);
    const nodes = members.toSorted((a, b) => rank(a) - rank(b)).flatMap(({ node }) => byName.get(node) ?? []);
    const addresses = await serviceAddresses(view.name, service, blueprint, nodes);
    // An owner needs the address of the load balancer, even if its nodes have nothing else in the scope.
    const entries = this.#deps.nodes.views().filter((node) => scope?.hasSiteOf(node.name) ?? true);
    const outer = publicAddresses(view.name, { spec, blueprints }, entries);
    const isClosed =
      this.#deps.firewall?.isClosed(view.name) && !nodes.some(({ facts }) => lacksFirewall(facts));
    return {
      ...view,
      ...(addresses.length > 0 && { addresses }),
      ...(isClosed && { isClosed }),
      ...(outer.length > 0 && { publicAddresses: outer }),
    };
  }

  async #totals(
    since: number,
    scope: ResolvedScope | undefined,
  ): Promise<Pick<KnownServices, 'totals' | 'trafficSince'>> {
    const { traffic } = this.#deps;
    const { receivingSince = 0 } = traffic;
    const isNew = receivingSince > since;
    const query = (from: number) =>
      traffic.query({ by: 'service', since: from, points: 6, limit: mostServices }, scope?.scope);
    const whole = await query(since);
    // Without the former leader's part, the rate of the whole minute would be too low.
    const { groups } = isNew && whole.missing !== undefined ? await query(receivingSince) : whole;
    const totals = new Map(groups.map(({ name, total }) => [name, total]));
    return isNew ? { totals, trafficSince: receivingSince } : { totals };
  }

  async #all(scope: ResolvedScope | undefined): Promise<{
    readonly services: readonly (readonly [name: string, service: ServiceSpec])[];
    readonly known: KnownServices;
  }> {
    const { rollouts, traffic: storage, now } = this.#deps;
    const { nodes: all, stats, alerts } = scope === undefined ? this.#deps : scopedSources(this.#deps, scope);
    const none = { spec: { services: {} } as Pick<Spec, 'services'>, blueprints: noBlueprints };
    const { spec, blueprints } = (await rollouts.versions.presentContent()) ?? none;
    const since = now() - minuteMs;
    const totals = await this.#totals(since, scope);
    const nodes = all.views().sort((a, b) => natural.compare(a.name, b.name));
    const recent = (ms: number) =>
      storage.recent(ms).filter(({ node, service }) => scope?.has(node, service) ?? true);
    const traffic = recent(minuteMs);
    const metrics = stats.latest().filter(({ at }) => at >= since);
    const calls = callsAmong(serviceGraph({ spec, blueprints }).edges()).filter(({ caller }) =>
      scopeListHas(scope?.scope.services, caller),
    );
    const known = {
      causes: await this.#deps.causes(scope),
      alerts: alerts.notices(({ code, notice }) => notice === undefined || code === 'data-backup-late'),
      blueprints,
      nodes,
      traffic,
      metrics,
      ...totals,
      withAccessLog: await servicesWithAccessLog(spec.services, blueprints),
      withCalls: new Set(calls.flatMap(({ caller, service }) => [caller, service])),
      backends: backendsOf({ spec, blueprints, nodes, traffic, latest: recent(latestMs), metrics }),
    };
    return { services: Object.entries(spec.services).sort(([a], [b]) => natural.compare(a, b)), known };
  }
}

function isShown({ name, nodes }: ServiceView, scope: ResolvedScope | undefined): boolean {
  const { sites, services } = scope?.scope ?? {};
  return scopeListHas(services, name) && (sites === undefined || nodes.length > 0);
}

const noBlueprints = { get: () => undefined, list: () => [] };
