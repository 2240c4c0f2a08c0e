import {
  type ManifestService,
  type ManifestTask,
  ShoalError,
  type TaskClaim__Output,
  type TaskRun__Output,
  type TaskVerdict__Output,
  taskOutputBytes,
  taskVerdict,
} from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import { entryOf } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { desiredManifest } from '../nodes/targets.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { DataCopies } from './data-copies.js';
import { afterTrial, decideClaim, trialOf } from './decide-claim.js';
import { begunRun, type RunRecord, withValidTimes } from './run-record.js';
import type { TaskRuns } from './task-runs.js';
import type { Trials } from './trials.js';

export interface TaskReportsDeps {
  readonly taskRuns: TaskRuns;
  readonly nodes: Pick<Nodes, 'place' | 'measured'>;
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly manifests: Pick<Manifests, 'mixed'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly dataCopies: Pick<DataCopies, 'databasesAmong'>;
  readonly trials: Pick<Trials, 'advance' | 'ended'>;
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
  claim(node: string, claim: TaskClaim__Output): Promise<TaskVerdict__Output> {
    const { taskRuns, nodes, targets, manifests, trials, turnSince, now } = this.#deps;
    const { id, service, task, version } = claim;
    return taskRuns.queue.run(async () => {
      const trialMs = claim.trial ? trials.ended(node, id) : undefined;
      const [place, target] = [nodes.place(node), targets.get(node)];
      const compiled = place && desiredManifest(place, { targets, manifests });
      const services = compiled === undefined || ShoalError.is(compiled) ? [] : compiled.manifest.services;
      const definition = services.find(({ name }) => name === service);
      const wanted = definition?.tasks?.find((one) => one.name === task && one.version === version);
      if (!definition || !wanted || !isId(id) || (taskRuns.get(id)?.node ?? node) !== node)
        return taskVerdict('refused', 'the rollout no longer wants this version here');
      if (entryOf(target?.services, service)?.undo)
        return { ...taskVerdict('done', 'tasks are skipped in a rollback'), isOutdated: true };
      const { service: owner = service, mayRun = true } = wanted.owner ?? {};
      const { failedRun, ...answer } = decideClaim(
        { id, version, since: turnSince(node, service), now: now() },
        taskRuns.of(owner, task),
      );
      // This node's failure may be the first that the rollout hears of.
      if (failedRun !== undefined) return { ...answer, output: await taskRuns.output(failedRun) };
      if (answer.verdict !== 'run' || taskRuns.get(id)?.result === 'running') return answer;
      if (mayRun) return this.#begin(node, { ...claim, service: owner, trialMs }, wanted, definition);
      const text = `the task ${task} of ${owner} must run first, on a node of ${owner}. If none has its turn, apply this release without ${service} first`;
      return taskVerdict('wait', text);
    });
  }

  /** Records the run of a task whose turn it is, once its trial is over. */
  async #begin(
    node: string,
    claim: TaskClaim__Output & { readonly trialMs: number | undefined },
    task: ManifestTask,
    definition: ManifestService,
  ): Promise<TaskVerdict__Output> {
    const { taskRuns, rollouts, now } = this.#deps;
    const { id, service, version } = claim;
    const mayBreakOld = rollouts.versions.rolloutOf(service)?.policy.breaksOldRelease === true;
    const seen = taskRuns.of(service, task.name).find((run) => run.version === version)?.trial;
    const accepted = mayBreakOld && seen?.outcome === 'old-broken' ? { ...seen, output: '' } : undefined;
    const result = claim.trial ?? accepted ?? this.#advanceTrial(node, claim, task, definition);
    if (result && 'verdict' in result) return result;
    const trial = result && trialOf(result);
    if (result && trial === undefined) return taskVerdict('wait', 'its trial was canceled');
    const stops = trial?.outcome === 'failed' || (trial?.outcome === 'old-broken' && !mayBreakOld);
    const run: RunRecord = {
      ...begunRun({ id, service, task: task.name, node, version, trigger: 'rollout' }, task.timeoutMs, now()),
      ...(trial && {
        trial: { ...trial, ...(claim.trialMs !== undefined && { durationMs: claim.trialMs }) },
      }),
      ...(stops && { result: 'failed', detail: "it didn't run on the real data" }),
    };
    const output = result?.output.slice(-2 * taskOutputBytes) ?? '';
    await taskRuns.put(run, output);
    return { ...afterTrial(run), output };
  }

  /** Undefined: the task has no trial. A first release has no data to harm, and no release before it. */
  #advanceTrial(
    node: string,
    { id, service, version }: TaskClaim__Output,
    { trial, timeoutMs }: ManifestTask,
    { addresses = [] }: ManifestService,
  ): ReturnType<Trials['advance']> | undefined {
    const { dataCopies, trials, rollouts } = this.#deps;
    if (trial === false || !entryOf(rollouts.versions.goodContent?.spec.services, service)) return undefined;
    const databases = dataCopies.databasesAmong(addresses.flatMap((one) => (one.proxy ? one.service : [])));
    return databases.length === 0
      ? undefined
      : trials.advance({ node, id, service, version, databases, timeoutMs });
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
