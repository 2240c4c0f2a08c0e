import {
  type BlueprintSet,
  createNotice,
  listed,
  type NodeView,
  type Notice,
  runsOn,
  type ServiceMember,
  type ServiceSpec,
  type ServiceView,
  seeAction,
  type TrafficFigures,
  votersOf,
} from '@shoal/common';
import { hasDeparted } from '../../fleet/nodes/node-view.js';
import { type Causes, markExplained } from '../../observe/causes/causes.js';
import type { RecentTraffic, StatStorage } from '../../observe/telemetry/storage.js';
import { countWords } from './cluster-status.js';
import { type FoundBackend, noRequests } from './service-backends.js';
import { memberState } from './service-members.js';
import { serviceVerdict } from './service-verdict.js';

/** What is known about all services at one time. Traffic is that of the last minute. */
export interface KnownServices {
  readonly causes: Causes;
  readonly alerts: readonly Notice[];
  readonly blueprints: BlueprintSet;
  readonly nodes: readonly NodeView[];
  readonly traffic: readonly RecentTraffic[];
  /** The newest sample of each node. */
  readonly metrics: ReturnType<StatStorage['latest']>;
  /** See `ServiceSummary`. */
  readonly trafficSince?: number;
  /** The traffic of all nodes by service. */
  readonly totals: ReadonlyMap<string, TrafficFigures>;
  /** See `servicesWithAccessLog`. */
  readonly withAccessLog: ReadonlySet<string>;
  /** The callers in the scope, and the services that they call. Default: none. */
  readonly withCalls?: ReadonlySet<string>;
  readonly backends: readonly FoundBackend[];
}

/** How many members or backends a notice names. */
const named = 3;

/** A service of the spec as operations return it. */
export function serviceView(name: string, service: ServiceSpec, known: KnownServices): ServiceView {
  const blueprint = known.blueprints.get(service.blueprint);
  const nodes = membersOf(name, service, known);
  const backends = known.backends.filter(
    ({ balancer, services }) => balancer === name || services.includes(name),
  );
  const reports = (blueprint?.reports ?? []).map(({ name, description }) => ({ name, description }));
  const actions = (blueprint?.actions ?? []).map(
    ({
      command: _command,
      timeout: _timeout,
      revealsSecrets: _reveals,
      previewExitCode: _code,
      ...summary
    }) => summary,
  );
  const faults = known.causes.faults.filter(
    ({ services, affectedServices }) => services.includes(name) || affectedServices.includes(name),
  );
  const notices = markExplained(noticesOf(name, nodes, backends, known.alerts), known.causes.faults);
  const verdict = serviceVerdict(name, nodes, faults, notices);
  const counted = known.totals.get(name) ?? noRequests;
  // A service that is down logs nothing, so its last minute only has the good requests from before.
  const traffic = verdict === 'down' && counted.errors === 0 ? { ...counted, errorRate: null } : counted;
  return {
    name,
    blueprint: blueprint === undefined ? service.blueprint : `${blueprint.name}@${blueprint.version}`,
    ...(service.count === undefined ? {} : { count: service.count }),
    verdict,
    members: countWords(nodes.map(({ state }) => state)),
    serving: countWords(nodes.filter(({ state }) => state === 'serving').map(({ health }) => health)),
    hasTraffic: known.withAccessLog.has(name) || traffic.requests > 0,
    ...(known.withCalls?.has(name) && { hasCalls: true }),
    traffic,
    ...(known.trafficSince === undefined ? {} : { trafficSince: known.trafficSince }),
    ...(faults.length > 0 && { causes: faults.map(({ notice }) => notice) }),
    notices,
    nodes,
    backends: backends.map((one) => (causesFault(one, known.causes) ? { ...one, isFailing: true } : one)),
    ...(reports.length === 0 ? {} : { reports }),
    ...(actions.length === 0 ? {} : { actions }),
    ...(blueprint?.charts === undefined ? {} : { charts: blueprint.charts }),
  };
}

