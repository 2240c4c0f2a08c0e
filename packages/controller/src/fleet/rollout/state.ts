import {
  type CodedText,
  coded,
  type EvidenceView,
  type FailureView,
  type OutdatedSide,
  type RetryView,
  type RolloutNodeStatus,
  type RolloutRequestView,
  type RolloutStatus,
  type WatchView,
} from '@shoal/common';
import { settingsUnit } from '../../records/manifests/cluster-settings.js';
import { isRunning, type LastEvent, type ObservedNode } from '../nodes/observed-node.js';
import type { TargetChange } from '../nodes/targets.js';
import type { Policy } from './policy.js';

/** One node's part in a rollout. */
export interface RolloutNode {
  readonly node: string;
  readonly status: RolloutNodeStatus;
  /** From 1; 0: the node doesn't need the change. */
  readonly batch: number;
  /** The newest revision that its services return to on failure; 0: none. See `rollbackRevision`. */
  readonly previous: number;
  /** Number of its last attempt, as in `ObservedNode.attempt`; 0: none yet. */
  readonly attempt: number;
  /** When it was offered the revision; null: not yet, or it already ran the same content. */
  readonly startedAt: number | null;
  /** When its current attempt fails, ms since the epoch; null: none is in progress. */
  readonly deadlineAt: number | null;
  readonly endedAt: number | null;
  readonly failure: FailureView | null;
  /**
   * What it is retrying, and until when that doesn't count against it (ms since the epoch); absent: nothing.
   */
  readonly retry?: RetryView & { readonly until: number };
  /** See `RolloutNodeView.needsUpgrade`. */
  readonly needsUpgrade?: OutdatedSide;
  /** The deadline that `withExtraTime` last set. */
  readonly extendedTo?: number;
  /** See `RolloutNodeView.evidence`. */
  readonly evidence?: readonly EvidenceView[];
}

/** Both clocks of the host at the same time. */
export interface ClockReading {
  /** Wall clock, ms since the epoch. */
  readonly at: number;
  /** Milliseconds since this boot, unaffected by changes of the wall clock. */
  readonly elapsed: number;
  /** Id of the boot: `elapsed` is only comparable within one. */
  readonly boot: string;
}

/** A rollout, identified by the revision that it applies. */
export interface RolloutState {
  readonly revision: number;
  /** A revision that has its services as they were when it started; 0: none. */
  readonly from: number;
  /** The revision whose spec its author has changed. It skips those that had failed. Absent: unknown. */
  readonly editOf?: number;
  /** The services that it changes. */
  readonly services: readonly string[];
  /** The other services that those need. Absent: none. */
  readonly needs?: readonly string[];
  /** It also changes the cluster's own settings: see `settingsUnit`. */
  readonly settings?: true;
  /** Present until it starts. `behind`: the revisions that it waits for. */
  readonly queued?: { readonly behind: readonly number[] };
  /** With `queued`: the overlapping rollouts whose changes were in the spec when it was committed. */
  readonly buildsOn?: readonly number[];
  /** Why it starts no nodes now: it waits for maintenance, or was promoted, resumed or retried. See `withTurn`. */
  readonly awaitsTurn?: string;
  readonly status: RolloutStatus;
  readonly policy: Policy;
  /** Number of batches; 0: not planned yet. */
  readonly batches: number;
  /** How many nodes can change at once. */
  readonly bound: number;
  /** Number of nodes in a full batch. */
  readonly size: number;
  readonly startedAt: number;
  readonly endedAt: number | null;
  /** When the whole rollout fails, ms since the epoch; null: never. It doesn't apply while paused. */
  readonly deadlineAt: number | null;
  /** Since when it has been paused, or waiting for its turn. */
  readonly pausedAt: number | null;
  /** Since when the canary has been complete and healthy; null: it isn't. */
  readonly canaryAt: number | null;
  /** Whether the batches after the canary can start. */
  readonly promoted: boolean;
  /** Why it failed, as text; empty: it didn't. */
  readonly cause: string;
  /** Its final status after it is undone. */
  readonly ending: 'failed' | 'aborted';
  /** See `RolloutView.undone`. */
  readonly undone: boolean;
  /** Why it is waiting although nodes are left, as text; empty: it isn't. */
  readonly waits: string;
  readonly request: RolloutRequestView | null;
  readonly nodes: readonly RolloutNode[];
  /** The clocks when its times were last adjusted; null: not yet. */
  readonly clock: ClockReading | null;
  /** The watch after it has succeeded; absent: none. */
  readonly watch?: WatchView;
  /** Services whose task has run, or may have, so that the rollout can't be undone. Absent: none. */
  readonly migrated?: readonly string[];
}

