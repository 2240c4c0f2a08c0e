import type { DataBackupView } from '../api/views/backup-views.js';

/** Why a service has no time of a backup. */
export function noBackupText(state: DataBackupView['state']): string {
  if (state === 'unmanaged') return "unknown, because Shoal doesn't back up volumes";
  return state === 'unknown' ? 'unknown, because no node reports one' : 'none';
}
