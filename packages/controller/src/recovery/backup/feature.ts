import type { BackupOperations } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { FollowSettings } from '../../records/settings/feature.js';
import { type BackupDeps, Backups } from './backups.js';
import { checkFolder } from './folder-destination.js';
import { followOffSite, type OffSiteDeps } from './off-site.js';
import { backupSection, resolveFolder } from './settings.js';
import { backupsKey } from './write-data.js';

interface Deps extends BackupDeps, OffSiteDeps {
  readonly followSettings: FollowSettings;
}

export interface OperationDeps {
  readonly backups: Pick<Backups, 'create' | 'list' | 'download' | 'confirm' | 'exportKey'>;
}

/** Backups and their key. */
const operations: Rows<BackupOperations, OperationDeps> = {
  'backup.create': {
    summary: 'Store a backup in the configured folder or bucket, and check it',
    role: 'admin',
    http: { method: 'POST', path: '/backups' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.backups.create(actor.name),
  },
  'backup.list': {
    summary: 'List the backups in the configured folder or bucket',
    role: 'admin',
    http: { method: 'GET', path: '/backups' },
    run: (_input, { parts }) => parts.backups.list(),
  },
  'backup.download': {
    summary: 'Make an encrypted backup, and stream it in chunks',
    role: 'admin',
    http: { method: 'GET', path: '/backups/download' },
    watch: (_input, { parts, actor }) => parts.backups.download(actor),
  },
  'backup.confirm': {
    summary: 'Confirm that a downloaded backup was saved, so that it counts as the last good one',
    role: 'admin',
    http: { method: 'POST', path: '/backups/confirm' },
    audit: { input: (input) => input },
    run: ({ sha256 }, { parts, actor }) => parts.backups.confirm(sha256, actor.name),
  },
  'backup.key': {
    summary: 'Export the key that decrypts backups',
    role: 'admin',
    http: { method: 'POST', path: '/backups/key' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ key: await parts.backups.exportKey() }),
  },
};

/** Adds the time of the last good backup, and whether scheduled backups work. */
function addBackupMetrics(registry: Registry, backups: Backups): void {
  addGauge(
    registry,
    'shoal_backup_last_success_timestamp_seconds',
    'When the last backup that passed its check was made; 0 if there is none.',
    () => (backups.view().lastGoodAt ?? 0) / 1000,
  );
  addGauge(registry, 'shoal_backup_failing', '1 while scheduled backups fail or are overdue.', () =>
    Number(backups.notices().some(({ code }) => code !== 'backup-key-not-saved')),
  );
}

export const backups = feature({
  name: 'backups',
  storeKeys: [backupsKey],
  settings: backupSection,
  operations,
  async open(deps: Deps) {
    const stored = await deps.followSettings({
      section: backupSection,
      together: ['folder', 's3'],
      resolve: (values) => resolveFolder(values, deps.config.dataDir),
      async check({ backup: { folder, everyMs } }) {
        if (folder !== undefined && Number.isFinite(everyMs)) await checkFolder(folder);
      },
      apply: ({ backup }): Promise<void> => backups.configure(backup),
    });
    const backups = new Backups({
      ...deps,
      config: { ...deps.config, ...stored },
      findOffSite: followOffSite(deps),
      isNewCluster: () => deps.rollouts.versions.lastSuccess === 0,
    });
    return {
      parts: { backups },
      running: backups,
      notices: () => backups.notices(),
      metrics: (registry) => addBackupMetrics(registry, backups),
    };
  },
});
