import { type Loss, serviceVersion } from '@shoal/common';
import { trialWords } from '@shoal/common/words';
import { entryOf } from '../../fleet/nodes/service-targets.js';
import { lastMigration } from '../../fleet/tasks/decide-claim.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

/** What identifies a service's release, as in the runs of its migrations. Undefined: the revision lacks the service. */
export function releaseIn({ spec, blueprints, images }: RevisionContent, name: string): string | undefined {
  const service = entryOf(spec.services, name);
  const blueprint = service && blueprints.get(service.blueprint);
  return blueprint && serviceVersion(service, blueprint, entryOf(images, name));
}

/**
 * A loss for each task that has migrated a service's data for a later release than the earlier one in `target`. `current`: has
 * its last release. `runs`: by task, also of removed ones. `since`: when that earlier release last ran, in ms since the epoch.
 */
export function passedMigrations(
  service: string,
  { current, target, since }: { current: RevisionContent; target: RevisionContent; since: number },
  runs: readonly (readonly RunRecord[])[],
): Loss[] {
  const release = releaseIn(target, service);
  return runs.flatMap((ofTask): Loss | [] => {
    const last = lastMigration(ofTask);
    if (last === undefined) return [];
    const [now, then] = [current, target].map((content) =>
      tasksIn(content).find((task) => task.service === service && task.name === last.task),
    );
    const fits = (run: RunRecord | undefined): boolean =>
      run === undefined || run.version === release || (then?.version === undefined && run.notedAt < since);
    // `oldVersionWorks` only promises that of the version just before.
    const before = lastMigration(ofTask.filter(({ version }) => version !== last.version));
    const trial = fits(before) ? last.trial : undefined;
    if (fits(last) || (now?.oldVersionWorks && fits(before) && trial?.outcome !== 'old-broken')) return [];
    const seen = trial && trial.outcome !== 'not-tried' ? ` That task ${trialWords(trial)}.` : '';
    const text = `The task ${last.task} has migrated the data of ${service} for a later release, and this one may not work with it.${seen}`;
    return { kind: 'migration', service, text };
  });
}
