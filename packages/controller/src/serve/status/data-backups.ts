import {
  createNotice,
  type DataBackupView,
  isDuration,
  isValidTime,
  lengthOfTime,
  type NodeView,
  type Notice,
  parseDuration,
  resolveParams,
  seeAction,
} from '@shoal/common';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

type Runner = Pick<NodeView, 'name' | 'site'> & {
  readonly services: readonly { readonly service: string }[];
};
type Samples = ReturnType<StatStorage['latest']>;

/** Time for making a backup, ms. */
const graceMs = 3_600_000;

/**
 * The services with data that these nodes run: those whose blueprint has the parameter `backupEvery`, and containers
 * that write to the host. `now`: ms since the epoch.
 */
export function dataBackups(
  { spec, blueprints }: Pick<RevisionContent, 'spec' | 'blueprints'>,
  nodes: readonly Runner[],
  samples: Samples,
  now: number,
): DataBackupView[] {
  const runners = new Map(nodes.flatMap((node) => node.services.map(({ service }) => [service, node])));
  return Object.entries(spec.services).flatMap(([service, definition]): DataBackupView[] => {
    const [blueprint, node] = [blueprints.get(definition.blueprint), runners.get(service)];
    if (blueprint === undefined || node === undefined) return [];
    const { backupEvery, backupRepository, volumes } = resolveParams(blueprint, definition, node);
    if (typeof backupEvery !== 'string' || !isDuration(backupEvery))
      return writesToHost(volumes) ? [{ service, state: 'unmanaged', lastAt: null }] : [];
    const lastAt = JSON.stringify(backupRepository) === '{}' ? 0 : newest(service, samples);
    if (!lastAt) return [{ service, state: lastAt === 0 ? 'none' : 'unknown', lastAt: null }];
    return [
      { service, state: now - lastAt > 2 * parseDuration(backupEvery) + graceMs ? 'late' : 'ok', lastAt },
    ];
  });
}

function writesToHost(volumes: unknown): boolean {
  return (
    Array.isArray(volumes) && volumes.some((one) => (one?.name ?? one?.hostPath) && one.readOnly !== true)
  );
}

/** Ms since the epoch; 0: there is no backup; undefined: no node reports it. */
function newest(service: string, samples: Samples): number | undefined {
  const prefix = `service.${service}.`;
  let seconds: number | undefined;
  for (const { values } of samples) {
    for (const [name, value] of Object.entries(values))
      if (
        name.startsWith(prefix) &&
        name.endsWith('last_backup_timestamp_seconds') &&
        isValidTime(value * 1000)
      )
        seconds = Math.max(seconds ?? 0, value);
  }
  return seconds && Math.round(seconds * 1000);
}

/** A warning for each service whose backup is missing or late. */
export function dataBackupNotices(backups: readonly DataBackupView[], now: number): Notice[] {
  return backups
    .filter(({ state }) => state === 'none' || state === 'late')
    .map(({ service, lastAt }) =>
      createNotice({
        code: lastAt === null ? 'data-not-backed-up' : 'data-backup-late',
        subject: { kind: 'service', name: service },
        text:
          lastAt === null
            ? `${service} holds data, but has no backup. Check the backup parameters of its blueprint`
            : `The last backup of ${service} is ${lengthOfTime(now - lastAt)} old`,
        at: lastAt,
        actions: [seeAction(`shoal service show ${service}`, `/services/${service}`)],
      }),
    );
}
