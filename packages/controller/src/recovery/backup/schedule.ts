import { type BackupFileView, createNotice, lengthOfTime, type Notice } from '@shoal/common';

/** What the store records about backups. Times are in ms since the epoch. */
export interface BackupState {
  readonly lastGoodAt?: number;
  /** When the current interval began, and for which destination. */
  readonly interval?: { readonly since: number; readonly destination: string };
  /** The public key of the last good backup. */
  readonly usedKey?: string;
  /** The public key that was exported last. */
  readonly savedKey?: string;
}

/** Why the last attempt at the destination failed. */
export interface BackupFailure {
  readonly at: number;
  readonly text: string;
  /** False if the backup itself was good. */
  readonly retry: boolean;
}

/** What the schedule depends on. */
export interface BackupFacts {
  readonly state: BackupState;
  readonly failure: BackupFailure | undefined;
  readonly destination: string | null;
  readonly everyMs: number;
  readonly now: number;
}

const retryMs = 600_000;

/** When the next backup is due; null without a schedule. Times in the future are from a wrong clock. */
export function nextBackupAt({
  state: { interval },
  failure,
  destination,
  everyMs,
  now,
}: BackupFacts): number | null {
  if (destination === null) return null;
  const due = interval?.destination === destination && interval.since <= now ? interval.since + everyMs : now;
  const retryAt = failure?.retry && failure.at <= now ? failure.at + Math.min(retryMs, everyMs) : undefined;
  return Math.max(retryAt ?? due, now);
}

/** The backups to remove after a good one. It stays itself, and so do those of other clusters. */
export function expiredBackups(
  newestFirst: readonly BackupFileView[],
  good: BackupFileView,
  keep: number,
): BackupFileView[] {
  return newestFirst
    .filter(({ clusterId, name }) => clusterId === good.clusterId && name !== good.name)
    .slice(keep - 1);
}

/** What needs attention. */
export function backupNotices({ state, failure, destination, everyMs, now }: BackupFacts): Notice[] {
  const subject = { kind: 'controller', name: '' } as const;
  const actions = [{ code: 'back-up', text: 'Back up now', command: 'shoal backup', link: '/backups' }];
  const notices: Notice[] = [];
  const ageMs = now - (state.lastGoodAt ?? now);
  if (failure !== undefined) {
    notices.push(
      createNotice({ code: 'backup-failed', subject, text: failure.text, at: failure.at, actions }),
    );
  } else if (destination !== null && ageMs > 2 * everyMs) {
    const text = `The last good backup is ${lengthOfTime(ageMs)} old`;
    notices.push(createNotice({ code: 'backup-overdue', subject, text, actions }));
  }
  if (state.usedKey !== undefined && state.usedKey !== state.savedKey) {
    notices.push(
      createNotice({
        code: 'backup-key-not-saved',
        subject,
        text: "The backup key was never exported. If the controller's host is lost, no backup can be opened",
        actions: [
          {
            code: 'save-backup-key',
            text: 'Export the key, and keep it on another machine',
            command: 'shoal backup key',
            link: '/backups',
          },
        ],
      }),
    );
  }
  return notices;
}
