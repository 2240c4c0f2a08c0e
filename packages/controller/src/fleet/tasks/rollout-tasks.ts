import { compileTasks, type ManifestTask, memoizeByIdentity, type PlannedTask } from '@shoal/common';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { namedAsIn } from '../../records/manifests/renamed-content.js';
import { lastMigration } from './decide-claim.js';
import type { TaskRuns } from './task-runs.js';

/** A task with the name of its service. */
export type ServiceTask = ManifestTask & { readonly service: string };

/** The tasks of all services of a revision. Alerts and schedules ask every few seconds. */
export const tasksIn: (content: RevisionContent) => readonly ServiceTask[] = memoizeByIdentity(compile);

function compile({ spec, blueprints, images }: RevisionContent): ServiceTask[] {
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = service.tasks && blueprints.get(service.blueprint);
    const pins = images && Object.hasOwn(images, name) ? images[name] : undefined;
    return blueprint
      ? compileTasks(service, blueprint, pins).map((task) => ({ ...task, service: name }))
      : [];
  });
}

/** The tasks for which a change brings a new version. */
function newVersions(
  before: RevisionContent | undefined,
  after: RevisionContent,
): (PlannedTask & { readonly version: string })[] {
  const earlier = before && namedAsIn(before, after.spec);
  const old = earlier === undefined ? [] : tasksIn(earlier);
  return tasksIn(after).flatMap(({ service, name: task, version, oldVersionWorks }) => {
    if (
      version === undefined ||
      old.some((one) => one.service === service && one.name === task && one.version === version)
    )
      return [];
    return {
      service,
      task,
      version,
      preventsUndo: !oldVersionWorks && Object.hasOwn(earlier?.spec.services ?? {}, service),
    };
  });
}

/** The tasks that a change would run. */
export function plannedTasks(
  before: RevisionContent | undefined,
  after: RevisionContent,
  runs: Pick<TaskRuns, 'of'>,
): PlannedTask[] {
  return newVersions(before, after).flatMap(({ version, ...planned }) =>
    runs
      .of(planned.service, planned.task)
      .some((run) => run.version === version && run.result === 'succeeded')
      ? []
      : planned,
  );
}

/** For a rollout: the services that must not return to their old version, because a task has run, or may have. */
export function migrations(
  manifests: Pick<Manifests, 'content'>,
  runs: Pick<TaskRuns, 'of'>,
): (from: number, revision: number) => Promise<string[]> {
  return async (from, revision) => {
    if (from === 0) return [];
    const lasting = newVersions(await manifests.content(from), await manifests.content(revision)).filter(
      ({ service, task, version, preventsUndo }) => {
        const last = lastMigration(runs.of(service, task));
        return last?.version === version && (preventsUndo || last.trial?.outcome === 'old-broken');
      },
    );
    return [...new Set(lasting.map(({ service }) => service))];
  };
}
