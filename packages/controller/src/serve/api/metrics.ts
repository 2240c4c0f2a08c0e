import { type NodeView, rolloutStatuses } from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import { Counter, Histogram, type Registry } from 'prom-client';
import { addGauge, addSeries, addTotal } from '../../base/metrics/metric-kinds.js';
import type { Store } from '../../base/store/store.js';
import { firstEnds } from '../../fleet/nodes/certificate-ends.js';
import { driftsOf } from '../../fleet/nodes/node-view.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { PauseReasons } from '../../fleet/nodes/pause-reasons.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Takeover } from '../../fleet/takeover/takeover.js';
import type { OpenLogStorage } from '../../observe/telemetry/log-storage.js';
import type { OpenStatStorage } from '../../observe/telemetry/stat-storage.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import type { OpenTrafficStorage } from '../../observe/telemetry/traffic/traffic-storage.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { OfferCount } from '../../records/manifests/offered-document.js';
import type { OperationObservation } from '../operations/dispatcher.js';
import { NodeMetrics } from './node-metrics.js';
import { registryWithProcessMetrics } from './process-metrics.js';
import { addTakeoverMetrics } from './takeover-metrics.js';
import { addTrafficMetrics } from './traffic-metrics.js';

export interface MetricsDeps {
  readonly store: Pick<Store, 'revision'>;
  readonly nodes: Pick<Nodes, 'view' | 'views'> & { readonly offers: Pick<Nodes['offers'], 'counts'> };
  /** Default: never on hold. */
  readonly holds?: PauseReasons;
  readonly rollouts: Pick<Rollouts, 'statuses'>;
  readonly takeover?: Pick<Takeover, 'view'>;
  readonly membership: Pick<Membership, 'stats'>;
  readonly logs: Pick<OpenLogStorage, 'counts' | 'bytes'>;
  readonly stats: Pick<OpenStatStorage, 'samples' | 'bytes'>;
  readonly traffic: Pick<OpenTrafficStorage, 'bytes' | 'totals'>;
  /** Unlike `stats`, it includes what other controllers received. */
  readonly allStats: Pick<StatStorage, 'latest'>;
}

/** The controller's metrics, for Prometheus. docs/reference/metrics.md lists them. */
export interface Metrics {
  readonly registry: Registry;
  /** The agents' metrics. They aren't in the registry. */
  readonly nodes: NodeMetrics;
  observeOperation(observation: OperationObservation): void;
  observeHttp(method: string, route: string, status: number, seconds: number): void;
  /** Sets the function that counts open event streams. */
  countStreams(count: () => number): void;
}

const nodeStatuses = Object.keys({
  ok: 0,
  converging: 0,
  failed: 0,
  unhealthy: 0,
  behind: 0,
  drifted: 0,
  unreachable: 0,
  down: 0,
  new: 0,
} satisfies Record<NodeView['status'], 0>);
const seconds = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10];

function addCounts(
  registry: Registry,
  name: string,
  help: string,
  statuses: readonly string[],
  read: () => Promise<readonly { readonly status: string }[]>,
): void {
  addSeries(registry, name, help, ['status'], async () => {
    const found = await read();
    return statuses.map((status) => [{ status }, found.filter((item) => item.status === status).length]);
  });
}

/** By service only, because the nodes of a service normally have the same certificates. */
function addCertificateMetrics(registry: Registry, { nodes }: MetricsDeps): void {
  const help = 'When the first certificate of a service expires, seconds since the epoch.';
  addSeries(registry, 'shoal_service_certificate_expires_seconds', help, ['service'], () =>
    [...firstEnds(nodes.views())].map(([service, end]) => [{ service }, end / 1000]),
  );
}

/** Refused gossip indicates a wrong key, another cluster on the network, or an attack. */
function addGossipMetrics(registry: Registry, { membership }: MetricsDeps): void {
  addTotal(
    registry,
    'shoal_gossip_packets_refused_total',
    'Datagrams dropped because of their encryption or label.',
    () => membership.stats()?.traffic.packetsRefused ?? 0,
  );
  addTotal(
    registry,
    'shoal_gossip_streams_refused_total',
    'Streams dropped: unreadable, too many or too slow.',
    () => membership.stats()?.traffic.streamsRefused ?? 0,
  );
  addTotal(
    registry,
    'shoal_gossip_malformed_total',
    'Messages that could not be parsed.',
    () => membership.stats()?.protocol.malformed ?? 0,
  );
}

