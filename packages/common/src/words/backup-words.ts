import type { DataBackupView, DrillView } from '../api/views/backup-views.js';
import type { StatusView } from '../api/views/cluster-views.js';

/** Why a service has no time of a backup. */
export function noBackupText(state: DataBackupView['state']): string {
  if (state === 'unmanaged') return 'none, because it has no off-site backups';
  return state === 'unknown' ? 'unknown, because no node reports one' : 'none';
}

/** Whether an overview mentions it. Most applications keep nothing in their directories. */
export function isNotable({ data, state }: DataBackupView): boolean {
  return data !== 'directories' || state !== 'unmanaged';
}

/** A row in the list of all data in the cluster. Times are in ms since the epoch. */
export interface DataRow {
  /** Null: the controller. */
  readonly service: string | null;
  readonly data: string;
  readonly lastAt: number | null;
  readonly leftHostAt: number | null;
  readonly state: DataBackupView['state'];
  readonly drill: DrillView | undefined;
}

/** A row's state for people. */
export const dataStateTexts: Readonly<Record<DataRow['state'], string>> = {
  ok: 'ok',
  late: 'late',
  none: 'no backup',
  unknown: 'not reported',
  unmanaged: 'not backed up',
  local: 'only on its host',
  paused: 'paused',
  failing: 'failing',
};

/** The controller, and each service with data. */
export function dataRows({
  backup,
  dataBackups = [],
  drills = [],
  notices = [],
}: Pick<StatusView, 'backup' | 'dataBackups' | 'drills' | 'notices'>): DataRow[] {
  const { lastGoodAt: lastAt = null, leftHostAt = null, isPaused } = backup ?? {};
  const has = (wanted: string) => notices.some(({ code }) => code === wanted);
  const stateOf = (): DataRow['state'] => {
    if (isPaused) return 'paused';
    if (has('backup-failed')) return 'failing';
    if (has('backup-overdue')) return 'late';
    if (lastAt === null) return 'none';
    return leftHostAt === null ? 'local' : 'ok';
  };
  const rows = [
    { service: null, data: 'spec, secrets, users', lastAt, leftHostAt, state: stateOf() },
    ...dataBackups.map(({ data = 'database', leftHostAt = null, ...rest }) => ({
      ...rest,
      data,
      leftHostAt,
    })),
  ];
  return rows.map((row) => {
    const drill = drills.find(({ service }) => service === row.service);
    return { ...row, drill, state: drill?.verdict?.outcome === 'failed' ? 'failing' : row.state };
  });
}
