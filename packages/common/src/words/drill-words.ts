import type { DrillResultView, DrillView } from '../api/views/backup-views.js';
import { lengthOfTime } from '../base/time/time-left.js';

const took = (seconds: number | null): string =>
  seconds === null
    ? ''
    : ` in ${seconds < 600 ? `${Math.max(1, Math.round(seconds))} s` : lengthOfTime(seconds * 1000)}`;

/** `restored in 94 s; shop served 12 requests` */
export function drillWords({ outcome, text, seconds, applications }: DrillResultView): string {
  if (outcome !== 'restored') return `${outcome.replace('-', ' ')}: ${text}`;
  const others = applications.map((one) =>
    one.outcome === 'passed' ? `${one.service} ${one.text}` : `${one.service} not tried: ${one.text}`,
  );
  return [`restored${took(seconds)}`, ...others].join('; ');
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
