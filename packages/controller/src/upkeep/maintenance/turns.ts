import { listed } from '@shoal/common';
import { type Claim, isRelated, sharedServices } from '../../fleet/rollout/overlap.js';
import {
  isAwaitingTurn,
  isInProgress,
  nodesAwaitingUpgrade,
  type RolloutState,
} from '../../fleet/rollout/state.js';
import { isChanging, isOpen, type Run, type RunNode, type Wait } from './run.js';

/*
 * Who waits for whom, among runs and rollouts. What overlaps is decided as between rollouts. The difference is that a
 * run, which can take hours, only owns the services of the nodes that it is changing:
 *
 * - A rollout waits until those nodes are done (`rolloutWaits`).
 * - A run begins no node that overlaps with a started rollout, or with another run (`nodeWaits`).
 * - A rollout may itself be waiting for an instance that is down, so the command for that instance passes (`mayPass`).
 *
 * A node that is being changed waits for nothing here, and has a time limit. So no cycle of waits can form.
 */

/** The gossip has room for the drains of only five services of a node. */
const mostCommandsOnNode = 4;
/** How long a run waits for a rollout that waits for a person, ms. Nobody expects a stop or a reboot much later. */
const personWaitMs = 3_600_000;
/** How long an undo waits for a service's command, and for a host's update, ms. Either may hang on the bad release. */
const undoWaitMs = { command: 60_000, host: 300_000 };

/** A run, or one that is about to start. */
type Contender = Pick<Run, 'id' | 'kind' | 'params' | 'startedAt' | 'nodes'>;

/** The work in the cluster at one moment. */
export interface Work {
  /** Wall clock, ms since the epoch. */
  readonly at: number;
  /** The runs that haven't ended, oldest first. */
  readonly runs: readonly Run[];
  /** The rollouts that have left the queue, and haven't ended. */
  readonly rollouts: readonly RolloutState[];
  /** The rollouts that have succeeded, and whose traffic is still being watched. */
  readonly watched: readonly RolloutState[];
  /** What a run interrupts on a node: its one service, or all of the host's. */
  claimOf(run: Contender, node: string): Claim;
  /** Whether a service is stopped or unhealthy on a node. */
  isDown(service: string, node: string): boolean;
}

/** Why two claims can't be changed at the same time, as a clause; undefined if they can. */
function overlapOf(one: Claim, other: Claim): string | undefined {
  const shared = sharedServices(one, other);
  if (shared.length > 0) return `both affect ${listed(shared, 3)}`;
  return isRelated(one, other) ? 'one affects a service that the other needs' : undefined;
}

const nameOf = ({ id, title }: Run): string => `maintenance run ${id} (${title})`;

/** Why a rollout can't change nodes while a run changes this one; undefined if it can. */
function conflictOf(state: RolloutState, run: Contender, node: string, work: Work): string | undefined {
  const overlap = overlapOf(state, work.claimOf(run, node));
  if (overlap !== undefined || run.kind === 'service') return overlap;
  // The rollout may add a service to the host. That only shows once it has planned its nodes, a moment after its start.
  const changesHost =
    state.nodes.length === 0 || state.nodes.some((one) => one.node === node && one.batch > 0);
  return changesHost ? `both may change ${node}` : undefined;
}

/** Why a rollout has to wait before it changes nodes, as a sentence; empty: it doesn't. */
export function rolloutWaits(state: RolloutState, work: Work): string {
  const { isUndo, isUrgent } = state.policy;
  // Clients are getting bad answers, and agents let an automatic rollback restart even the last instance.
  if (isUndo) return '';
  for (const run of work.runs) {
    if (run.kind === 'upgrade') {
      // A failed upgrade takes its agents back to a release that may not understand a newer manifest.
      if (!isUrgent) return `Queued behind ${nameOf(run)}`;
      continue;
    }
    // An undo only waits because the agents would refuse to restart the other instance meanwhile.
    const isPatient = work.at - state.startedAt < undoWaitMs[run.drains ? 'host' : 'command'];
    const isAwaited = (node: RunNode) =>
      isUrgent ? isPatient && node.status === 'working' : isChanging(node);
    for (const { node } of run.nodes.filter(isAwaited)) {
      const why = conflictOf(state, run, node, work);
      if (why !== undefined) return `Queued until ${nameOf(run)} is done with ${node}, because ${why}`;
    }
  }
  return '';
}

/** Whether a rollout changes no node until somebody resumes or promotes it. */
function waitsForPerson({ status, nodes }: RolloutState): boolean {
  return (status === 'paused' || status === 'awaiting-promotion') && !nodes.some(isInProgress);
}

