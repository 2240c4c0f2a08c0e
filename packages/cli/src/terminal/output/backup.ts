import type { BackupContentView, BackupFileView, BackupStatusView, DataBackupView } from '@shoal/common';
import { formatBytes } from '@shoal/common';
import { type DataRow, dataStateTexts, drillSummary, noBackupText } from '@shoal/common/words';
import { formatTable } from './table.js';
import { ago, left, localTime, printable } from './text.js';

/** The line of `shoal status`. */
export function backupLine({ lastGoodAt, nextAt, isPaused, isDefault }: BackupStatusView): string {
  const last = lastGoodAt === null ? 'none yet (shoal backup)' : `last good one ${ago(lastGoodAt)}`;
  if (isPaused) return `${last}, paused`;
  if (nextAt === null) return lastGoodAt === null ? last : `${last}, no schedule`;
  return `${last}, next ${nextAt > Date.now() ? `in ${left(nextAt)}` : 'now'}${isDefault ? ', only on its host' : ''}`;
}

/** The line of a service with data in `shoal status`. */
export function dataBackupLine({ service, state, lastAt }: DataBackupView): string {
  return `${printable(service)}: ${lastAt === null ? noBackupText(state) : `last one ${ago(lastAt)}`}${state === 'local' ? ', only on its host' : ''}`;
}

/** The table of `shoal backup status`. */
export function dataTable(rows: readonly DataRow[]): string {
  const time = (at: number | null): string => (at === null ? '-' : ago(at));
  return formatTable(rows, [
    { heading: 'OWNER', cell: ({ service }) => service ?? '(controller)' },
    { heading: 'DATA', cell: ({ data }) => data },
    { heading: 'LAST BACKUP', cell: ({ lastAt }) => time(lastAt) },
    { heading: 'LEFT ITS HOST', cell: ({ leftHostAt }) => time(leftHostAt) },
    { heading: 'STATE', cell: ({ state }) => dataStateTexts[state] },
    {
      heading: 'DRILL',
      cell: ({ lastAt, drill }) => (lastAt === null ? '-' : drillSummary(drill, Date.now())),
    },
  ]);
}

/** What a backup holds. */
export function backupText(backup: BackupContentView): string {
  const lines = [
    `cluster   ${backup.clusterName} (${backup.clusterId})`,
    `made      ${localTime(backup.createdAt)} (${ago(backup.createdAt)}), by Shoal ${backup.version}`,
    `revision  ${backup.revision || '-'}`,
    `nodes     ${backup.nodes}`,
    `secrets   ${backup.secrets}`,
  ];
  return `${lines.map(printable).join('\n')}\n`;
}

/** The table of `shoal backup ls`. */
export function backupTable(backups: readonly BackupFileView[]): string {
  return formatTable(backups, [
    { heading: 'NAME', cell: ({ name }) => name },
    { heading: 'MADE', cell: ({ createdAt }) => ago(createdAt) },
    { heading: 'SIZE', cell: (backup) => formatBytes(backup.bytes) },
  ]);
}
