import type {
  DriftView,
  FailureView,
  GossipKeyState,
  NodeLeaseView,
  NodeReport__Output,
  RetryView,
  ServiceCertificateView,
  ServiceEvidence__Output,
  ServiceStatusView,
  StepFailure__Output,
} from '@shoal/common';
import { leaseStates, mostServicesOnNode } from '@shoal/common';
import { type SupplyInUse, supplyOf } from './supply-report.js';
import { type TaskReport, tasksOf } from './task-report.js';
import { type UpdateReport, updatesOf } from './update-report.js';

/** A node's state as last reported by its agent. Times are ms since the epoch. */
export interface MeasuredState {
  /** Empty: nothing yet. */
  readonly runningHash: string;
  readonly runningRevision: number;
  readonly failed: {
    readonly hash: string;
    readonly revision: number;
    /** Number of the offer that failed; absent or 0: it had none. */
    readonly attempt?: number;
    readonly failure: FailureView;
  } | null;
  readonly state: 'unknown' | 'idle' | 'converging' | 'gating' | 'undoing' | 'failed';
  readonly convergingHash: string;
  /** Number of the last offer that the agent handled; absent: unknown. */
  readonly attempt?: number;
  readonly services: readonly ServiceStatusView[];
  /** Null: not reported. */
  readonly gossipKeys: GossipKeyState | null;
  /** Drained services. */
  readonly draining: readonly string[];
  /** Time that its running change needs for open requests. Absent: none. */
  readonly extraTimeMs?: number;
  readonly drifts: readonly DriftView[];
  /** Null: not reported. */
  readonly lease: NodeLeaseView | null;
  /** Absent: it isn't retrying anything. */
  readonly retry?: RetryView;
  /** Absent: the agent doesn't report them. */
  readonly certificates?: readonly ServiceCertificateView[];
  /** Absent: the agent can't do maintenance. */
  readonly tasks?: TaskReport;
  /** Absent: the agent has never looked for system updates. */
  readonly updates?: UpdateReport;
  /** Absent: its services use neither the controller's certificates nor challenges. */
  readonly supply?: SupplyInUse;
  /** Of the services that changed when the running manifest was applied. Absent: none. */
  readonly evidence?: readonly ServiceEvidence__Output[];
  /** Absent: an outdated agent reports none. */
  readonly changes?: readonly ServiceChange[];
}

/** How far a node is with the manifest of one service. The hashes are those of `serviceHash`. */
export interface ServiceChange
  extends Pick<MeasuredState, 'runningHash' | 'failed' | 'state' | 'retry' | 'extraTimeMs'> {
  readonly service: string;
}

const states: Readonly<Record<string, MeasuredState['state']>> = {
  IDLE: 'idle',
  CONVERGING: 'converging',
  GATING: 'gating',
  UNDOING: 'undoing',
  FAILED: 'failed',
};

/** Longest failure output that is stored, in characters. */
const longestOutput = 16_384;

function failureOf(
  report: Pick<NodeReport__Output, 'failedHash' | 'failedRevision' | 'failedAttempt'> & {
    readonly failure?: StepFailure__Output | null;
  },
): MeasuredState['failed'] {
  if (report.failedHash === '') return null;
  const { failedHash: hash, failedRevision: revision, failedAttempt: attempt } = report;
  return { hash, revision, attempt, failure: failureView(report.failure ?? null) };
}

/** An agent's failure as operations return it; null: the agent gave no details. */
export function failureView(failure: StepFailure__Output | null): FailureView {
  const { service = '', step = '', message = '', output = '', undone = false, untouched } = failure ?? {};
  const lastingSteps = failure?.lastingSteps?.slice(0, 100) ?? [];
  const lasting = lastingSteps.length === 0 ? {} : { lastingSteps };
  const parts = failure?.parts ?? [];
  const rollbackFailure = failure?.rollbackFailure;
  const view = {
    service,
    step,
    message,
    ...(parts.length > 0 && { parts }),
    output: output.slice(-longestOutput),
    undone,
    ...lasting,
    ...(rollbackFailure && { rollbackFailure }),
  };
  return untouched === true ? { ...view, untouched } : view;
}

/** How many drifts are stored per node; agents send fewer. */
const maxDrifts = 500;
const longestDifference = 20_000;
const driftStates = ['left', 'repairing', 'failed', 'flapping'] as const;

