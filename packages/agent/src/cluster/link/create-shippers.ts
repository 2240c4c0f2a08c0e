import type { Logger } from '@shoal/common';
import type { Spools } from '../../observe/telemetry.js';
import { logBatch, statBatch } from './batches.js';
import type { ControllerLink } from './link.js';
import { Shipper } from './shipper.js';

/** Shippers for logs and metrics. They are paused until the link is open. */
export function createShippers(
  link: Pick<ControllerLink, 'client' | 'welcome'>,
  { logs, stats }: Spools,
  logger: Logger,
): readonly Pick<Shipper<unknown, unknown>, 'resume' | 'pause' | 'stop'>[] {
  return [
    new Shipper({
      spool: logs,
      open: () => link.client?.shipLogs(),
      batch: (spoolId, records) => logBatch(spoolId, records, link.welcome?.logParsers),
      logger,
      what: 'logs',
      // Several batches of blocks, so that a distant controller is kept busy.
      window: 20_000,
    }),
    new Shipper({
      spool: stats,
      open: () => link.client?.shipStats(),
      batch: (spoolId, records, firstNew) => ({ ...statBatch(spoolId, records), firstNew }),
      logger,
      what: 'stats',
    }),
  ];
}