/** An upgrade restarts no service, so it only needs the rollouts to stand still. Some of them are waiting for it. */
export function blocksUpgrade(state: RolloutState): boolean {
  const isWaiting = waitsForPerson(state) || isAwaitingTurn(state) || nodesAwaitingUpgrade(state).length > 0;
  return !isWaiting || state.nodes.some(isInProgress);
}

/** What a run has to wait for before it begins with a node; undefined: nothing. */
export function nodeWaits(run: Contender, node: string, work: Work): Wait | undefined {
  const wait = waitForRollout(run, node, work) ?? waitForRun(run, node, work);
  // Whether an automatic restart is safe was decided for the moment of its start.
  return wait && run.params['automatic'] ? { ...wait, givesUp: true } : wait;
}

function isInstanceDown({ params: { service, automatic } }: Contender, node: string, work: Work): boolean {
  return service !== undefined && !automatic && work.isDown(service, node);
}

/** Whether a command goes ahead of a rollout that changes no node now. It does if it interrupts nothing that serves. */
function mayPass(run: Contender, node: string, state: RolloutState, work: Work): boolean {
  const isHarmless = run.params['command'] === 'start' || isInstanceDown(run, node, work);
  return isHarmless && !state.nodes.some(isInProgress);
}

/** Whether all remaining nodes of a run wait for rollouts. */
function isBehindRollout(run: Run, work: Work): boolean {
  const open = run.nodes.filter(isOpen);
  return open.length > 0 && open.every(({ node }) => waitForRollout(run, node, work) !== undefined);
}

function waitForRollout(run: Contender, node: string, work: Work): Wait | undefined {
  // The watch would blame its release for a bad update. A person may know better, but an automatic restart can wait.
  for (const state of [...work.rollouts, ...(run.params['automatic'] ? work.watched : [])]) {
    if (mayPass(run, node, state, work)) continue;
    const what = `the rollout of revision ${state.revision}`;
    if (run.kind === 'upgrade') {
      if (blocksUpgrade(state)) return { what, why: 'it is changing nodes' };
    } else if (!waitsForPerson(state)) {
      const why = conflictOf(state, run, node, work);
      if (why !== undefined) return { what, why };
    } else {
      // This can last for days, so it only holds up its own services: it would be blamed for their interruption.
      const shared = sharedServices(state, work.claimOf(run, node));
      if (shared.length === 0) continue;
      const since = Math.max(run.startedAt, state.pausedAt ?? state.canaryAt ?? state.startedAt);
      const why = `it changes ${listed(shared, 3)}, and ${state.status === 'paused' ? 'is paused' : 'awaits its promotion'}`;
      return { what, why, givesUp: work.at - since > personWaitMs };
    }
  }
  return undefined;
}

function waitForRun(run: Contender, node: string, work: Work): Wait | undefined {
  // It only starts when no other run is in progress, and all later ones wait for it.
  if (run.kind === 'upgrade') return undefined;
  const others = work.runs.filter(({ id }) => id !== run.id);
  for (const other of others) {
    if (other.kind === 'upgrade') return { what: nameOf(other), why: 'it restarts the agents' };
    // Commands keep their order, so that a start follows its stop. They are short, so hosts wait for all of them.
    const isEarlier = other.kind === 'service' && (run.kind !== 'service' || other.id < run.id);
    // The earlier command may wait for a rollout that waits for this instance.
    const goesFirst = isEarlier && !(isInstanceDown(run, node, work) && isBehindRollout(other, work));
    // A command claims the same on each of its nodes.
    for (const one of goesFirst ? other.nodes.slice(0, 1) : other.nodes.filter(isChanging)) {
      const why = overlapOf(work.claimOf(run, node), work.claimOf(other, one.node));
      if (why !== undefined) return { what: nameOf(other), why };
    }
  }
  return run.kind === 'service' ? waitForRoom(run, others) : undefined;
}

/** Looks at the run's next node for all of its nodes, so that none is passed over, and the primary stays the last. */
function waitForRoom({ nodes }: Contender, others: readonly Run[]): Wait | undefined {
  const next = nodes.find(isOpen)?.node;
  const there = others.filter((other) => other.nodes.some((one) => one.node === next && isChanging(one)));
  if (there[0] === undefined || there.length < mostCommandsOnNode) return undefined;
  return { what: nameOf(there[0]), why: `${next} is busy with ${there.length} other services` };
}
