import type { BackupOperations, Notice } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import { conditionOf } from '../../records/feature/condition.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { FollowSettings } from '../../records/settings/feature.js';
import { type BackupDeps, Backups } from './backups.js';
import { dataBackupNotices, dataBackups } from './data-backups.js';
import { followOffSite, type OffSiteDeps } from './off-site.js';
import { backupSection, resolveFolder } from './settings.js';
import { backupsKey } from './write-data.js';

const alertCodes = {
  'backup-failed': 'warning',
  'backup-overdue': 'warning',
  'backups-paused': 'warning',
  'data-backup-late': 'warning',
  'data-backup-failed': 'warning',
} as const;
/** Alerts ask more often than the nodes report. */
const judgeEveryMs = 10_000;

interface Deps extends BackupDeps, OffSiteDeps {
  readonly followSettings: FollowSettings;
  readonly nodes: Pick<Nodes, 'views'>;
  readonly stats: Pick<StatStorage, 'latest'>;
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

function isAlert({ code }: Notice): boolean {
  return code in alertCodes;
}

/** Adds the time of the last good backup, and whether scheduled backups work. */
function addBackupMetrics(registry: Registry, backups: Backups): void {
  addGauge(
    registry,
    'shoal_backup_last_success_timestamp_seconds',
    'When the last backup that passed its check was made; 0 if there is none.',
    () => (backups.view().lastGoodAt ?? 0) / 1000,
  );
  addGauge(registry, 'shoal_backup_failing', '1 while scheduled backups fail or are overdue.', () =>
    Number(backups.notices().some(isAlert)),
  );
}

/** Returns a function that finds what the status reports about the backups of services. */
function serviceNotices({ rollouts, manifests, nodes, stats, now }: Deps): () => Promise<Notice[]> {
  let last: { readonly at: number; readonly notices: Notice[] } = { at: 0, notices: [] };
  return async () => {
    const [at, { active }] = [now(), rollouts.head];
    if (active > 0 && Math.abs(at - last.at) >= judgeEveryMs) {
      const found = dataBackups(await manifests.content(active), nodes.views(), stats.latest(), at);
      last = { at, notices: dataBackupNotices(found, at) };
    }
    return last.notices;
  };
}

export const backups = feature({
  name: 'backups',
  alertCodes,
  storeKeys: [backupsKey],
  settings: backupSection,
  operations,
  async open(deps: Deps) {
    const stored = await deps.followSettings({
      section: backupSection,
      together: ['folder', 's3'],
      resolve: (values) => resolveFolder(values, deps.config.dataDir),
      apply: ({ backup }): Promise<void> => backups.configure(backup),
    });
    const backups = new Backups({
      ...deps,
      config: { ...deps.config, ...stored },
      findOffSite: followOffSite(deps),
    });
    const ofServices = serviceNotices(deps);
    return {
      parts: { backups },
      running: backups,
      notices: () => backups.notices(),
      conditions: async () => [
        ...backups
          .notices()
          .filter(isAlert)
          .map((notice) => conditionOf('backup-failed', notice)),
        ...(await ofServices()).filter(isAlert).map((notice) => conditionOf('data-backup-late', notice)),
      ],
      metrics: (registry) => addBackupMetrics(registry, backups),
    };
  },
});
