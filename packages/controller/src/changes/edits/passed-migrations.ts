import { ShoalError } from '@shoal/common';
import { lastMigration } from '../../fleet/tasks/decide-claim.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

/**
 * A sentence for each task that has migrated a service's data for another version than that of `target`. `current`: has
 * its last release. `runs`: by task, also of removed ones. `since`: when `target` was committed, in ms since the epoch.
 */
export function passedMigrations(
  service: string,
  { current, target, since }: { current: RevisionContent; target: RevisionContent; since: number },
  runs: readonly (readonly RunRecord[])[],
): string[] {
  return runs.flatMap((ofTask) => {
    const last = lastMigration(ofTask);
    if (last?.service !== service) return [];
    const [now, then] = [current, target].map((content) =>
      tasksIn(content).find((task) => task.service === service && task.name === last.task),
    );
    const fits = (run: RunRecord | undefined): boolean =>
      run === undefined || (then?.version === undefined ? run.notedAt < since : run.version === then.version);
    const keepsVersion = then?.version !== undefined && then.version === now?.version;
    // `oldVersionWorks` only promises that of the version just before.
    const before = lastMigration(ofTask.filter(({ version }) => version !== last.version));
    if (keepsVersion || fits(last) || (now?.oldVersionWorks && fits(before))) return [];
    return `The task ${last.task} has migrated the data of ${service} for a later release, and this one may not work with it`;
  });
}

/** @throws ShoalError `release-migrated` if there are any */
export function refuseMigrations(passed: readonly string[]): void {
  if (passed.length === 0) return;
  throw new ShoalError('release-migrated', passed.join('. '), {
    hint: 'Nothing was changed. To restore it anyway, add --past-migrations (API: "pastMigrations": true).',
  });
}
