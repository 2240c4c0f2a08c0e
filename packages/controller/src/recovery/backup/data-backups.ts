import {
  createNotice,
  type DataBackupView,
  getOrAdd,
  hasWritableVolumes,
  isDuration,
  isMapping,
  isValidTime,
  kindOf,
  lengthOfTime,
  type NodeView,
  type Notice,
  type NoticeCode,
  type Params,
  parseDuration,
  resolveParams,
  seeAction,
} from '@shoal/common';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import { makesDatabaseBackups } from '../../records/blueprints/database-backups.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

type Runner = Pick<NodeView, 'name' | 'site'> & {
  readonly services: readonly { readonly service: string }[];
};
type Samples = ReturnType<StatStorage['latest']>;
type Judged = Pick<DataBackupView, 'state' | 'lastAt' | 'leftHostAt' | 'cause'>;

/** The ends of the metrics' names. docs/reference/blueprints.md describes them. */
const backupMetric =
  /^service\.([^.]+)\..*?(last_backup_timestamp_seconds|backup_is_local|backup_is_held|off_site_timestamp_seconds|off_site_is_failing|off_site_lacks_room|off_site_data_is_lost)$/;

/** What one node reports about one service. Times are in ms since the epoch; 0: there is no backup. */
type Report = Partial<
  Record<'lastAt' | 'isLocal' | 'isHeld' | 'offSiteAt' | 'isFailing' | 'lacksRoom' | 'isLost', number>
>;

const fields: Readonly<Record<string, keyof Report>> = {
  last_backup_timestamp_seconds: 'lastAt',
  backup_is_local: 'isLocal',
  backup_is_held: 'isHeld',
  off_site_timestamp_seconds: 'offSiteAt',
  off_site_is_failing: 'isFailing',
  off_site_lacks_room: 'lacksRoom',
  off_site_data_is_lost: 'isLost',
};

/** The longest time for making a backup, ms. */
const graceMs = 3_600_000;

/**
 * The services with data that these nodes run: those whose blueprint has the parameter `backupEvery`, applications, and
 * containers that write to the host. `now`: ms since the epoch.
 */
export function dataBackups(
  { spec, blueprints }: Pick<RevisionContent, 'spec' | 'blueprints'>,
  nodes: readonly Runner[],
  samples: Samples,
  now: number,
): DataBackupView[] {
  const runners = new Map<string, Runner[]>();
  for (const node of nodes)
    for (const { service } of node.services) getOrAdd(runners, service, () => []).push(node);
  const reported = reportsIn(samples);
  return Object.entries(spec.services).flatMap(([service, definition]): DataBackupView[] => {
    const [blueprint, running = []] = [blueprints.get(definition.blueprint), runners.get(service)];
    if (blueprint === undefined || running[0] === undefined) return [];
    const params = resolveParams(blueprint, definition, running[0]);
    const reports = running.map(({ name }) => reported.get(`${name} ${service}`) ?? {});
    const { backupEvery } = params;
    if (kindOf(blueprint) === 'sql-database' && !makesDatabaseBackups(blueprint, params))
      return [{ service, data: 'database', state: 'none', lastAt: null, leftHostAt: null }];
    if (typeof backupEvery === 'string' && isDuration(backupEvery)) {
      const data = kindOf(blueprint) === 'shared-folders' ? 'directories' : 'database';
      return [{ service, data, ...judgeShared(params, parseDuration(backupEvery), reports, now) }];
    }
    if (kindOf(blueprint) === 'application')
      return [{ service, data: 'directories', ...judgeOwn(params, reports, now) }];
    const isCache = params['localData'] === 'cache' && offSiteEvery(params) === undefined;
    return hasWritableVolumes(params) && !isCache
      ? [{ service, data: 'volumes', ...judgeOwn(params, reports, now) }]
      : [];
  });
}

function reportsIn(samples: Samples): Map<string, Report> {
  const reports = new Map<string, Report>();
  for (const { node, values } of samples) {
    for (const [name, value] of Object.entries(values)) {
      const [, service, end = ''] = backupMetric.exec(name) ?? [];
      const field = fields[end];
      if (field === undefined || !isValidTime(value * 1000)) continue;
      const report = getOrAdd(reports, `${node} ${service}`, (): Report => ({}));
      report[field] = Math.max(report[field] ?? 0, field.endsWith('At') ? Math.round(value * 1000) : value);
    }
  }
  return reports;
}

/** The interval of a service's off-site copies, ms; undefined: it has none. */
function offSiteEvery({ offSite }: Params): number | undefined {
  return isMapping(offSite) && offSite['url'] ? parseDuration(String(offSite['every'])) : undefined;
}

function isLate(at: number, everyMs: number, now: number): boolean {
  return now - at > 2 * everyMs + Math.min(graceMs, 2 * everyMs);
}

