import type { DrillResultView, DrillView } from '../api/views/backup-views.js';
import { lengthOfTime } from '../base/time/time-left.js';

const took = (seconds: number | null): string =>
  seconds === null
    ? ''
    : ` in ${seconds < 600 ? `${Math.max(1, Math.round(seconds))} s` : lengthOfTime(seconds * 1000)}`;

/** What a drill has found, besides a restored backup. */
export function drillFindings({ outcome, text, applications }: DrillResultView): string[] {
  if (outcome !== 'restored') return [`${outcome.replace('-', ' ')}: ${text}`];
  return applications.map(
    (one) => `${one.service} ${one.outcome === 'passed' ? '' : 'not tried: '}${one.text}`,
  );
}

/** `restored in 94 s; shop served 12 requests` */
export function drillWords(result: DrillResultView): string {
  const restored = result.outcome === 'restored' ? [`restored${took(result.seconds)}`] : [];
  return [...restored, ...drillFindings(result)].join('; ');
}

/** `restored 6 h ago, in 94 s`. `now`: ms since the epoch. */
export function drillSummary(drill: DrillView | undefined, now: number): string {
  const { state, last, verdict } = drill ?? {};
  if (state === 'running' || state === 'queued') return `drill ${state}`;
  const ago = verdict && `${lengthOfTime(now - verdict.at)} ago`;
  if (verdict?.outcome === 'failed') return `drill failed ${ago}`;
  const restored = verdict
    ? `restored ${ago}${verdict.seconds === null ? '' : ','}${took(verdict.seconds)}`
    : 'not restored yet';
  return last?.outcome === 'no-room' ? `${restored}; no room for a drill` : restored;
}
