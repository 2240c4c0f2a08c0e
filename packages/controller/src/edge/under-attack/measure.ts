import type { Nodes } from '../../fleet/nodes/nodes.js';
import { lengthenedIntervalMs } from '../../observe/telemetry/lengthened-interval.js';
import type { StatStorage, TrafficStorage } from '../../observe/telemetry/storage.js';
import type { FloodThreshold } from './settings.js';

/** Nodes count in slots of ten seconds, so this covers the last 10 to 20 seconds. */
const periodMs = 20_000;
/** A node whose last sample is older doesn't report, ms. */
const freshMs = 30_000;

export interface FloodSources {
  readonly nodes: Pick<Nodes, 'views'>;
  readonly stats: Pick<StatStorage, 'latest'>;
  readonly traffic: Pick<TrafficStorage, 'recent'>;
}

export interface Measurement {
  /** Null: it seems calm, but fewer than half of the services' nodes report. A flood can silence them. */
  readonly perSecond: number | null;
  /** Services of the threshold that no node runs. */
  readonly missing: readonly string[];
}

/** The requests of the threshold's services on all nodes, including refused ones. */
export function measure(
  { nodes, stats, traffic }: FloodSources,
  { services, requestsPerSecond }: FloodThreshold,
  now: number,
): Measurement {
  const perSecond = services
    .flatMap((service) => traffic.recent(periodMs, service))
    .reduce((sum, { backend, figures }) => sum + (backend === null ? figures.perSecond : 0), 0);
  const running = nodes
    .views()
    .filter((node) => node.services.some(({ service }) => services.includes(service)));
  const reporting = running.filter(({ name }) =>
    stats.latest(name).some(({ at, values }) => now - at < freshMs + lengthenedIntervalMs(values)),
  );
  const isKnown = perSecond >= requestsPerSecond || reporting.length >= Math.max(1, running.length / 2);
  const found = new Set(running.flatMap((node) => node.services.map(({ service }) => service)));
  return {
    perSecond: isKnown ? Math.round(perSecond) : null,
    missing: services.filter((name) => !found.has(name)),
  };
}
