import { memoizeByIdentity } from '@shoal/common';
import { type ServerMetric, serverMetric } from '../telemetry/server-metric.js';

type Values = Readonly<Record<string, number>>;

/** What alerts need to know of a node's metrics. */
export interface SampleFacts {
  /** Used share of each disk, 0 to 1. */
  readonly disks: readonly { readonly mount: string; readonly used: number }[];
  /** Used share of the memory, 0 to 1. */
  readonly memory: number;
  /** Servers that a load balancer reports as down, except for those that it drains. */
  readonly down: readonly ServerMetric[];
}

const diskMetric = /^disk\.(.+)\.total_bytes$/;

function read(values: Values): SampleFacts {
  const disks: { mount: string; used: number }[] = [];
  const down: ServerMetric[] = [];
  for (const [metric, value] of Object.entries(values)) {
    const mount = metric.startsWith('disk.') ? diskMetric.exec(metric)?.[1] : undefined;
    if (mount !== undefined) disks.push({ mount, used: (values[`disk.${mount}.used_bytes`] ?? 0) / value });
    const server = value === 0 && metric.endsWith('.up') ? serverMetric(metric) : undefined;
    if (server === undefined) continue;
    const { service, address } = server;
    if (values[`service.${service}.server.${address}.draining`] !== 1) down.push(server);
  }
  const memory = (values['memory.used_bytes'] ?? 0) / (values['memory.total_bytes'] ?? 1);
  return { disks, memory, down };
}

/** Alerts are checked several times before a node sends its next sample. */
export const sampleFacts: (values: Values) => SampleFacts = memoizeByIdentity(read);
