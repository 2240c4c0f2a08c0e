import {
  type CodedText,
  coded,
  type FailurePart,
  formatDuration,
  type GateRules,
  judge,
  paceOf,
  type TrafficWindow,
} from '@shoal/common';

/** What the watch makes of a changed service on one node. */
export interface Finding {
  /**
   * `suspect`: it looked bad, and later requests have to confirm that. `doubt`: it is bad, but something else may be the
   * cause.
   */
  readonly state: 'fine' | 'suspect' | 'doubt' | 'bad';
  /** Requests count from this time on, ms since the epoch. */
  readonly since: number;
  /** `since` before suspicions moved it. Persistent faults count from here. Default: `since`. */
  readonly persistentSince?: number | undefined;
  /** What is wrong; empty: nothing. */
  readonly text: string;
  /** The codes of `text`. */
  readonly parts?: FailurePart[];
  /** Since when it hasn't been fine. */
  readonly troubleAt?: number;
  /** The cause of a `doubt`, if its effects will pass: a switchover, or the release of a service that it calls. */
  readonly switchover?: string;
  /** The problem isn't in the service's own answers, but in those of this caller. */
  readonly caller?: string;
  /** See `InstanceSnapshot`. Only for a `suspect`. */
  readonly isNarrow?: boolean;
}

/** One look at it. */
export interface InstanceSnapshot {
  readonly at: number;
  /** Undefined: none. */
  readonly problem: CodedText | undefined;
  /** What else could cause that problem; undefined: nothing. */
  readonly cause: string | undefined;
  /** See `Finding`. */
  readonly switchover?: string | undefined;
  /** Its requests since `Finding.since`; undefined: unknown. */
  readonly after: TrafficWindow | undefined;
  /** It has just changed, so a problem needs no confirmation. */
  readonly isFresh: boolean;
  /** The problem is one of `persistentFaults`, which need none either. */
  readonly isPersistent?: boolean;
  /** The problem is that of single routes or consumers. They may have few requests, even if the service is busy. */
  readonly isNarrow?: boolean;
}

/** The requests of other backends in the same pool. */
export interface ControlGroup {
  readonly before: TrafficWindow;
  readonly after: TrafficWindow;
}

/** Time for a short disturbance to pass, and for the failure of something else to be noticed, ms. */
const confirmMs: number = 5000;
/** A suspicion that nothing confirms within this time is dropped, ms. */
const suspicionMs = { busy: 5000, quiet: 20_000, narrow: 60_000 } as const;
/** A backend must get no requests for this long, ms: its return to the pool takes a few seconds. */
export const starvedMs: number = 15_000;

/** Whether a backend gets no requests, although it had its share and the others still get theirs. */
export function isStarving(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  others: ControlGroup | undefined,
): boolean {
  if (before === undefined || others === undefined || after.requests > 0) return false;
  const [had, have] = [
    paceOf(others.before.requests, others.before),
    paceOf(others.after.requests, others.after),
  ];
  return had > 0 && paceOf(before.requests, before) * Math.min(1, have / had) * starvedMs >= 20;
}

/** The rules after a node's turn: judge what has happened, and allow for hosts that are busy for a while. */
export function laterRules(rules: GateRules): GateRules {
  return { ...rules, observeMs: 0, comparesLatency: false };
}

/** What is wrong with a service's requests; undefined: nothing. */
export function trafficProblem(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
  others?: ControlGroup,
): CodedText | undefined {
  const judgment = judge(before, after, rules);
  if (judgment.verdict === 'fail') return judgment.failure;
  if (after.ms < starvedMs || !isStarving(before, after, others)) return undefined;
  const time = formatDuration(Math.round(after.ms / 1000) * 1000);
  return coded('requests-stopped', { time, before: before?.requests ?? 0 });
}

/** The finding after another look. */
export function nextFinding(finding: Finding, snapshot: InstanceSnapshot): Finding {
  const next = nextState(finding, snapshot);
  // Failures that had another cause must not count later.
  const isExcused = finding.state === 'doubt' && next.state !== 'doubt';
  const persistentSince = isExcused
    ? Math.max(snapshot.at, next.since)
    : (finding.persistentSince ?? finding.since);
  return persistentSince === (next.persistentSince ?? next.since) ? next : { ...next, persistentSince };
}

function nextState(
  finding: Finding,
  { at, problem, cause, switchover, after, isFresh, isPersistent, isNarrow }: InstanceSnapshot,
): Finding {
  const { state, since, troubleAt = at } = finding;
  if (state === 'suspect' && at < since) return finding;
  if (problem === undefined) {
    const pace = (after?.requests ?? 0) >= 20 ? 'busy' : 'quiet';
    const waitMs = suspicionMs[finding.isNarrow ? 'narrow' : pace];
    const isOpen = state === 'suspect' && at < since + waitMs;
    return isOpen || state === 'fine' ? finding : { state: 'fine', since, text: '' };
  }
  const described = ({ message, parts }: CodedText) => ({ text: message, parts, troubleAt });
  const doubted = (detail: string) => described(coded('cause-unclear', { detail }, problem));
  if (switchover !== undefined) return { state: 'doubt', since, ...doubted(switchover), switchover };
  // The requests so far, and what else seems wrong in them, belong to the switchover.
  if (cause !== undefined && finding.switchover === undefined)
    return { state: 'doubt', since, ...doubted(cause) };
  const isConfirmed =
    state === 'suspect' || state === 'bad' || (state === 'fine' && (isFresh || isPersistent));
  return isConfirmed
    ? { state: 'bad', since, ...described(problem) }
    : { state: 'suspect', since: at + confirmMs, ...described(problem), ...(isNarrow && { isNarrow }) };
}