/** What clients get from a node that runs the revision. `watch`: that isn't known yet. */
export type NodeVerdict =
  'watch' | { readonly evidence: readonly EvidenceView[] } | { readonly failure: FailureView };

/** What clients get from the changed nodes. */
export interface Verdicts {
  /** A node in progress that has none succeeds as soon as it runs the revision. */
  readonly nodes: ReadonlyMap<string, NodeVerdict>;
  /** A changed service that looks bad, or whose `caller` does, although its change isn't proved to be the cause. Absent: none. */
  readonly doubt?: { readonly node: string; readonly service: string; readonly caller?: string };
}

/** All nodes of the cluster at one time (ms since the epoch). */
export interface Observation {
  readonly at: number;
  readonly nodes: ReadonlyMap<string, ObservedNode>;
  /** Default: none. */
  readonly verdicts?: Verdicts | undefined;
}

/** The next state and the changed targets. */
export interface Advance {
  readonly state: RolloutState;
  /** Must be stored in the same transaction as `state` before acting on them. */
  readonly targets: readonly TargetChange[];
}

/** A new rollout. `Rollouts.commit` assigns the services, and `advance` the nodes. */
export function beginRollout(options: {
  readonly revision: number;
  readonly from: number;
  readonly at: number;
  readonly policy: Policy;
}): RolloutState {
  const { revision, from, at, policy } = options;
  return {
    revision,
    from,
    services: [],
    status: 'running',
    policy,
    batches: 0,
    bound: 0,
    size: 0,
    startedAt: at,
    endedAt: null,
    deadlineAt: policy.deadlineMs === null ? null : at + policy.deadlineMs,
    pausedAt: null,
    canaryAt: null,
    promoted: false,
    cause: '',
    ending: 'failed',
    undone: false,
    waits: '',
    request: null,
    nodes: [],
    clock: null,
  };
}

/** What it owns: its services, and perhaps `settingsUnit`. */
export function unitsOf({
  services,
  settings,
}: Pick<RolloutState, 'services' | 'settings'>): readonly string[] {
  return settings ? [...services, settingsUnit] : services;
}

/** The reverse of `unitsOf`. */
export function owning(units: readonly string[]): Pick<RolloutState, 'services' | 'settings'> {
  const services = [...new Set(units)].filter((name) => name !== settingsUnit).sort();
  return { services, ...(units.includes(settingsUnit) && { settings: true }) };
}

/** Returns the same state if it has these services already. */
export function withMigrated(state: RolloutState, migrated: readonly string[]): RolloutState {
  return migrated.join() === (state.migrated ?? []).join() ? state : { ...state, migrated };
}

/** Ends a pause, whose time doesn't count toward the deadline. */
export function afterPause(state: RolloutState, at: number): RolloutState {
  const { pausedAt, deadlineAt } = state;
  const pausedMs = pausedAt === null ? 0 : Math.max(0, at - pausedAt);
  return { ...state, pausedAt: null, deadlineAt: deadlineAt === null ? null : deadlineAt + pausedMs };
}

/** Begins or ends the wait of a started rollout for its turn. `waits`: why; empty: it may continue. */
export function withTurn(state: RolloutState, waits: string, at: number): RolloutState {
  const { awaitsTurn = '', ...rest } = state;
  if (waits === awaitsTurn) return state;
  if (waits === '') return afterPause({ ...rest, waits }, at);
  return { ...state, awaitsTurn: waits, waits, pausedAt: awaitsTurn === '' ? at : state.pausedAt };
}