function causesFault({ services, node }: FoundBackend, { failing }: Causes): boolean {
  return failing.get(node ?? '')?.some((service) => services.includes(service)) ?? false;
}

/** Alerts say more about backends than a notice without them. */
function noticesOf(
  name: string,
  nodes: readonly ServiceMember[],
  backends: readonly FoundBackend[],
  alerts: readonly Notice[],
): Notice[] {
  const own = alerts.filter(({ subject }) => subject.kind === 'service' && subject.name === name);
  const knowsBackends = own.some(({ code }) => code === 'backend-down');
  return [...own, ...memberNotices(name, nodes), ...(knowsBackends ? [] : backendNotices(name, backends))];
}

/** The nodes that should run the service, and those that still do. */
function membersOf(
  name: string,
  service: ServiceSpec,
  { nodes, traffic, metrics, blueprints, causes }: KnownServices,
): ServiceMember[] {
  const isReplicated = blueprints.get(service.blueprint)?.health?.primary !== undefined;
  const voters = votersOf(service, blueprints.get(service.blueprint));
  const figures = new Map(
    traffic
      .filter((recent) => recent.service === name && recent.backend === null)
      .map((recent) => [recent.node, recent.figures]),
  );
  // The last report of a lost node lists the instances that have been replaced.
  const stillRuns = ({ services, status }: NodeView): boolean =>
    services.some((one) => one.service === name) && (service.count === undefined || status !== 'down');
  return nodes
    .filter((node) => !hasDeparted(node) && (runsOn(service, node) || stillRuns(node)))
    .map((node) => ({
      node: node.name,
      site: node.site,
      ...memberState(node, name),
      health: 'unknown' as const,
      ...causes.instance(name, node.name),
      ...(isReplicated ? replication(name, node, metrics) : {}),
      ...(voters.includes(node.name) && { voter: true }),
      traffic: figures.get(node.name) ?? noRequests,
    }));
}

/** The last report of a lost node may still call it the primary. */
function replication(
  service: string,
  node: NodeView,
  metrics: KnownServices['metrics'],
): Pick<ServiceMember, 'primary' | 'lagMs'> {
  if (!node.connected) return {};
  if (node.services.some((one) => one.service === service && one.primary)) return { primary: true };
  const lag = Object.entries(metrics.find((sample) => sample.node === node.name)?.values ?? {}).find(
    ([name]) => name.startsWith(`service.${service}.`) && name.endsWith('replication_lag_seconds'),
  );
  const lagMs = Math.round((lag?.[1] ?? Number.NaN) * 1000);
  return Number.isSafeInteger(lagMs) ? { lagMs } : {};
}

function memberNotices(service: string, members: readonly ServiceMember[]): Notice[] {
  const failing = members.filter(({ state }) => state === 'unhealthy' || state === 'offline');
  if (failing.length === 0) return [];
  const isDown = !members.some(({ state }) => state === 'serving');
  const names = failing.map(({ node, state }) => `${node} (${state})`);
  const count = isDown ? `None of the ${members.length}` : `${failing.length} of ${members.length}`;
  return [
    createNotice({
      code: isDown ? 'service-down' : 'service-members-failing',
      severity: isDown ? 'critical' : 'warning',
      subject: { kind: 'service', name: service },
      text: `${service}: ${count} nodes ${isDown ? 'serve it' : "don't serve it"}: ${listed(names, named)}`,
      actions: [seeAction(`shoal service show ${service}`, `/services/${service}`)],
    }),
  ];
}

function backendNotices(service: string, backends: readonly FoundBackend[]): Notice[] {
  const down = new Set(
    backends.filter(({ state }) => state === 'down').map(({ address, node }) => node ?? address),
  );
  if (down.size === 0) return [];
  return [
    createNotice({
      code: 'backend-down',
      subject: { kind: 'service', name: service },
      text: `${service}: load balancers report servers as down: ${listed([...down], named)}`,
      actions: [seeAction(`shoal service show ${service}`, `/services/${service}`)],
    }),
  ];
}