/** Undefined if the agent doesn't report drifts. */
function driftsOf({ drifts }: NodeReport__Output): DriftView[] | undefined {
  return drifts?.found.slice(0, maxDrifts).map((drift) => ({
    service: drift.service,
    step: drift.step,
    since: drift.sinceMs,
    difference: drift.difference.slice(0, longestDifference),
    policy: drift.policy === 'repair' ? 'repair' : 'report',
    state: driftStates.find((state) => state === drift.state) ?? 'left',
    detail: drift.detail.slice(0, longestOutput),
    retryAt: drift.retryAtMs === 0 ? null : drift.retryAtMs,
  }));
}

const fingerprint = /^[0-9a-f]{16}$/;
/** How many keys of a node are read; rings have fewer. */
const maxKeys = 16;

function gossipKeysOf({ gossipKeys }: NodeReport__Output): GossipKeyState | null {
  if (gossipKeys == null || !fingerprint.test(gossipKeys.primary)) return null;
  const held = gossipKeys.held.filter((key) => fingerprint.test(key)).slice(0, maxKeys);
  return { primary: gossipKeys.primary, held };
}

function leaseOf({ lease }: NodeReport__Output): NodeLeaseView | null {
  const state = leaseStates.find((known) => known === lease?.state);
  if (lease == null || state === undefined) return null;
  const { tier, expiresAtMs } = lease;
  return { tier: tier.slice(0, 32), state, expiresAt: expiresAtMs === 0 ? null : expiresAtMs };
}

/** The `retry` part of the state; empty if the node isn't retrying anything. */
function retryOf({ retry }: Partial<Pick<NodeReport__Output, 'retry'>>): Pick<MeasuredState, 'retry'> {
  if (retry == null) return {};
  const { service, step, message, attempt, nextAtMs } = retry;
  return { retry: { service, step, message: message.slice(0, longestOutput), attempt, nextAt: nextAtMs } };
}

function changesOf({ changes }: NodeReport__Output, known?: MeasuredState): Pick<MeasuredState, 'changes'> {
  const all =
    changes?.services.slice(0, 2 * mostServicesOnNode).map((one) => ({
      service: one.service,
      runningHash: one.runningHash,
      failed: failureOf(one),
      state: states[one.state] ?? 'idle',
      ...retryOf(one),
      ...extraTimeIn(one),
    })) ?? known?.changes;
  return all === undefined ? {} : { changes: all };
}

/** How many certificates are stored per node. */
const maxCertificates = 100;

function certificatesOf({
  certificates,
}: NodeReport__Output): Pick<MeasuredState, 'certificates'> | undefined {
  if (certificates == null) return undefined;
  const found = certificates.found.slice(0, maxCertificates);
  return {
    certificates: found.map(({ service, path, expiresAtMs }) => ({ service, path, expiresAt: expiresAtMs })),
  };
}

/** The longest sentence about a service, in characters. */
const longestEvidence = 1000;

function evidenceOf(evidence: MeasuredState['evidence'] = []): Pick<MeasuredState, 'evidence'> {
  const cut = (texts: readonly string[]) => texts.slice(0, 10).map((text) => text.slice(0, longestEvidence));
  const kept = evidence
    .slice(0, mostServicesOnNode)
    .map((one) => ({ ...one, found: cut(one.found), gaps: cut(one.gaps), warnings: cut(one.warnings) }));
  return kept.length === 0 ? {} : { evidence: kept };
}

/** Longest exit reason that is stored, in characters. */
const longestExit = 200;
const longestWarning = 500;

function servicesOf(report: NodeReport__Output): ServiceStatusView[] {
  return report.services.map(
    ({
      service,
      process,
      health,
      detail,
      startedAtMs,
      restarts,
      exit,
      outerDrainMs,
      warning,
      stopped,
      cutOff,
      primarySinceMs,
      restartReason,
      reloadSuffices = false,
    }) => ({
      service,
      process,
      health,
      detail,
      startedAt: startedAtMs === 0 ? null : startedAtMs,
      restarts,
      ...(exit === undefined || exit === '' ? {} : { exit: exit.slice(0, longestExit) }),
      ...(stopped && { stopped }),
      ...(cutOff && { cutOff }),
      ...(restartReason && {
        pendingRestart: { reason: restartReason.slice(0, longestExit), reloadSuffices },
      }),
      ...(primarySinceMs === undefined ? {} : { primary: true }),
      ...(outerDrainMs === undefined ? {} : { outerDrainMs }),
      ...(warning === undefined || warning === '' ? {} : { warning: warning.slice(0, longestWarning) }),
    }),
  );
}

function extraTimeIn({
  extraTimeMs,
}: Pick<MeasuredState, 'extraTimeMs'>): Pick<MeasuredState, 'extraTimeMs'> {
  return extraTimeMs ? { extraTimeMs } : {};
}

