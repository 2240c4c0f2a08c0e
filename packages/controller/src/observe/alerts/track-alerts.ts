import { doubledWait, type SilenceTarget } from '@shoal/common';
import { type Condition, keyOf } from '../../records/feature/condition.js';
import type { HarmfulRelease } from '../watch/watcher.js';
import type { AlertCode } from './alert-codes.js';
import { type Course, nextCourse } from './incidents/course.js';
import { isSilenced } from './is-silenced.js';

/** A revision that was rolled out shortly before an alert. */
export interface RecentRevision {
  readonly revision: number;
  /** The revision before it; 0: none. */
  readonly from: number;
  /** When it reached the node, ms since the epoch. */
  readonly at: number;
}

/** A condition over time. Times are ms since the epoch. */
export interface Alert extends Condition {
  readonly since: number;
  /** When the condition last held. */
  readonly seenAt: number;
  /** Null while it is active. */
  readonly endedAt: number | null;
  /** It has lasted long enough to be sent. */
  readonly isDue: boolean;
  /** An incident explains it, or did a moment ago. */
  readonly isConsequence: boolean;
  /** When an incident last explained it. Absent: never. */
  readonly explainedAt?: number;
  /** Absent: it is no incident. */
  readonly course?: Course;
  /** A silence covers it, or did so when it ended. It is shown, but not sent. */
  readonly isSilenced?: boolean;
  /** How often it has ended and begun again. */
  readonly returns: number;
  readonly revision: RecentRevision | null;
  /** The switchover that explains it better than `revision` does. */
  readonly switchover?: string;
  /** The same for the release of a service that it calls. */
  readonly release?: HarmfulRelease | undefined;
}

/** An alert ends when its condition hasn't held for this long, ms. */
const holdMs = 60_000;
/** The same for alerts that keep returning: it doubles each time, up to this. */
const longestHoldMs = 30 * 60_000;
/** Ended alerts are kept for this long, ms: for receivers that were offline, and to recognize them. */
const keepEndedMs = 3_600_000;
/** Consequences outlast their cause for a moment, and aren't news for this long, ms. */
const outlastMs = 15_000;
/** Most measured alerts at once. The others begin when some of these end. */
const maxAlerts = 500;
/** Of those that are made from notices, with one code. A warning on each of 5,000 nodes must leave room for others. */
const maxPerNoticeCode = 10;

/** Identifies an alert. The next one about the same condition has another identity. */
export function idOf(alert: Alert): string {
  return `${keyOf(alert)} ${alert.since}`;
}

export function isActive({ endedAt }: Alert): boolean {
  return endedAt === null;
}

/** Figures of requests fluctuate, so these alerts are shown for a moment longer than their conditions hold. */
const fluctuating: readonly AlertCode[] = ['client-errors-high', 'errors-high', 'latency-high'];
const fluctuationMs = 15_000;

/**
 * Whether the problem still existed at the last check. An alert stays active for longer, so that receivers aren't notified
 * each time it returns.
 */
export function isCurrent({ code, seenAt }: Alert, checkedAt: number): boolean {
  return checkedAt - seenAt <= (fluctuating.some((one) => one === code) ? fluctuationMs : 0);
}

function updated(alert: Alert, condition: Condition, now: number, afterMs: number): Alert {
  const isDue = alert.isDue || now - alert.since >= afterMs;
  const { since, endedAt, returns, revision, switchover } = alert;
  const explainedAt = condition.isConsequence ? now : alert.explainedAt;
  const course = nextCourse(alert.course, condition.incident);
  return {
    ...condition,
    since,
    endedAt,
    returns,
    revision,
    seenAt: now,
    isDue,
    isConsequence: !condition.incident && explainedAt !== undefined && now - explainedAt < outlastMs,
    ...(explainedAt !== undefined && { explainedAt }),
    ...(course && { course }),
    ...(switchover && { switchover }),
  };
}

function rested(alert: Alert, now: number): Alert {
  const wait = doubledWait(holdMs, alert.returns, longestHoldMs);
  return now - alert.seenAt >= wait ? { ...alert, endedAt: now } : alert;
}

/** Those of the new conditions for which there is room. */
function admitted(found: readonly Condition[], alerts: readonly Alert[]): Condition[] {
  const counts = new Map<string, number>();
  const count = (condition: Condition): boolean => {
    const [kind, limit] =
      condition.notice && !condition.incident
        ? [condition.code, maxPerNoticeCode]
        : [condition.isConsequence ? 'explained' : '', maxAlerts];
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return (counts.get(kind) ?? 0) <= limit;
  };
  for (const alert of alerts) if (alert.notice === undefined || isActive(alert)) count(alert);
  return found.filter(count);
}

interface Tracking {
  readonly now: number;
  readonly afterMs: number;
  readonly silences?: readonly SilenceTarget[];
}

/**
 * The alerts after a measurement. An alert begins at once, and ends when its condition hasn't held for a
 * while.
 */
export function trackAlerts(
  alerts: readonly Alert[],
  conditions: readonly Condition[],
  { now, afterMs, silences = [] }: Tracking,
): readonly Alert[] {
  const present = new Map(conditions.map((condition) => [keyOf(condition), condition]));
  const kept = alerts
    .filter(({ endedAt }) => endedAt === null || now - endedAt < keepEndedMs)
    .map((alert) => {
      if (!isActive(alert)) return alert;
      const found = present.get(keyOf(alert));
      return found === undefined ? rested(alert, now) : updated(alert, found, now, afterMs);
    });
  const active = new Set(kept.filter(isActive).map(keyOf));
  const beginning = admitted(
    [...present.values()].filter((condition) => !active.has(keyOf(condition))),
    kept,
  );
  const begun = beginning.map((condition): Alert => {
    const key = keyOf(condition);
    const before = kept.findLast((alert) => keyOf(alert) === key);
    const returns = before === undefined ? 0 : before.returns + 1;
    const start = {
      since: now,
      seenAt: now,
      endedAt: null,
      isDue: false,
      isConsequence: false,
      revision: null,
    };
    return updated({ ...condition, ...start, returns }, condition, now, afterMs);
  });
  return [...kept, ...begun].map((alert) => {
    // What was last seen during a silence stays quiet, also if that ends before the alert does.
    const isCovered = isActive(alert) && isSilenced(alert, silences);
    return isCovered ? { ...alert, isSilenced: true } : alert;
  });
}
