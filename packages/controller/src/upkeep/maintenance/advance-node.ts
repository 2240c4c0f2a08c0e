import { formatDuration } from '@shoal/common';
import { exclusion, gateProblem, hostObstacle } from './conditions.js';
import { controllerObstacle } from './controller-hosts.js';
import {
  isChanging,
  type MaintenanceSnapshot,
  type Run,
  type RunNode,
  reportOf,
  type SeenNode,
  stageOf,
  type Wait,
} from './run.js';

/** One node of a run at one moment. */
interface Turn {
  readonly run: Run;
  readonly node: RunNode;
  readonly seen: SeenNode;
  readonly snapshot: MaintenanceSnapshot;
}

/** The node's next state; the same object if nothing changes. `mayStart`: the batch has room for it. */
export function advanceNode(
  run: Run,
  node: RunNode,
  snapshot: MaintenanceSnapshot,
  mayStart: boolean,
): RunNode {
  const isInProgress = stageOf(node) !== undefined;
  const seen = snapshot.nodes.get(node.node);
  if (seen === undefined) {
    const isOpen = isInProgress || node.status === 'pending' || node.deadline !== null;
    return isOpen ? end({ node, snapshot }, 'skipped', 'it was removed from the cluster') : node;
  }
  const turn = { run, node, seen, snapshot };
  if (run.status === 'stopping' && (node.status === 'pending' || node.status === 'preparing')) {
    return end(turn, 'skipped', notReached);
  }
  const isNext = node.status === 'preparing' || (node.status === 'pending' && mayStart);
  const other = isNext ? snapshot.waits?.(run, node.node) : undefined;
  if (other !== undefined) return giveWay(turn, other);
  if (isInProgress) return proceed(turn);
  if (node.status === 'done' && run.status === 'running') return watchDone(turn);
  if (node.status !== 'pending' || !mayStart) return node;
  return node.undo === undefined ? start(turn) : startUndo(turn);
}

/** The message of nodes that a stopped run didn't change. */
export const notReached = 'the run was stopped before its turn';

function end(
  { node, snapshot }: Pick<Turn, 'node' | 'snapshot'>,
  status: RunNode['status'],
  message: string,
): RunNode {
  return { ...node, status, message, endedAt: snapshot.at, deadline: null };
}

function enter({ run, node, snapshot }: Turn, status: RunNode['status'], message = ''): RunNode {
  const startedAt = node.startedAt ?? snapshot.at;
  return { ...node, status, message, startedAt, deadline: snapshot.elapsed + run.timeoutMs };
}

/** `isSafe`: it can get requests. */
function fail(turn: Turn, message: string, isSafe: boolean): RunNode {
  const { run, node, seen } = turn;
  const output = reportOf(run, node, seen.tasks)?.output ?? node.output;
  const text = node.undo === undefined ? message : `not rolled back: ${message}`;
  return { ...end(turn, 'failed', text), output, staysDrained: run.drains && isChanging(node) && !isSafe };
}

/** Waits until the node's deadline, then fails it. */
function wait(turn: Turn, why: string): RunNode {
  const { run, node, snapshot } = turn;
  if (node.deadline === null) return { ...node, deadline: snapshot.elapsed + run.timeoutMs };
  if (snapshot.elapsed < node.deadline) return node;
  return fail(turn, `timed out after ${formatDuration(run.timeoutMs)}: ${why}`, false);
}

/** Renews the deadline while its services may still be stopping or starting, so that time is left for a reboot. */
function withExtraTime(turn: Turn): Turn {
  const { run, node, snapshot } = turn;
  const { status, deadline, startedAt } = node;
  if (status !== 'working' || deadline === null || deadline - snapshot.elapsed > run.timeoutMs / 2)
    return turn;
  const extraMs = snapshot.extraTimeMs?.(node.node) ?? 0;
  if (extraMs === 0 || snapshot.at > (startedAt ?? 0) + run.timeoutMs + extraMs) return turn;
  return { ...turn, node: { ...node, deadline: snapshot.elapsed + run.timeoutMs } };
}

/**
 * A node that is preparing has interrupted nothing yet. It makes room for the run's other nodes, and prepares again later,
 * because the traffic that it has recorded for its gate won't be comparable after the other work.
 */
function giveWay(turn: Turn, { what, why, givesUp }: Wait): RunNode {
  const { node } = turn;
  if (givesUp) return end(turn, 'skipped', `it can't wait any longer for ${what}: ${why}`);
  if (node.status === 'pending' && node.deadline === null) return node;
  return { ...node, status: 'pending', message: '', startedAt: null, deadline: null };
}

