import { type BackupFileView, createNotice, lengthOfTime, type Notice } from '@shoal/common';

/** What the store records about backups. Times are in ms since the epoch. */
export interface BackupState {
  readonly lastGoodAt?: number;
  /** Of the last backup that is stored outside this host. */
  readonly leftHostAt?: number;
  /** The data was restored, and nobody has asked for a backup since. It may be the wrong one, or only a test. */
  readonly isRestored?: boolean;
  /** The running revision in the last off-site backup. */
  readonly revision?: number;
  /** By the checksum of each large file: the time of the last backup that lists it. */
  readonly files?: Readonly<Record<string, number>>;
  /** The last backup that a drill restored, with the checksums of its large files. They don't expire. */
  readonly proved?: { readonly name: string; readonly files: readonly string[] };
  /** The last drill found its backup unusable. */
  readonly hasFailedDrill?: boolean;
  /** When the current interval began, and for which destination. */
  readonly interval?: { readonly since: number; readonly destination: string } | undefined;
  /** The public key of the last good backup, except those in the default folder, which are lost with the key. */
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
  /** Null: there is no schedule. */
  readonly destination: string | null;
  /** Nobody chose the destination. */
  readonly isDefault: boolean;
  /** No revision has succeeded yet. */
  readonly isNewCluster: boolean;
  readonly everyMs: number;
  /** The running revision, if backups go off-site. A new one can bring keys and uploads that a recovery needs. */
  readonly revision?: number | undefined;
  /** When the schedule was last checked. Until then, a jump of the clock makes no backup overdue. */
  readonly checkedAt: number;
  readonly now: number;
}

const retryMs = 600_000;

/** Restored data may be a test, so it stays out of a destination that the original may use. The default folder is its own. */
export function awaitsConfirmation({ state, destination, isDefault }: BackupFacts): boolean {
  return state.isRestored === true && destination !== null && !isDefault;
}

/** When the next backup is due; null if none is planned. Times in the future are from a wrong clock. */
export function nextBackupAt(facts: BackupFacts): number | null {
  const { state, revision, failure, destination, everyMs, now } = facts;
  const { interval, revision: saved } = state;
  if (destination === null || awaitsConfirmation(facts)) return null;
  // The only backup of the first day would be empty.
  if (facts.isDefault && facts.isNewCluster && state.lastGoodAt === undefined) return null;
  const waitMs = revision === undefined || revision === saved ? everyMs : Math.min(retryMs, everyMs);
  const due = interval?.destination === destination && interval.since <= now ? interval.since + waitMs : now;
  const retryAt = failure?.retry && failure.at <= now ? failure.at + Math.min(retryMs, everyMs) : undefined;
  return Math.max(retryAt ?? due, now);
}

/**
 * The backups to remove after a good one. It stays itself, and so do those of other clusters and the last one that a
 * drill restored. If a drill failed and none is known to restore, any of them may be the last good one.
 */
export function expiredBackups(
  newestFirst: readonly BackupFileView[],
  good: BackupFileView,
  keep: number,
  { proved, hasFailedDrill }: BackupState,
): BackupFileView[] {
  if (hasFailedDrill && !newestFirst.some(({ name }) => name === proved?.name)) return [];
  return newestFirst
    .filter(({ clusterId, name }) => clusterId === good.clusterId && name !== good.name)
    .slice(keep - 1)
    .filter(({ name }) => name !== proved?.name);
}

/** What needs attention. */
export function backupNotices(facts: BackupFacts): Notice[] {
  const { state, failure, destination, everyMs, checkedAt } = facts;
  const subject = { kind: 'controller', name: '' } as const;
  const actions = [{ code: 'back-up', text: 'Back up now', command: 'shoal backup', link: '/backups' }];
  const notices: Notice[] = [];
  const ageMs = checkedAt - (state.lastGoodAt ?? checkedAt);
  if (awaitsConfirmation(facts)) {
    const text =
      'Scheduled backups of the controller are paused since its restore. If its data is right, make a backup';
    notices.push(createNotice({ code: 'backups-paused', subject, text, actions }));
  }
  if (failure !== undefined) {
    notices.push(
      createNotice({ code: 'backup-failed', subject, text: failure.text, at: failure.at, actions }),
    );
  } else if (destination !== null && !awaitsConfirmation(facts) && ageMs > 2 * everyMs) {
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