/**
 * Merges a report into the known state. A full report replaces everything. Others replace only the parts they
 * contain: `state` (with `convergingHash`, `draining`, `extraTimeMs` and `retry`), `services`, `gossipKeys`, `drifts`,
 * `lease`, `certificates`, `runningHash` (with `evidence`), `failedHash`.
 */
export function mergeReport(known: MeasuredState | null, report: NodeReport__Output): MeasuredState {
  const state = states[report.state];
  const attempt = report.attempt ?? known?.attempt;
  const dealtWith = attempt === undefined ? {} : { attempt };
  // Neither object starts with a spread, which is slow for all who read it (docs/internals/decisions/0056-ten-thousand-nodes.md).
  if (report.full || known === null) {
    return {
      runningHash: report.runningHash,
      runningRevision: report.runningRevision,
      failed: failureOf(report),
      state: state ?? 'unknown',
      convergingHash: report.convergingHash,
      services: servicesOf(report),
      gossipKeys: gossipKeysOf(report),
      draining: report.draining,
      ...extraTimeIn(report),
      drifts: driftsOf(report) ?? [],
      lease: leaseOf(report),
      ...dealtWith,
      ...retryOf(report),
      ...certificatesOf(report),
      ...evidenceOf(report.evidence),
      ...changesOf(report),
      ...supplyOf(report),
      ...tasksOf(report),
      ...updatesOf(report, known?.updates),
    };
  }
  const hasRunning = report.runningHash !== '';
  const retry =
    state === undefined ? (known.retry === undefined ? {} : { retry: known.retry }) : retryOf(report);
  const { certificates } = certificatesOf(report) ?? known;
  return {
    runningHash: hasRunning ? report.runningHash : known.runningHash,
    runningRevision: hasRunning ? report.runningRevision : known.runningRevision,
    failed: failureOf(report) ?? known.failed,
    state: state ?? known.state,
    convergingHash: state === undefined ? known.convergingHash : report.convergingHash,
    services: report.services.length > 0 ? servicesOf(report) : known.services,
    gossipKeys: gossipKeysOf(report) ?? known.gossipKeys,
    draining: state === undefined ? known.draining : report.draining,
    ...extraTimeIn(state === undefined ? known : report),
    drifts: driftsOf(report) ?? known.drifts,
    lease: leaseOf(report) ?? known.lease,
    ...dealtWith,
    ...retry,
    ...evidenceOf(hasRunning ? report.evidence : known.evidence),
    ...changesOf(report, known),
    ...(known.supply === undefined ? {} : { supply: known.supply }),
    ...supplyOf(report),
    ...(known.tasks === undefined ? {} : { tasks: known.tasks }),
    ...tasksOf(report),
    ...updatesOf(report, known.updates),
    ...(certificates === undefined ? {} : { certificates }),
  };
}

/** What a node is doing to these services. It is the node's own state, unless the agent names the services that it changes. */
export function progressOf(
  measured: MeasuredState | null,
  services: readonly string[],
): Pick<MeasuredState, 'state' | 'retry'> {
  const changing = measured?.changes?.filter((one) => !isSettled(one)) ?? [];
  const own = changing.length === 0 ? measured : changing.find(({ service }) => services.includes(service));
  return own ?? { state: 'idle' };
}

/** Whether the agent isn't applying a manifest. */
export function isSettled(state: Pick<MeasuredState, 'state'>): boolean {
  return state.state !== 'converging' && state.state !== 'gating' && state.state !== 'undoing';
}

/** Whether no service of the node is known to be unhealthy. */
export function isHealthy(measured: Pick<MeasuredState, 'services'> | null): boolean {
  return !(measured?.services ?? []).some(
    ({ health, process }) => health === 'unhealthy' || process === 'failed',
  );
}

/**
 * Whether to offer a node its target manifest. Offering too much is harmless, because the agent skips the parts that it has
 * dealt with. So only a node that runs the manifest, and has nothing to finish, repair or forget, is spared.
 *
 * `isOutstanding`: the agent hasn't handled an earlier offer yet, so another one must follow.
 */
export function needsOffer(
  { hash, revision }: { readonly hash: string; readonly revision: number },
  measured: MeasuredState,
  isOutstanding: boolean,
): boolean {
  // An offer of a later revision makes the agent forget a failure that was rolled back.
  const isOpen = ({ failed, ...progress }: Pick<MeasuredState, 'state' | 'failed'>): boolean =>
    !isSettled(progress) || (failed !== null && (!failed.failure.undone || failed.revision < revision));
  return isOutstanding || measured.runningHash !== hash || (measured.changes ?? [measured]).some(isOpen);
}
