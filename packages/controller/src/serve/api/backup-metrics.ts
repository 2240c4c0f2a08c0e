import type { Registry } from 'prom-client';
import type { Backups } from '../../recovery/backup/backups.js';
import { addGauge } from './metric-kinds.js';

/** Adds the time of the last good backup, and whether scheduled backups work. */
export function addBackupMetrics(registry: Registry, backups: Pick<Backups, 'view' | 'notices'>): void {
  addGauge(
    registry,
    'shoal_backup_last_success_timestamp_seconds',
    'When the last backup that passed its check was made; 0 if there is none.',
    () => (backups.view().lastGoodAt ?? 0) / 1000,
  );
  addGauge(registry, 'shoal_backup_failing', '1 while scheduled backups fail or are overdue.', () =>
    Number(backups.notices().some(({ code }) => code === 'backup-failed' || code === 'backup-overdue')),
  );
}
