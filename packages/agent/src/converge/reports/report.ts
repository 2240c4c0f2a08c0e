import { type NodeReport, redactTexts, type ServiceChangeState, type ServiceStatus } from '@shoal/common';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { Progress } from '../context/progress.js';
import { type Drains, everyService } from '../drain/drains.js';
import type { DriftRecord } from '../drift/drift-record.js';
import type { FollowWatch } from '../follow/follow-watch.js';
import type { ConvergeLoop } from '../loop/converge-loop.js';
import type { ScheduledRetry } from '../loop/retry-schedule.js';
import type { Encryption } from '../model/encryption.js';
import { failureOf, failuresOf } from '../model/failures.js';
import { hashIn, namesIn, union } from '../model/part.js';
import type { CallProxies } from '../proxy/call-proxies.js';
import type { PrimaryWatch } from '../watcher/primary-watch.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';

/** The parts that know something for the report. */
export interface ReportDeps {
  readonly host: HostAccess;
  readonly secrets: Encryption;
  readonly progress: Progress;
  readonly loop: ConvergeLoop;
  readonly watcher: ServiceWatcher;
  readonly primaries: PrimaryWatch;
  readonly drains: Drains;
  readonly calls: CallProxies;
  readonly drift: DriftRecord;
  readonly follow: FollowWatch;
  readonly supply: NodeSupply;
}

const names = { converging: 'CONVERGING', gating: 'GATING', undoing: 'UNDOING' } as const;

/** The node's full report, without secrets. */
export function buildReport(deps: ReportDeps): NodeReport {
  const { host, secrets, progress, loop, watcher, drains, drift, follow, supply } = deps;
  const { running, failed, evidence = [], services, recalled } = host.state.current;
  const {
    awaits,
    isBusy,
    lastOffer,
    postponed: [postponed],
  } = loop;
  // With work waiting, the node isn't idle: that work may replace what is running.
  const phase = progress.current?.phase ?? (isBusy ? 'converging' : 'idle');
  const changes = serviceChanges(deps);
  const withProxy = (status: ServiceStatus): ServiceStatus => {
    if (status.stopped) return status;
    const warning = deps.calls.problemOf(status.service ?? '');
    return { ...status, ...(warning && { warning }), ...deps.primaries.statusOf(status.service ?? '') };
  };
  const lastFailed = lastOffer
    ? changes.some(({ service = '', failedHash }) => failedHash === hashIn(lastOffer.manifest, service))
    : failed !== null;
  const certificates = follow.certificates.map(({ service, path, expiresAt }) => ({
    service,
    path,
    expiresAtMs: expiresAt,
  }));
  const report: NodeReport = {
    full: true,
    runningHash: running?.hash ?? '',
    runningRevision: running?.revision ?? 0,
    failedHash: failed?.hash ?? '',
    failedRevision: failed?.revision ?? 0,
    failedAttempt: failed?.attempt ?? 0,
    attempt: loop.processedAttempt,
    failure: failed?.failure ?? null,
    state: phase !== 'idle' ? names[phase] : lastFailed ? 'FAILED' : 'IDLE',
    services: recalled === undefined ? watcher.statuses().map(withProxy) : [...recalled],
    evidence: [...evidence],
    convergingHash: phase === 'idle' ? '' : (awaits ?? progress.current?.hash ?? running?.hash ?? ''),
    draining: drains.names.includes(everyService) ? services.map(({ name }) => name) : [...drains.names],
    ...(drains.extraTimeMs > 0 && { extraTimeMs: drains.extraTimeMs }),
    retry: postponed === undefined ? null : retryOf(postponed),
    changes: { services: changes },
    drifts: { found: drift.report() },
    certificates: { found: certificates },
    supply: supply.report(),
  };
  return redactTexts(report, secrets.redactor);
}

function serviceChanges({ host, loop, progress, drains }: ReportDeps): ServiceChangeState[] {
  const state = host.state.current;
  const { changing, postponed, lastOffer } = loop;
  const failures = failuresOf(state).map(({ services }) => Object.keys(services));
  return union(namesIn(state.manifest), changing, ...failures).map((service) => {
    const phase = progress.phaseOf(service) ?? (changing.includes(service) ? 'converging' : undefined);
    const failed = failureOf(service, state);
    const retry = postponed.find(({ changes }) => changes.includes(service));
    return {
      service,
      runningHash: hashIn(state.manifest, service),
      state: phase ? names[phase] : 'IDLE',
      ...(phase && { extraTimeMs: drains.extraTimeOf(service) }),
      ...(retry && { retry: retryOf(retry) }),
      ...(failed && {
        failedHash: failed.services[service] || hashIn((lastOffer ?? state).manifest, service),
        failedRevision: failed.revision,
        failedAttempt: failed.attempt ?? 0,
        failure: failed.failure,
      }),
    };
  });
}

function retryOf({ failure, attempt, nextAt }: ScheduledRetry): NonNullable<NodeReport['retry']> {
  const { service, step, message } = failure;
  return { service, step, message, attempt, nextAtMs: nextAt };
}