function start(turn: Turn): RunNode {
  const { run, seen, snapshot } = turn;
  const excluded = exclusion(run, seen, snapshot);
  if (excluded !== undefined) return end(turn, excluded.status, excluded.message);
  if (seen.presence === 'away') return turn.node;
  // The change may be of any service. An agent runs a command after the changes of its own service by itself.
  const isBusy = run.kind !== 'service' && seen.view.status === 'converging';
  return isBusy ? wait(turn, 'it is applying a change') : enter(turn, 'preparing');
}

function startUndo(turn: Turn): RunNode {
  const { node, seen, snapshot } = turn;
  if (seen.presence !== 'connected') return wait(turn, 'it is offline');
  const isBack = snapshot.kind.isCurrent?.(seen.view, node.undo ?? {}) === true;
  return isBack ? end(turn, 'undone', node.message) : enter(turn, 'preparing');
}

function proceed(turn: Turn): RunNode {
  const { run, node, seen, snapshot } = turn;
  const report = reportOf(run, node, seen.tasks);
  const { state = 'running', message = "its agent doesn't answer" } = report ?? {};
  if (seen.presence !== 'connected') {
    const last = report === undefined || message === '' ? '' : ` (last step: ${message})`;
    return wait(turn, `it didn't come back${last}`);
  }
  const problem = gateProblem(run, node, seen, snapshot);
  const isUndoing = node.undo !== undefined;
  if (state === 'failed') return fail(turn, message, node.status === 'working' && problem === undefined);
  if (state === 'skipped') return { ...end(turn, 'skipped', message), touched: false };
  if (state === 'unchanged') return end(turn, isUndoing ? 'undone' : 'unchanged', message);
  if (state !== 'done') return wait(withExtraTime(turn), message);
  if (node.status === 'preparing') return startWork(turn);
  if (problem !== undefined) return wait(withExtraTime(turn), problem);
  if (node.status === 'working') return enter(turn, 'checking', message);
  const traffic = snapshot.trafficProblem(run, node);
  if (traffic === null) return wait(turn, "its load balancers don't answer");
  if (traffic !== '') return fail(turn, traffic, false);
  return end(turn, isUndoing ? 'undone' : 'done', [node.message, message].filter(Boolean).join('; '));
}

/** Preparing can take long, so the other nodes are checked only now. */
function startWork(turn: Turn): RunNode {
  const { run, node, seen, snapshot } = turn;
  // Its own time limit rests while it waits for others.
  const waiting = node.deadline === null ? node : { ...node, deadline: null };
  if (hasRelapse(run)) return waiting;
  const waitFor = (message: string) => (node.message === message ? waiting : { ...waiting, message });
  // An upgraded agent catches up with the changes that it has missed, which may restart services.
  const catchingUp = run.nodes.find(
    (one) => one.status === 'done' && snapshot.nodes.get(one.node)?.view.status === 'converging',
  );
  if (run.kind === 'upgrade' && catchingUp)
    return waitFor(`waiting for ${catchingUp.node} to apply its changes`);
  const obstacle = controllerObstacle(run, seen, snapshot);
  if (obstacle !== undefined)
    return obstacle.passes ? waitFor(obstacle.message) : end(turn, 'skipped', obstacle.message);
  const disruption = hostObstacle(run, seen, snapshot);
  if (disruption === undefined) return { ...enter(turn, 'working'), touched: true };
  const mayReturn =
    run.nodes.some(isChanging) || [...snapshot.nodes.values()].some(({ presence }) => presence === 'away');
  return mayReturn ? waitFor(`waiting, because ${disruption.text}`) : end(turn, 'skipped', disruption.text);
}

/** A fault that only shows after the gate must not reach all other hosts. */
function watchDone(turn: Turn): RunNode {
  const { run, node, seen, snapshot } = turn;
  const problem = gateProblem(run, node, seen, snapshot);
  if (problem !== undefined) return wait(turn, `it passed the gate, but now ${problem}`);
  return node.deadline === null ? node : { ...node, deadline: null };
}

/** Whether the run waits for a node that was done, and is no longer in order. */
export function hasRelapse({ status, nodes }: Run): boolean {
  return status === 'running' && nodes.some((node) => node.status === 'done' && node.deadline !== null);
}
