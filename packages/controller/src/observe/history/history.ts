import { SerialQueue, ShoalError, type ShutdownStack } from '@shoal/common';
import { openTelemetry, type Telemetry, type TelemetryDeps } from '../telemetry/open-telemetry.js';
import type { LogStorage, StatStorage, TrafficStorage } from '../telemetry/storage.js';
import { type OtherControllers, serveFanOutQueries } from './fan-out-query.js';
import { deleteAbandonedCopies, type HandOverOptions, takeHistory } from './hand-over.js';
import { copiesIn, ownPartId } from './history-directory.js';
import { directorySource, peerSource, serveSource } from './history-source.js';
import { LocalParts } from './local-parts.js';
import { mergedLogs } from './merged-logs.js';
import { mergedStats } from './merged-stats.js';
import { mergedTraffic } from './merged-traffic.js';

export interface HistoryDeps extends TelemetryDeps {
  /** Undefined with the embedded store. */
  readonly others: OtherControllers | undefined;
}

/** Stores on this controller, and reads from all. */
export interface WholeHistory {
  readonly logs: LogStorage;
  readonly stats: StatStorage;
  readonly traffic: TrafficStorage;
}

/** The logs, stats and traffic of a cluster, of which each controller has a part. */
export interface History {
  /** What the nodes sent to this controller. */
  readonly own: Telemetry;
  /** Call it each time that this controller begins to lead. */
  lead(): WholeHistory;
  /** Copies the history of a running follower, which is then found here. See `takeHistory`. */
  takeOver(controller: string, options?: HandOverOptions): Promise<{ readonly bytes: number }>;
}

function refuseTakeOver(): Promise<never> {
  return Promise.reject(
    new ShoalError('history-invalid', 'With the embedded store, there are no other controllers'),
  );
}

/** Opens the history in the data directory, and answers the other controllers' questions about it. */
export async function openHistory(deps: HistoryDeps, stops: ShutdownStack): Promise<History> {
  const { others } = deps;
  const { dataDir } = deps.config;
  await deleteAbandonedCopies(dataDir, deps.now());
  const isShared = others !== undefined || (await copiesIn(dataDir)).length > 0;
  const own = await openTelemetry({ ...deps, isShared }, stops);
  if (!isShared) return { own, lead: () => own, takeOver: refuseTakeOver };
  const local = new LocalParts(deps, { name: { id: await ownPartId(dataDir) }, telemetry: own });
  const handOvers = new SerialQueue();
  const stopping = new AbortController();
  stops.add('history', async () => {
    stopping.abort();
    await handOvers.idle();
    await local.close();
  });
  await local.refresh();
  const all = { ...deps, local };
  const lead = (): WholeHistory => ({
    logs: mergedLogs(own.logs, all),
    stats: mergedStats(own.stats, all),
    traffic: mergedTraffic(own.traffic, all),
  });
  if (others === undefined) return { own, lead, takeOver: refuseTakeOver };
  serveFanOutQueries(others.peers, local);
  serveSource(others.peers, directorySource(dataDir));
  const takeOver: History['takeOver'] = (controller, options = {}) =>
    handOvers.run(async () => {
      const signal = AbortSignal.any([stopping.signal, options.signal ?? stopping.signal]);
      const taken = await takeHistory(dataDir, peerSource(others.peers, controller), { ...options, signal });
      await local.refresh();
      return taken;
    });
  return { own, lead, takeOver };
}