function isPausing(mode: unknown): boolean {
  return mode === 'newest' || mode === 'never';
}

/** All nodes have the same data, so the newest backup of any of them counts. */
function judgeShared(params: Params, everyMs: number, reports: readonly Report[], now: number): Judged {
  const newest = (times: readonly (number | undefined)[]) =>
    Math.max(0, ...times.map((at) => at ?? 0)) || null;
  // Older blueprints don't report the place, but their default is known.
  const isLocal = (report: Report) =>
    report.isLocal ?? /^(\/var\/backups\/|$)/.test(String(params['backupDirectory']));
  const lastAt = newest(reports.map((report) => report.lastAt));
  const leftHostAt = newest(reports.flatMap((one) => [one.offSiteAt, isLocal(one) ? 0 : one.lastAt]));
  const stateOf = (): Judged['state'] => {
    if (isPausing(params['restore']) || reports.some(({ isHeld }) => isHeld)) return 'paused';
    if (reports.some(({ isFailing }) => isFailing)) return 'failing';
    if (lastAt === null) return reports.some((report) => report.lastAt === 0) ? 'none' : 'unknown';
    if (isLate(leftHostAt ?? lastAt, everyMs + (offSiteEvery(params) ?? 0), now)) return 'late';
    return leftHostAt === null ? 'local' : 'ok';
  };
  return { state: stateOf(), lastAt, leftHostAt };
}

/** Each node has its own data, so the oldest copy counts. */
function judgeOwn(params: Params, reports: readonly Report[], now: number): Judged {
  const everyMs = offSiteEvery(params);
  if (everyMs === undefined) return { state: 'unmanaged', lastAt: null, leftHostAt: null };
  const times = reports.flatMap(({ offSiteAt }) => offSiteAt ?? []);
  const lastAt = times.length === 0 ? null : Math.min(...times) || null;
  const { restore, isLocal } = isMapping(params['offSite']) ? params['offSite'] : {};
  const leftHostAt = isLocal ? null : lastAt;
  if (isPausing(restore)) return { state: 'paused', lastAt, leftHostAt };
  if (reports.some(({ isLost }) => isLost))
    return { state: 'failing', cause: 'data-lost', lastAt, leftHostAt };
  if (reports.some(({ lacksRoom }) => lacksRoom))
    return { state: 'failing', cause: 'no-room', lastAt, leftHostAt };
  const stateOf = (): Judged['state'] => {
    if (reports.some(({ isFailing }) => isFailing)) return 'failing';
    if (lastAt !== null && isLate(lastAt, everyMs, now)) return 'late';
    if (times.length < reports.length) return 'unknown';
    if (lastAt === null) return 'none';
    return isLocal ? 'local' : 'ok';
  };
  return { state: stateOf(), lastAt, leftHostAt };
}

function problemOf(
  { service, state, cause, lastAt, leftHostAt }: DataBackupView,
  now: number,
): [NoticeCode, string] | undefined {
  switch (state) {
    case 'none':
      return [
        'data-not-backed-up',
        `${service} holds data, but has no backup. Check the backup parameters of its blueprint`,
      ];
    case 'local':
      return [
        'data-not-backed-up',
        `The backups of ${service} are only on its own hosts, and would be lost with them`,
      ];
    case 'late':
      return [
        'data-backup-late',
        `The last backup of ${service} is ${lengthOfTime(now - (leftHostAt ?? lastAt ?? now))} old`,
      ];
    case 'failing':
      if (cause === 'data-lost')
        return [
          'data-backup-failed',
          `The data of ${service} is gone from a node. Mount its disk, or run "shoal service set ${service} offSite.restore=newest" to restore its backup. With "never", it starts empty`,
        ];
      return [
        'data-backup-failed',
        `The backup of ${service} ${cause ? 'has no room on its host' : 'has failed'}`,
      ];
    case 'paused':
      return [
        'backups-paused',
        `The backups of ${service} are paused. If its data is right, remove "restore" from the spec`,
      ];
    default:
      return undefined;
  }
}

/** A warning for each service whose data isn't safe. */
export function dataBackupNotices(backups: readonly DataBackupView[], now: number): Notice[] {
  return backups.flatMap((backup) => {
    const [code, text = ''] = problemOf(backup, now) ?? [];
    if (code === undefined) return [];
    const { service, state, lastAt } = backup;
    const action =
      state === 'failing'
        ? seeAction(`shoal logs --service ${service} --source off-site`, `/services/${service}`)
        : seeAction(`shoal service show ${service}`, `/services/${service}`);
    const subject = { kind: 'service', name: service } as const;
    return createNotice({ code, subject, text, at: state === 'late' ? lastAt : null, actions: [action] });
  });
}