export function isAwaitingTurn({ status, awaitsTurn }: RolloutState): boolean {
  return status === 'running' && awaitsTurn !== undefined;
}

export function hasFailed({ status }: Pick<RolloutState, 'status'>): boolean {
  return status === 'failed' || status === 'aborted';
}

/** Whether the node is being changed or undone. */
export function isInProgress({ status, deadlineAt }: RolloutNode): boolean {
  return status === 'offered' || (status === 'undoing' && deadlineAt !== null);
}

/** Whether the node's turn hasn't come yet. */
export function isWaiting({ status }: RolloutNode): boolean {
  return status === 'pending' || status === 'offline';
}

/** The nodes that the rollout can't change or restore before an upgrade. */
export function nodesAwaitingUpgrade({ nodes }: Pick<RolloutState, 'nodes'>): RolloutNode[] {
  return nodes.filter((node) => node.needsUpgrade && (isWaiting(node) || node.status === 'undoing'));
}

/** The nodes after the rollout ends: those still waiting are left untouched. */
export function withoutTurn(nodes: readonly RolloutNode[]): RolloutNode[] {
  return nodes.map((node) => (isWaiting(node) ? untouched(node) : node));
}

/** A node whose turn will never come. */
export function untouched({ needsUpgrade: _, ...node }: RolloutNode): RolloutNode {
  return { ...node, status: 'untouched' };
}

/** Whether the node's last attempt failed and couldn't be undone completely. */
export function isHalfUndone({ failed }: Pick<ObservedNode, 'failed'>): boolean {
  return failed !== null && !failed.failure.undone;
}

/** Whether the node runs exactly `hash` and isn't changing. */
export function runs(seen: ObservedNode, hash: string): boolean {
  return seen.presence === 'connected' && seen.settled && seen.running === hash && !isHalfUndone(seen);
}

/** The failure that the node reported for its current attempt; null: none. */
export function failureAt(
  { attempt }: RolloutNode,
  { failed }: ObservedNode,
  hash: string,
  revision: number,
): FailureView | null {
  if (failed === null || failed.hash !== hash) return null;
  // The attempt number distinguishes this failure from an earlier one with the same content. Without
  // one, the revision decides.
  const isThis = failed.attempt > 0 ? failed.attempt >= attempt : failed.revision >= revision;
  return isThis ? failed.failure : null;
}

/** The failure of a node that didn't finish in time, with what it was waiting for. */
export function deadlineFailure(
  { presence, lastEvent, extraTimeMs }: ObservedNode,
  nodeDeadlineMs: number,
  { retry }: Pick<RolloutNode, 'retry'>,
): FailureView {
  const limit = `${Math.round(nodeDeadlineMs / 1000)} s`;
  const failure = (service: string, text: CodedText) => ({
    service,
    step: 'deadline',
    ...text,
    output: '',
    undone: false,
  });
  if (presence !== 'connected') return failure('', coded('deadline-offline', { limit }));
  if (retry !== undefined)
    return failure(
      retry.service,
      coded('deadline-retrying', { attempts: retry.attempt - 1, detail: retry.message }),
    );
  const detail = whereItWas(lastEvent);
  const late = extraTimeMs
    ? coded('deadline-extended-passed', { limit, extra: `${Math.round(extraTimeMs / 1000)} s`, detail })
    : coded('deadline-passed', { limit, detail });
  return failure(lastEvent?.service ?? '', late);
}

function whereItWas(event: LastEvent | undefined): string {
  if (event === undefined) return "It reported no step; see its agent's log";
  const { service, step, text } = event;
  const place = service === '' ? step : `${service}/${step}`;
  if (!isRunning(event)) return `Its last step was ${place}`;
  // A step that changes a file starts with the diff.
  const [line = ''] = text.startsWith('--- ') ? [] : text.split('\n', 1);
  return `It was waiting for ${place}${line === '' ? '' : `: ${line.slice(0, 500)}`}`;
}