function addClusterMetrics(
  registry: Registry,
  { nodes, rollouts, store, logs, stats, traffic }: MetricsDeps,
): void {
  addCounts(registry, 'shoal_nodes', 'Nodes by status.', nodeStatuses, async () =>
    nodes.views().map((node) => ({ status: nodeVerdict(node) })),
  );
  addCounts(registry, 'shoal_rollouts', 'The newest 100 rollouts by status.', rolloutStatuses, () =>
    rollouts.statuses(100),
  );
  addGauge(
    registry,
    'shoal_links',
    'Connected agents.',
    () => nodes.views().filter(({ connected }) => connected).length,
  );
  addSeries(registry, 'shoal_node_drifts', 'Drifted steps on nodes, by state.', ['node', 'state'], () =>
    driftsOf(nodes.views()).map(({ node, state }) => [{ node, state }, 1]),
  );
  addGauge(registry, 'shoal_store_revision', 'Revision of the newest transaction.', () => store.revision());
  addTotal(registry, 'shoal_log_lines_total', 'Log lines stored since the start.', () => logs.counts.lines);
  addTotal(
    registry,
    'shoal_log_duplicates_total',
    'Duplicate log lines that were dropped.',
    () => logs.counts.duplicates,
  );
  addTotal(registry, 'shoal_stat_samples_total', 'Samples stored since the start.', () => stats.samples);
  addGauge(registry, 'shoal_log_storage_bytes', 'Size of the log storage.', () => logs.bytes);
  addGauge(registry, 'shoal_stat_storage_bytes', 'Size of the stat storage.', () => stats.bytes);
  addGauge(registry, 'shoal_traffic_storage_bytes', 'Size of the traffic storage.', () => traffic.bytes);
}

function addOfferMetrics(registry: Registry, { nodes }: MetricsDeps): void {
  const add = (name: string, help: string, what: keyof OfferCount): void =>
    addSeries(registry, name, help, ['kind'], () =>
      Object.entries(nodes.offers.counts).map(([kind, count]) => [{ kind }, count[what]]),
    );
  add('shoal_offers_total', 'Manifests offered to nodes, complete or as a delta.', 'offers');
  add('shoal_offer_bytes_total', 'Size of the offered manifests as sent, in bytes.', 'bytes');
}

export function createMetrics(deps: MetricsDeps): Metrics {
  const registry = registryWithProcessMetrics();
  addClusterMetrics(registry, deps);
  addGossipMetrics(registry, deps);
  addOfferMetrics(registry, deps);
  if (deps.takeover !== undefined) addTakeoverMetrics(registry, deps.takeover);
  addCertificateMetrics(registry, deps);
  addGauge(
    registry,
    'shoal_controller_on_hold',
    '1 while the controller changes nothing on any node, else 0.',
    () => Number(deps.holds?.isHeld ?? false),
  );
  addTrafficMetrics(registry, deps.traffic.totals);
  let streams = () => 0;
  addGauge(registry, 'shoal_event_streams', 'Open server-sent event streams.', () => streams());
  const registers = [registry];
  const calls = new Counter({
    name: 'shoal_operations_total',
    help: 'Finished operations by door and code.',
    labelNames: ['operation', 'door', 'code'],
    registers,
  });
  const callSeconds = new Histogram({
    name: 'shoal_operation_seconds',
    help: 'Duration of operations with a single response.',
    labelNames: ['operation', 'door'],
    buckets: seconds,
    registers,
  });
  const requests = new Counter({
    name: 'shoal_http_requests_total',
    help: 'HTTP requests by route and status.',
    labelNames: ['method', 'route', 'status'],
    registers,
  });
  const requestSeconds = new Histogram({
    name: 'shoal_http_request_seconds',
    help: 'Duration of HTTP requests.',
    labelNames: ['method', 'route'],
    buckets: seconds,
    registers,
  });
  return {
    registry,
    nodes: new NodeMetrics(deps.nodes, deps.allStats),
    observeOperation({ operation, door, code, seconds: took, stream }) {
      calls.inc({ operation, door, code });
      if (!stream) callSeconds.observe({ operation, door }, took);
    },
    observeHttp(method, route, status, took) {
      requests.inc({ method, route, status: String(status) });
      requestSeconds.observe({ method, route }, took);
    },
    countStreams(count) {
      streams = count;
    },
  };
}
