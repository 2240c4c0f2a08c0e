import type { PinnedImages } from '../../artifacts/images/image.js';
import { formatDuration, parseDuration } from '../../base/config/duration.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { canonicalSchedule, isTimeZone, parseSchedule } from '../../base/time/schedule.js';
import type { TaskVerdict__Output } from '../../wire/proto/index.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { isApplication, kindOf } from '../blueprint/kind.js';
import { defaultNodeDeadline } from '../spec/gate-defaults.js';
import type { ServiceSpec, Spec, TaskSpec } from '../spec/spec.js';
import type { ManifestTask } from './manifest.js';
import { contentHash } from './manifest-content.js';
import { resolveEachLayer } from './resolve-params.js';

/** The longest output that is kept of a run, in bytes. */
export const taskOutputBytes: number = 16_384;

/** An answer to a node's claim of a task. */
export function taskVerdict(verdict: string, text: string = ''): TaskVerdict__Output {
  return { verdict, text, isOutdated: false, output: '', copies: null, trial: '' };
}

function timeoutMs({ timeout, beforeRollout }: TaskSpec): number {
  return parseDuration(timeout ?? (beforeRollout ? '4m' : '1h'));
}

/** The tasks of a service. `images`: those of its container. */
export function compileTasks(
  service: ServiceSpec,
  blueprint: Blueprint,
  images: PinnedImages | undefined,
): ManifestTask[] {
  const isSafe =
    isApplication(kindOf(blueprint)) &&
    resolveEachLayer(blueprint, service).every(({ params }) => params['restore'] === 'safe');
  return Object.entries(service.tasks ?? {}).map(([name, task]) => {
    const { command, schedule, timeZone = 'UTC', nodes = 'one', oldVersionWorks = isSafe } = task;
    return {
      ...{ name, command, timeZone, nodes, oldVersionWorks, timeoutMs: timeoutMs(task) },
      ...(task.arguments && { arguments: true }),
      ...(task.input && { input: true }),
      ...(task.trial === false && { trial: false }),
      ...(schedule !== undefined && { schedule: canonicalSchedule(schedule) }),
      ...(task.beforeRollout && { version: serviceVersion(service, blueprint, images) }),
    };
  });
}

/** What identifies a release. Nodes may have different downloads of one, such as for their processors. */
export function serviceVersion(
  service: ServiceSpec,
  blueprint: Blueprint,
  images: PinnedImages | undefined,
): string {
  const names = blueprint.tasks?.version ?? ['image'];
  const parts =
    images === undefined
      ? resolveEachLayer(blueprint, service).map(({ params }) =>
          // Without an upload, the version is the same as with a blueprint from before uploads.
          JSON.stringify(
            names.filter((name) => name !== 'upload' || params[name] !== '').map((name) => params[name]),
          ),
        )
      : Object.values(images).map(({ digest }) => digest);
  return contentHash([...new Set(parts)].sort().join()).slice(0, 16);
}

/** What the schema can't find in a service's tasks. Paths are within the service. */
export function* taskMistakes(
  { tasks = {}, rollout: own }: ServiceSpec,
  blueprint: Blueprint,
  { rollout }: Pick<Spec, 'rollout'>,
): Generator<{ readonly path: DocumentPath; readonly message: string }> {
  if (Object.keys(tasks).length > 0 && (blueprint.tasks ?? blueprint.process.container) === undefined)
    yield {
      path: ['tasks'],
      message: `blueprint "${blueprint.name}" can't run tasks; "app" and "container" can`,
    };
  const deadlineMs = parseDuration(own?.nodeDeadline ?? rollout?.nodeDeadline ?? defaultNodeDeadline);
  for (const [name, task] of Object.entries(tasks))
    for (const [key, problem] of Object.entries(problems(task, deadlineMs)))
      if (problem) yield { path: ['tasks', name, key], message: `task "${name}": ${key}: ${problem}` };
}

function problems(task: TaskSpec, deadlineMs: number): Record<string, string | false | undefined> {
  const { beforeRollout, schedule, timeZone } = task;
  const parsed = schedule === undefined ? undefined : parseSchedule(schedule);
  const limitMs = timeoutMs(task);
  return {
    schedule:
      typeof parsed === 'string' ? parsed : parsed && beforeRollout && 'not possible with "beforeRollout"',
    timeZone:
      timeZone !== undefined &&
      (parsed === undefined
        ? 'needs "schedule"'
        : !isTimeZone(timeZone) &&
          `expected a time zone such as Europe/Berlin, found ${JSON.stringify(timeZone)}`),
    nodes: beforeRollout && task.nodes === 'each' && 'with "beforeRollout", it runs on one node',
    input:
      task.input &&
      (beforeRollout || schedule !== undefined || task.nodes === 'each') &&
      'not possible with "beforeRollout", "schedule" or "nodes: each". Such a task runs by hand, on one node',
    oldVersionWorks: task.oldVersionWorks && !beforeRollout && 'needs "beforeRollout: true"',
    trial: task.trial !== undefined && !beforeRollout && 'needs "beforeRollout: true"',
    timeout:
      limitMs < 1000
        ? 'expected at least 1s'
        : beforeRollout &&
          limitMs >= deadlineMs &&
          `${formatDuration(limitMs)} doesn't fit into a node's deadline of ${formatDuration(deadlineMs)}. Lower it, or raise rollout.nodeDeadline`,
  };
}
