import type { NodeCount } from '@shoal/common';
import { countOf } from '../../fleet/rollout/policy.js';
import { advanceNode, hasRelapse, notReached } from './advance-node.js';
import { exclusion } from './conditions.js';
import type { MaintenanceRequest } from './kind.js';
import {
  isChanging,
  isOpen,
  type MaintenanceSnapshot,
  type Run,
  type RunNode,
  type SeenNode,
  stageOf,
} from './run.js';

/** A new run. `rank`: nodes with a lower one come first. */
export function beginRun(
  request: MaintenanceRequest & { readonly id: number; readonly by: string },
  snapshot: MaintenanceSnapshot,
  rank: (node: string) => number,
): Run {
  const { id, by, kind, title, params, timeoutMs, batch = 1, allowDowntime = false } = request;
  const isBroken = ({ view }: SeenNode): boolean =>
    snapshot.kind.ignoresHealth === true && snapshot.kind.verify?.(view, params) !== undefined;
  const chosen = [...new Set(request.nodes ?? snapshot.nodes.keys())]
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1))
    .flatMap((name) => snapshot.nodes.get(name) ?? [])
    // The last healthy node can only restart once others are back.
    .sort((a, b) => Number(isBroken(b)) - Number(isBroken(a)));
  const run: Run = {
    id,
    kind,
    title,
    params,
    by,
    timeoutMs,
    allowDowntime,
    status: 'running',
    cause: '',
    batch: countOf(batch as NodeCount, chosen.length),
    startedAt: snapshot.at,
    endedAt: null,
    drains: snapshot.kind.drains,
    isAborted: false,
    nodes: [],
  };
  const nodes = chosen.map(
    (seen): RunNode => ({
      node: seen.view.name,
      agentVersion: seen.view.agentVersion,
      output: '',
      startedAt: null,
      endedAt: null,
      deadline: null,
      ...(exclusion(run, seen, snapshot) ?? { status: 'pending', message: '' }),
    }),
  );
  return { ...run, nodes };
}

/** The run's next state; the same object if nothing changes. */
export function advance(before: Run, snapshot: MaintenanceSnapshot): Run {
  if (before.endedAt !== null) return before;
  let run = before;
  let mayStart = hasRoom(run);
  // Failures must be known before any other node is interrupted.
  const isWaiting = ({ status }: RunNode): number => Number(status === 'pending' || status === 'preparing');
  const inOrder = [...before.nodes.entries()].sort(([, a], [, b]) => isWaiting(a) - isWaiting(b));
  for (const [index, node] of inOrder) {
    const next = advanceNode(run, node, snapshot, mayStart);
    if (next === node) continue;
    run = { ...run, nodes: run.nodes.with(index, next) };
    if (next.status === 'failed' && run.status === 'running') {
      run = { ...run, status: 'stopping', cause: `${next.node}: ${next.message}`, failedNode: next.node };
    }
    mayStart = hasRoom(run);
  }
  return run.nodes.some(isOpen) || hasRelapse(run) ? run : finish(run, snapshot);
}

/** Nodes go alone until one has passed the gate. */
function hasRoom(run: Run): boolean {
  const isProven = run.status === 'undoing' || run.nodes.some(({ status }) => status === 'done');
  const inProgress = run.nodes.filter((node) => stageOf(node) !== undefined).length;
  return inProgress < (isProven ? run.batch : 1) && !hasRelapse(run);
}

function finish(run: Run, { at, kind }: MaintenanceSnapshot): Run {
  if (run.status === 'running') return { ...run, status: 'succeeded', endedAt: at };
  if (run.isAborted) return { ...run, status: 'aborted', endedAt: at };
  const nodes = run.nodes.map((node): RunNode => {
    const undo = run.status === 'stopping' && node.touched ? kind.undo?.(node, run.params) : undefined;
    return undo === undefined ? node : { ...node, status: 'pending', undo, deadline: null, endedAt: null };
  });
  return nodes.some(isOpen)
    ? { ...run, status: 'undoing', nodes }
    : { ...run, status: 'failed', endedAt: at };
}

/** Lets the nodes in progress finish, and starts no others. */
export function abort(run: Run, cause: string): Run {
  return { ...run, status: 'stopping', isAborted: true, cause: run.cause || cause };
}

/** Ends the run without waiting. A host that is being changed may still reboot, so it stays drained. */
export function abortNow(run: Run, cause: string, at: number): Run {
  const nodes = run.nodes.map((node): RunNode => {
    if (!isOpen(node)) return node;
    const ended = { ...node, endedAt: at, deadline: null };
    if (!isChanging(node)) return { ...ended, status: 'skipped', message: notReached };
    const staysDrained = run.drains && node.status === 'working';
    return { ...ended, status: 'failed', message: 'aborted while in progress', staysDrained };
  });
  return { ...abort(run, cause), status: 'aborted', endedAt: at, nodes };
}

/** Restarts all time limits after a start of the controller: nodes couldn't report without it. */
export function resume(run: Run): Run {
  return { ...run, nodes: run.nodes.map((node) => ({ ...node, deadline: null })) };
}
