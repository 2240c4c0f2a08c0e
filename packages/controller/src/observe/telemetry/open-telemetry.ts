import { join } from 'node:path';
import type { Logger, ShutdownStack } from '@shoal/common';
import type { Retention } from './journal-set.js';
import { type OpenLogStorage, openLogStorage } from './log-storage.js';
import { type OpenStatStorage, openStatStorage } from './stat-storage.js';
import { type OpenTrafficStorage, openTrafficStorage } from './traffic/traffic-storage.js';

export interface TelemetryDeps {
  readonly config: {
    readonly dataDir: string;
    readonly retention: Readonly<Record<keyof Telemetry, Retention>>;
  };
  /** Whether other controllers may get the same records. Default: false. */
  readonly isShared?: boolean;
  readonly siteOf: (node: string) => string | undefined;
  readonly logger: Logger;
  readonly now: () => number;
}

/** What the nodes sent to this controller. */
export interface Telemetry {
  readonly logs: OpenLogStorage;
  readonly stats: OpenStatStorage;
  readonly traffic: OpenTrafficStorage;
}

/** Opens the storage of logs, stats and traffic. */
export async function openTelemetry(
  { config, siteOf, logger, now, isShared = false }: TelemetryDeps,
  stops: ShutdownStack,
): Promise<Telemetry> {
  const { dataDir, retention } = config;
  const logs = await openLogStorage({
    dir: join(dataDir, 'logs'),
    retention: retention.logs,
    isShared,
    now,
    logger: logger.child({ part: 'logs' }),
  });
  stops.add('logs', () => logs.close());
  const traffic = await openTrafficStorage({
    dir: join(dataDir, 'traffic'),
    retention: retention.traffic,
    isShared,
    siteOf,
    now,
    logger: logger.child({ part: 'traffic' }),
  });
  stops.add('traffic', () => traffic.close());
  const stats = await openStatStorage({
    dir: join(dataDir, 'stats'),
    retention: retention.stats,
    traffic,
    now,
    logger: logger.child({ part: 'stats' }),
  });
  stops.add('stats', () => stats.close());
  return { logs, stats, traffic };
}
