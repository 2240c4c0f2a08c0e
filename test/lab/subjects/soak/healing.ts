import { isRolloutEnded, type RecoveryView, type StatusView, type TaskRunView } from '@shoal/common';
import { clients } from './clients.js';
import { type Application, requestsTo } from './history.js';
import type { Operator } from './operator.js';
import type { Testbed } from './testbed.js';

/** Clients must have been served without an error for this long, ms. */
const calmMs = 8000;
/** The soak's cluster has no backups off its hosts, and keeps no key. */
const expectedNotices = new Set(['data-not-backed-up', 'backup-key-not-saved']);

/** Everything in a status that isn't as it should be. */
export function problemsOf({ nodes, notices, license }: StatusView): string[] {
  return [
    ...Object.entries(nodes).flatMap(([status, count]) =>
      status === 'ok' || status === 'converging' ? [] : `${count} ${status}`,
    ),
    ...[...license.warnings, ...notices]
      .filter(({ severity, code }) => severity !== 'info' && !expectedNotices.has(code))
      .map(({ code, text }) => `${code}: ${text}`),
  ];
}

/** The text of a service's notice that offers to undo a revision. */
export function blameOf({ notices }: StatusView): string | undefined {
  return notices.find(
    ({ subject, actions }) =>
      subject.kind === 'service' && actions.some(({ code }) => code === 'revision-restore'),
  )?.text;
}

/** Ends the hold after a restore, if the status asks for that. Until then, no rollout continues. */
export async function decideRecovery({ notices }: StatusView, operator: Operator): Promise<void> {
  const commands = notices.flatMap(({ actions }) => actions.map(({ command }) => command));
  if (!commands.some((command) => command.startsWith('shoal recovery'))) return;
  const { newer }: RecoveryView = JSON.parse(await operator.shoal('recovery show --json'));
  await operator.shoal(`recovery ${newer === null ? 'apply' : 'adopt'} --yes`);
}

/** Takes the decisions that the guides leave to an operator after an interrupted operation. */
export async function takeDecisions(testbed: Testbed, operator: Operator): Promise<void> {
  const { drained, rollout, rollouts, git, notices } = await operator.status();
  if (git !== undefined) await operator.unfollow();
  for (const { status, revision } of rollouts ?? (rollout ? [rollout] : []))
    if (status === 'paused') await operator.shoal(`rollout resume --revision ${revision}`);
  if (notices.some(({ code }) => code.startsWith('task-'))) await repeatTasks(testbed, operator);
  for (const { node } of drained) await operator.shoal(`node undrain ${node}`);
}

async function repeatTasks(testbed: Testbed, operator: Operator): Promise<void> {
  // The shop's migration can run twice.
  for (const { id, result } of await testbed.cluster.ask<TaskRunView[]>('task', 'runs', 'shop', 'migrate'))
    if (result === 'unknown') await operator.shoal(`task resolve shop ${id} failed`);
  // A bad run stays reported for five minutes, unless a person repeats it. The schedule must have recovered first.
  if ((await progressOf(testbed)).hasTaskRun) await operator.shoal('task run shop report');
}

async function progressOf(testbed: Testbed): Promise<Record<'isWorking' | 'hasTaskRun', boolean>> {
  const { worker = 0, task = 0 } = await testbed.get<{ worker?: number; task?: number }>('/progress');
  return { isWorking: worker > Date.now() - calmMs, hasTaskRun: task > Date.now() - 65_000 };
}

/** @throws Error that says what is still wrong */
export async function assertHealed(testbed: Testbed, operator: Operator): Promise<void> {
  const status = await operator.status();
  const { release, hasExtra } = operator.desired;
  const now = Date.now();
  const recent = testbed.requests.filter(({ ended }) => ended > now - calmMs);
  const unlessServed = (application: Application, name: string, nodes: string): string | false => {
    const own = requestsTo(application, recent);
    if (own.some((request) => request.release !== name))
      return `not all answers of ${application} come from ${name}`;
    const instances = [...new Set(own.flatMap(({ node }) => node ?? []))].sort().join();
    return instances !== nodes && `the instances that serve ${application} are ${instances}`;
  };
  const { isWorking, hasTaskRun } = await progressOf(testbed);
  const problems = [
    ...problemsOf(status),
    status.rollout !== null &&
      !isRolloutEnded(status.rollout.status) &&
      `a rollout is ${status.rollout.status}: ${status.rollout.message}`,
    status.nodes['converging'] && 'nodes are converging',
    status.notices.find(({ code }) => code === 'maintenance-in-progress')?.text,
    recent.find(({ error }) => error !== undefined)?.error,
    new Set(recent.map(({ client }) => client)).size < clients.length && 'a client gets no answer',
    unlessServed('shop', release.name, `${hasExtra ? 'extra,' : ''}n1,n2`),
    unlessServed('blog', operator.blogRelease, 'n1,n2'),
    !isWorking && "the worker doesn't work",
    !hasTaskRun && "the scheduled task doesn't run",
  ].filter(Boolean);
  if (problems.length > 0) throw new Error(problems.join('; '));
}
