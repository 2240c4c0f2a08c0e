import { type NodeReport, redactTexts } from '@shoal/common';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { Progress } from '../context/progress.js';
import type { Drains } from '../drain/drains.js';
import type { DriftRecord } from '../drift/drift-record.js';
import type { FollowWatch } from '../follow/follow-watch.js';
import type { ConvergeLoop } from '../loop/converge-loop.js';
import type { Discretion } from '../model/discretion.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import { buildReport } from './report.js';

export interface ReporterOptions {
  readonly host: HostAccess;
  readonly secrets: Discretion;
  readonly progress: Progress;
  readonly loop: ConvergeLoop;
  readonly watcher: ServiceWatcher;
  readonly drains: Drains;
  readonly drift: DriftRecord;
  readonly follow: FollowWatch;
  readonly supply: NodeSupply;
}

/** Collects the node's report from the parts that know something about it, without secrets. */
export class Reporter {
  readonly #options: ReporterOptions;

  constructor(options: ReporterOptions) {
    this.#options = options;
  }

  report(): NodeReport {
    const { host, secrets, progress, loop, watcher, drains, drift, follow } = this.#options;
    const { awaits, completes } = loop;
    const now = {
      // With work waiting, the node isn't idle: that work may replace what is running.
      phase: progress.phase === 'idle' && (awaits !== undefined || completes) ? 'converging' : progress.phase,
      convergingHash: awaits ?? progress.hash,
      offered: loop.lastOffer?.hash ?? '',
      draining: drains.names,
      attempt: loop.processedAttempt,
      postponed: loop.postponed,
    } as const;
    const certificates = follow.certificates.map(({ service, path, expiresAt }) => ({
      service,
      path,
      expiresAtMs: expiresAt,
    }));
    const report: NodeReport = {
      ...buildReport(host.state.current, now, watcher.statuses()),
      drifts: { found: drift.report() },
      certificates: { found: certificates },
      supply: this.#options.supply.report(),
    };
    return redactTexts(report, secrets.redactor);
  }
}
