import { type LatestSample, leaseStates, type NodeView } from '@shoal/common';
import { type MetricFamily, type MetricSeries, metricsText } from '../../base/metrics/metric-kinds.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';

/** An entry of Prometheus' HTTP service discovery. */
export interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

interface KnownNode {
  readonly view: NodeView;
  readonly sample: LatestSample | undefined;
  readonly labels: MetricSeries['labels'];
}

type NodeGauge = readonly [name: string, help: string, read: (node: KnownNode) => number | undefined];

/** These are also known while a node is offline. */
const always: readonly NodeGauge[] = [
  ['link_up', '1 while the agent is connected to the controller.', ({ view }) => Number(view.connected)],
  [
    'certificate_expiry_seconds',
    "When the node's certificate expires.",
    ({ view }) => view.certificateExpiresAt / 1000,
  ],
  [
    'sample_timestamp_seconds',
    'When the newest sample was taken.',
    ({ sample }) => sample && sample.at / 1000,
  ],
];

const whileConnected: readonly NodeGauge[] = [
  [
    'lease_state',
    'State of the lease: 0 active, 1 restored, 2 warning, 3 expired, 4 degraded.',
    ({ view: { lease } }) => (lease === null ? undefined : leaseStates.indexOf(lease.state)),
  ],
  [
    'lease_expiry_seconds',
    'When the lease expires; 0: there is none.',
    ({ view: { lease } }) => (lease === null ? undefined : (lease.expiresAt ?? 0) / 1000),
  ],
  ['running_revision', 'Revision that the node runs; 0: none.', ({ view }) => view.running?.revision ?? 0],
  ['failed_revision', 'Revision that failed last; 0: none.', ({ view }) => view.failed?.revision ?? 0],
  ['services', 'Services on the node.', ({ view }) => view.services.length],
  [
    'services_unhealthy',
    'Services whose health check fails.',
    ({ view }) => view.services.filter(({ health }) => health === 'unhealthy').length,
  ],
  ['drifts', 'Steps that have drifted.', ({ view }) => view.drifts.length],
  ['resident_memory_bytes', 'Memory of the agent.', ({ sample }) => sample?.values['agent.rss_bytes']],
];

/** The agents' metrics under their own names, from what they reported. Reading them contacts no node. */
export class NodeMetrics {
  readonly #nodes: Pick<Nodes, 'view' | 'views'>;
  readonly #stats: Pick<StatStorage, 'latest'>;

  constructor(nodes: Pick<Nodes, 'view' | 'views'>, stats: Pick<StatStorage, 'latest'>) {
    this.#nodes = nodes;
    this.#stats = stats;
  }

  /** The metrics of all nodes, with the labels `node` and `site`. */
  all(): MetricFamily[] {
    const samples = new Map(this.#stats.latest().map((sample) => [sample.node, sample]));
    return familiesOf(
      this.#nodes.views().map((view) => ({ view, sample: samples.get(view.name), labels: labelsOf(view) })),
    );
  }

  /**
   * One node's metrics in Prometheus' text format. Prometheus adds the labels from `targets`.
   * @throws ShoalError `not_found`
   */
  text(name: string): Promise<string> {
    const view = this.#nodes.view(name);
    return metricsText(familiesOf([{ view, sample: this.#stats.latest(view.name)[0], labels: {} }]));
  }

  /** A target for each node, at `path`/NAME on `address`. */
  targets(address: string, path: string): TargetGroup[] {
    return this.#nodes.views().map((view) => ({
      targets: [address],
      labels: { __metrics_path__: `${path}/${view.name}`, instance: view.name, ...labelsOf(view) },
    }));
  }
}

function labelsOf({ name, site }: NodeView): Record<string, string> {
  return { node: name, site };
}

/** The last values of an offline node are left out, so that they don't look current. */
function familiesOf(nodes: readonly KnownNode[]): MetricFamily[] {
  const connected = nodes.filter(({ view }) => view.connected);
  const samples = connected.flatMap(({ sample, labels }) =>
    Object.entries(sample?.values ?? {}).map(([metric, value]) => ({ labels: { ...labels, metric }, value })),
  );
  return [
    ...always.map((gauge) => familyOf(gauge, nodes)),
    ...whileConnected.map((gauge) => familyOf(gauge, connected)),
    {
      name: 'shoal_agent_sample',
      help: 'Newest sample of host and services.',
      type: 'gauge',
      values: samples,
    },
  ];
}

function familyOf([name, help, read]: NodeGauge, nodes: readonly KnownNode[]): MetricFamily {
  const values = nodes.flatMap((node) => {
    const value = read(node);
    return value === undefined ? [] : [{ labels: node.labels, value }];
  });
  return { name: `shoal_agent_${name}`, help, type: 'gauge', values };
}
