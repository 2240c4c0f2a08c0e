import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger, Notice, ShutdownStack } from '@shoal/common';
import { type ExportData, type Gaps, type Origin, Sender, type SenderState } from '@shoal/common/export';
import type { BaseConfig } from '../../base/config/base-config.js';
import { logDestination, metricDestination } from './destinations/create-destination.js';
import { exportNotices } from './export-notices.js';
import { LogSource, type LogSourceDeps } from './log-source.js';
import { MetricSpool } from './metric-spool.js';
import { type MetricsReader, Sampler } from './sampler.js';
import type { ExportSettings } from './settings.js';

export interface ExportsDeps {
  readonly config: Pick<BaseConfig, 'dataDir' | 'name'> & { readonly export?: readonly ExportSettings[] };
  readonly cluster: Origin['cluster'];
  /** What this controller received. The others export their own parts. */
  readonly logs: LogSourceDeps['logs'];
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** Sends this controller's logs and metrics to other systems, whether it leads or not. */
export interface Exports {
  /** Exports these metrics instead of the earlier ones, until the returned function is called. */
  useMetrics(read: MetricsReader['read']): () => void;
  states(): SenderState[];
  notices(): Notice[];
}

const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  delay(ms, undefined, { signal }).catch(() => undefined);

/** What a sender and its source share. Gaps are logged at most once a minute. */
function sharedParts({ logger: parent, now }: ExportsDeps, { name }: ExportSettings, data: ExportData) {
  const logger = parent.child({ part: 'export', destination: name, data });
  const gaps: Gaps = { count: 0 };
  let loggedAt = Number.NEGATIVE_INFINITY;
  const onGap = (text: string): void => {
    gaps.count += 1;
    gaps.last = { at: now(), text };
    if (now() - loggedAt < 60_000) return;
    loggedAt = now();
    logger.warn({ reason: text }, 'data deleted before it was exported');
  };
  return { name, data, gaps, onGap, logger, now, sleep };
}

/** Starts the export to all configured destinations. */
export async function openExports(deps: ExportsDeps, stops: ShutdownStack): Promise<Exports> {
  const { config, cluster, logs, logger, now } = deps;
  const origin = { cluster, controller: config.name ?? hostname() };
  const senders: Pick<Sender<unknown>, 'state' | 'start' | 'stop'>[] = [];
  const spools = new Map<number, MetricSpool[]>();
  for (const settings of config.export ?? []) {
    const dir = join(config.dataDir, 'export', settings.name);
    if (settings.send.includes('logs')) {
      const parts = sharedParts(deps, settings, 'logs');
      const source = await LogSource.open({ ...parts, logs, file: join(dir, 'logs.json'), filter: settings });
      senders.push(new Sender({ ...parts, source, destination: await logDestination(settings, origin) }));
    }
    if (settings.send.includes('metrics')) {
      const parts = sharedParts(deps, settings, 'metrics');
      const source = await MetricSpool.open({
        ...parts,
        dir: join(dir, 'metrics'),
        bytes: settings.spoolBytes,
      });
      spools.set(settings.intervalMs, [...(spools.get(settings.intervalMs) ?? []), source]);
      senders.push(new Sender({ ...parts, source, destination: await metricDestination(settings, origin) }));
    }
  }
  const readers = new Set<MetricsReader>();
  const reader = () => [...readers].at(-1);
  const samplers = [...spools].map(
    ([intervalMs, list]) => new Sampler({ intervalMs, spools: list, reader, logger, now }),
  );
  const all = [...senders, ...samplers];
  for (const part of all) part.start();
  stops.add('export', async () => void (await Promise.all(all.map((part) => part.stop()))));
  const states = () => senders.map(({ state }) => state);
  return {
    useMetrics(read) {
      const added = { read, since: now() };
      readers.add(added);
      return () => void readers.delete(added);
    },
    states,
    notices: () => states().flatMap((state) => exportNotices(state, now())),
  };
}
