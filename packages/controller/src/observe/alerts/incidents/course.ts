import type { IncidentChange, NewLogLine } from '@shoal/common';
import type { Incident } from '../../../records/feature/condition.js';
import { percent } from '../percent.js';

/** What happened around the beginning of an incident. */
export interface Evidence {
  readonly changes: readonly IncidentChange[];
  readonly newLines: readonly NewLogLine[];
  /** The revision that probably works, if a later one reached the failing nodes shortly before. */
  readonly undo?: number;
}

/** An incident over time. */
export interface Course {
  readonly last: Incident;
  /** Its moment with most errors. */
  readonly worst: Incident;
  /** The highest shares, which need not be of one moment. */
  readonly peak: Incident['errorShares'];
  readonly evidence?: Evidence;
}

/** After an outage, the figures blame the instances for a moment. So another cause must do more harm to count as worse. */
function isAsBad(
  { what, errorShares: now }: Incident,
  { what: former, errorShares: worst }: Incident,
): boolean {
  if (now.visitors !== worst.visitors) return now.visitors > worst.visitors;
  return (what === former || now.visitors === 0) && now.own >= worst.own;
}

/** The course after another measurement. */
export function nextCourse(before: Course | undefined, now: Incident | undefined): Course | undefined {
  if (now === undefined) return before;
  if (before?.last.place !== now.place) return { last: now, worst: now, peak: now.errorShares };
  const { worst, peak } = before;
  const { own, visitors } = now.errorShares;
  return {
    ...before,
    last: now,
    worst: isAsBad(now, worst) ? now : worst,
    peak: { own: Math.max(peak.own, own), visitors: Math.max(peak.visitors, visitors) },
  };
}

/** `At the peak, 100 % of its requests failed, and 33 % of the visitors'`. Empty: none failed. */
export function peakText({ own, visitors }: Course['peak']): string {
  if (own === 0)
    return visitors === 0 ? '' : `At the peak, ${percent(visitors)} of the visitors' requests failed`;
  const others = visitors === 0 ? '' : `, and ${percent(visitors)} of the visitors'`;
  return `At the peak, ${percent(own)} of its requests failed${others}`;
}
