import {
  ShoalError,
  type TaskClaim__Output,
  type TaskRun__Output,
  type TaskVerdict__Output,
  taskOutputBytes,
} from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import { entryOf } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { desiredManifest } from '../nodes/targets.js';
import { decideClaim } from './decide-claim.js';
import { begunRun, withValidTimes } from './run-record.js';
import type { TaskRuns } from './task-runs.js';

export interface TaskReportsDeps {
  readonly taskRuns: TaskRuns;
  readonly nodes: Pick<Nodes, 'place' | 'measured'>;
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly manifests: Pick<Manifests, 'mixed'>;
  /** When a service's rollout gave a node its turn, or else began, ms since the epoch. */
  readonly turnSince: (node: string, service: string) => number;
  readonly now: () => number;
}

const results = ['running', 'succeeded', 'failed', 'missed', 'unknown'] as const;
const isId = (id: string): boolean => /^[0-9a-f]{12}$/.test(id);

/** Answers what nodes ask and report about tasks. */
export class TaskReports {
  readonly #deps: TaskReportsDeps;

  constructor(deps: TaskReportsDeps) {
    this.#deps = deps;
  }

  /** The verdict `run` is stored before it is given. */
  claim(node: string, { id, service, task, version }: TaskClaim__Output): Promise<TaskVerdict__Output> {
    const { taskRuns, nodes, targets, manifests, turnSince, now } = this.#deps;
    return taskRuns.queue.run(async () => {
      const [place, target] = [nodes.place(node), targets.get(node)];
      const compiled = place && desiredManifest(place, { targets, manifests });
      const services = compiled === undefined || ShoalError.is(compiled) ? [] : compiled.manifest.services;
      const wanted = services
        .find(({ name }) => name === service)
        ?.tasks?.find((one) => one.name === task && one.version === version);
      if (wanted === undefined || !isId(id) || (taskRuns.get(id)?.node ?? node) !== node)
        return {
          verdict: 'refused',
          text: 'the rollout no longer wants this version here',
          isOutdated: false,
          output: '',
        };
      if (entryOf(target?.services, service)?.undo)
        return { verdict: 'done', text: 'tasks are skipped in a rollback', isOutdated: true, output: '' };
      const at = now();
      const { service: owner = service, mayRun = true } = wanted.owner ?? {};
      const { failedRun, ...answer } = decideClaim(
        { id, version, since: turnSince(node, service), now: at },
        taskRuns.of(owner, task),
      );
      if (answer.verdict === 'run' && !mayRun) {
        const text = `the task ${task} of ${owner} must run first, on a node of ${owner}. If none has its turn, apply this release without ${service} first`;
        return { ...answer, verdict: 'wait', text, output: '' };
      }
      if (answer.verdict === 'run')
        await taskRuns.put(
          begunRun({ id, service: owner, task, node, version, trigger: 'rollout' }, wanted.timeoutMs, at),
        );
      // This node's failure may be the first that the rollout hears of.
      return { ...answer, output: failedRun === undefined ? '' : await taskRuns.output(failedRun) };
    });
  }

  /** Only runs on a schedule begin without the controller. A node's result replaces an operator's guess. */
  report(node: string, run: TaskRun__Output): Promise<void> {
    const { taskRuns, nodes, now } = this.#deps;
    return taskRuns.queue.run(async () => {
      const { id, service, task, startedAtMs: startedAt, durationMs = null } = run;
      const result = results.find((one) => one === run.result);
      const isOwn =
        run.trigger === 'schedule' &&
        isId(id) &&
        /^[a-z][a-z0-9-]{0,62}$/.test(task) &&
        nodes.measured(node)?.services.some((one) => one.service === service);
      const begun = begunRun({ id, service, task, node, trigger: 'schedule' }, run.timeoutMs, now());
      const known = taskRuns.get(id) ?? (isOwn ? begun : undefined);
      if (known?.node !== node || result === undefined) return;
      if (known.durationMs !== null || (known.result !== 'running' && durationMs === null)) return;
      const next = {
        ...known,
        result,
        startedAt,
        durationMs,
        detail: run.detail.slice(0, 500),
        notedAt: now(),
      };
      await taskRuns.put(withValidTimes(next), run.output.slice(-2 * taskOutputBytes));
    });
  }
}
