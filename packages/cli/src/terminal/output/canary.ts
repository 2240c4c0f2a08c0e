import { type CanaryView, latencyText, type NodesTraffic } from '@shoal/common';
import { formatTable } from './table.js';
import { ago } from './text.js';
import { statusColumns } from './traffic.js';

interface Row {
  readonly service: string;
  readonly where: string;
  readonly traffic: NodesTraffic;
}

function share(errorRate: number | null): string {
  return errorRate === null ? '-' : `${Number((errorRate * 100).toPrecision(2))}%`;
}

/** The traffic of the canary, and below it that of the other nodes. */
export function canaryText({ since, services }: CanaryView): string {
  if (services.length === 0) return '';
  const rows = services.flatMap(({ service, canary, others }): Row[] => [
    { service, where: 'canary', traffic: canary },
    { service, where: `others (${others.nodes})`, traffic: others },
  ]);
  const table = formatTable(rows, [
    { heading: 'SERVICE', cell: ({ service }) => service },
    { heading: 'NODES', cell: ({ where }) => where },
    { heading: 'REQUESTS/S', cell: ({ traffic }) => traffic.perSecond.toFixed(1), right: true },
    ...statusColumns<Row>(({ traffic }) => traffic),
    { heading: 'ERRORS', cell: ({ traffic }) => share(traffic.errorRate), right: true },
    { heading: 'P50', cell: ({ traffic }) => latencyText(traffic.p50), right: true },
    { heading: 'P95', cell: ({ traffic }) => latencyText(traffic.p95), right: true },
  ]);
  return `\nTraffic since ${ago(since)}:\n${table}`;
}
