import { lengthOfTime } from '@shoal/common';
import type { EventDraft } from './event-draft.js';

/** A run of the controller. */
export interface KnownRun {
  readonly version: string;
  /** Its name, if it was elected. */
  readonly leader?: string | undefined;
  /** When it stopped, ms since the epoch; null: it is running, or ended without stopping normally. */
  readonly stoppedAt: number | null;
}

/** A shorter time without a controller isn't mentioned, ms. */
const briefMs = 60_000;

/** The controller's start. `before`: its previous run; undefined: none is known. */
export function startEvent(before: KnownRun | undefined, version: string, now: number): EventDraft {
  const isCrash = before?.stoppedAt === null;
  const offMs = now - (before?.stoppedAt ?? now);
  const after = isCrash
    ? ' after a crash'
    : offMs >= briefMs
      ? ` after being off for ${lengthOfTime(offMs)}`
      : '';
  const isUpgraded = before !== undefined && before.version !== version;
  return {
    kind: 'controller-started',
    severity: isCrash ? 'warning' : 'info',
    text: `The controller started${after}${isUpgraded ? `, now with version ${version}` : ''}`,
  };
}

/** The start of an elected leader. `before`: the run of the last one. */
export function leaderEvent(before: KnownRun | undefined, leader: string, version: string): EventDraft {
  const isLost = before?.leader !== undefined && before.stoppedAt === null;
  const isOther = before?.leader !== undefined && before.leader !== leader;
  const now = before?.leader === leader ? 'again' : 'now';
  const upgraded = before === undefined || before.version === version ? '' : `, with version ${version}`;
  const handedOver = isOther ? `. ${before.leader} handed over` : '';
  const why = isLost ? `. ${isOther ? before.leader : 'It'} failed or lost contact with etcd` : handedOver;
  return {
    kind: 'controller-changed',
    severity: isLost ? 'warning' : 'info',
    text: `Controller ${leader} leads ${now}${upgraded}${why}`,
  };
}
