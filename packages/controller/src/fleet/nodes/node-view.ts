import {
  type DriftView,
  formatDuration,
  type HashView,
  type MemberState,
  type NetworkState__Output,
  type NodeView,
  upgradeNeeded,
} from '@shoal/common';
import { certificateExpiry, isReadmitted, type NodeRecord } from '../../records/cluster/node-record.js';
import type { Mutable } from './mutable.js';
import { isHealthy, isSettled, type MeasuredState } from './report.js';

/** What a node's agent reported about itself when it last connected. */
export interface NodeFacts {
  readonly agentVersion: string;
  /** Gossip address, host:port. */
  readonly address: string;
  readonly facts: Readonly<Record<string, string>>;
  /** Absent: it has reported none. */
  readonly network?: NetworkState__Output;
}

export interface KnownNode {
  readonly record: NodeRecord;
  readonly facts: NodeFacts | null;
  readonly chosenAddress?: string | undefined;
  readonly measured: MeasuredState | null;
  /** Services that operators want drained. */
  readonly drainAsked: readonly string[];
  /** See `NodeView`. */
  readonly failing?: readonly string[] | undefined;
  readonly connected: boolean;
  readonly lastSeenAt: number | null;
  readonly member: MemberState | null;
  readonly desired: HashView | null;
  /** Wall clock, ms since the epoch. */
  readonly now: number;
}

/** The node's status in one word. The most important condition is checked first. */
function statusOf({ measured, connected, member, desired }: KnownNode): NodeView['status'] {
  if (!connected) {
    if (measured === null) return 'new';
    return member === 'dead' || member === 'left' ? 'down' : 'unreachable';
  }
  if (measured === null) return 'new';
  if (!isSettled(measured)) return 'converging';
  if (!keepsRunning(measured, desired)) return 'failed';
  if (!isHealthy(measured)) return 'unhealthy';
  // Load balancers don't use it, even if it is healthy.
  if (member === 'dead') return 'unreachable';
  if (desired !== null && desired.hash !== measured.runningHash) return 'behind';
  return measured.drifts.length > 0 ? 'drifted' : 'ok';
}

/** An offline node can't report that its lease has ended. */
function leaseOf({ measured, connected, now }: KnownNode): NodeView['lease'] {
  const lease = measured?.lease ?? null;
  if (connected || lease?.expiresAt == null || lease.state === 'degraded') return lease;
  return lease.expiresAt <= now ? { ...lease, state: 'expired' } : lease;
}

/** The node as operations return it. */
export function nodeView(node: KnownNode): NodeView {
  const { record, facts, measured, connected, lastSeenAt, member, desired } = node;
  const runs = measured !== null && measured.runningHash !== '';
  const view: Mutable<NodeView> = {
    name: record.name,
    site: record.site,
    address: facts?.address ?? '',
    agentVersion: facts?.agentVersion ?? record.agentVersion,
    facts: facts?.facts ?? {},
    enrolledAt: record.enrolledAt,
    certificateExpiresAt: certificateExpiry(record),
    connected,
    lastSeenAt,
    member,
    desired,
    failed: measured === null ? null : presentFailure(measured, desired),
    running: runs ? { hash: measured.runningHash, revision: runningRevision(measured, desired) } : null,
    state: measured?.state ?? 'unknown',
    services: measured?.services ?? [],
    gossipKeys: measured?.gossipKeys ?? null,
    draining: measured?.draining ?? [],
    drainAsked: node.drainAsked,
    drifts: measured?.drifts ?? [],
    lease: leaseOf(node),
    status: statusOf(node),
  };
  const needsUpgrade = view.agentVersion && upgradeNeeded(view.agentVersion);
  if (needsUpgrade) view.needsUpgrade = needsUpgrade;
  if (node.failing) view.failing = node.failing;
  if (record.labels) view.labels = record.labels;
  if (record.ephemeral) view.forgetAfter = formatDuration(record.ephemeral.forgetAfterMs);
  if (node.chosenAddress) view.chosenAddress = node.chosenAddress;
  if (record.pendingSite) view.pendingSite = record.pendingSite;
  if (isReadmitted(record, view.certificateExpiresAt)) view.isReadmitted = true;
  if (record.formerNames) view.formerNames = record.formerNames.map(({ name }) => name);
  if (measured?.updates !== undefined) view.updates = measured.updates.found;
  if (measured?.retry !== undefined) view.retry = measured.retry;
  if (measured?.certificates !== undefined) view.certificates = measured.certificates;
  return view;
}

/**
 * The last failure, unless a success followed, which includes finding that the node already ran the content.
 */
function presentFailure(measured: MeasuredState, desired: HashView | null): MeasuredState['failed'] {
  const { failed } = measured;
  return failed !== null && failed.revision >= runningRevision(measured, desired) ? failed : null;
}

/** A change that was rejected before it started doesn't affect a node that runs something. */
function keepsRunning(measured: MeasuredState, desired: HashView | null): boolean {
  const present = presentFailure(measured, desired);
  return present === null || (present.failure.untouched === true && measured.runningHash !== '');
}

/**
 * A node that runs the content of a revision counts as running that revision, even if it got the content with
 * an earlier one.
 */
function runningRevision(measured: MeasuredState, desired: HashView | null): number {
  return desired !== null && desired.hash === measured.runningHash
    ? desired.revision
    : measured.runningRevision;
}

/** Whether it is an ephemeral node whose host is gone, which is no fault. */
export function hasDeparted({ forgetAfter, status, member }: NodeView): boolean {
  return forgetAfter !== undefined && (status === 'down' || member === 'dead');
}

/** The drift of all these nodes, in their order. */
export function driftsOf(nodes: readonly NodeView[]): (DriftView & { readonly node: string })[] {
  return nodes.flatMap(({ name: node, drifts }) => drifts.map((drift) => ({ node, ...drift })));
}
