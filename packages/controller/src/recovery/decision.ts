import {
  contentHash,
  isRolloutEnded,
  parseSpecAsync,
  type RecoveryResult,
  renamedSince,
  renameNodes,
} from '@shoal/common';
import { keys } from '../base/store/keys.js';
import type { DrainRequest } from '../fleet/nodes/drain-requests.js';
import { isSettled, type MeasuredState } from '../fleet/nodes/report.js';
import { revisionsIn } from '../fleet/nodes/service-targets.js';
import type { Target } from '../fleet/nodes/targets.js';
import { policyOf } from '../fleet/rollout/policy.js';
import { beginRollout, owning } from '../fleet/rollout/state.js';
import type { Header } from '../fleet/rollout/stored.js';
import { changedIn } from '../fleet/rollout/stored-services.js';
import type { NodeRecord } from '../records/cluster/node-record.js';
import type { RevisionRecord } from '../records/manifests/revisions.js';
import { type CheckpointMark, includes, type StateCopy } from './checkpoint.js';
import { type Merged, merge } from './merge.js';
import { Snapshot } from './snapshot.js';

/** Most revision numbers that are skipped because a node claims to have seen them. */
const mostSkipped = 10_000;

/** A node that is ahead, key `recovery/ahead/<node>`. */
export interface NodeAhead {
  readonly node: string;
  /** The revision that it reported. */
  readonly revision: number;
  /** Absent: its report is the only evidence. */
  readonly mark?: CheckpointMark;
}

/** What an operator can choose. */
export type Choice = 'adopt' | 'apply' | 'apply-paused';

/** Everything that a decision is based on. */
export interface RecoverySnapshot {
  readonly local: Snapshot;
  readonly copy: StateCopy | undefined;
  readonly ahead: readonly NodeAhead[];
  /** Reports of the connected nodes. */
  readonly reports: ReadonlyMap<string, MeasuredState>;
}

/** Who decides, and when (ms since the epoch). */
interface Decider {
  readonly by: string;
  readonly at: number;
}

/** Whether the copy includes everything that the nodes have seen. */
export function isComplete({ copy, ahead }: RecoverySnapshot): boolean {
  if (copy === undefined) return false;
  return ahead.every(
    ({ mark, revision }) =>
      revision <= copy.mark.revision && (mark === undefined || includes(copy.history, mark)),
  );
}

/**
 * The controller's data after a choice. Both choices take over the copy, so that a failed rollout of the
 * restored spec can be undone, and removed nodes and replaced keys never return.
 */
export async function decide(
  choice: Choice,
  situation: RecoverySnapshot,
  decider: Decider,
): Promise<{ readonly next: Snapshot; readonly result: RecoveryResult }> {
  const { local, copy } = situation;
  const merged = copy === undefined ? withReportedDrains(situation) : merge(local, copy);
  const next = merged.snapshot;
  const isExact = continuesExactly(situation, merged);
  setTargets(merged, situation, isExact);
  const { latest, active } = next.head;
  const record = choice === 'adopt' ? next.wanted : local.wanted;
  for (const rollout of next.under<Header>(keys.rollouts)) {
    if (isRolloutEnded(rollout.status)) continue;
    next.set(keys.rollout(rollout.revision), {
      ...rollout,
      status: 'superseded',
      endedAt: decider.at,
      waits: '',
    });
  }
  next.set(keys.head, { ...(isExact && copy?.snapshot.head), latest, active });
  if (record === undefined || (choice === 'adopt' && isExact))
    return { next, result: { revision: latest, rollout: 'none' } };
  const revision = unusedNumber(next.head.latest, situation.ahead);
  const rollout = choice === 'apply' ? 'running' : 'paused';
  const reason = `${choice === 'adopt' ? 'continues' : 'restores'} revision ${record.number} after a restore of the controller`;
  const spec = await renameNodes(
    record.spec,
    renamedSince(next.under<NodeRecord>(keys.nodes), record.number),
  );
  const specHash = contentHash(spec);
  const again = {
    ...record,
    spec,
    specHash,
    number: revision,
    author: decider.by,
    createdAt: decider.at,
    reason,
  };
  await commit(next, again, rollout, isExact ? next.head.active : 0);
  return { next, result: { revision, rollout } };
}

/** Whether the copy's targets are right for every node: no rollout was in progress, and none has run here. */
function continuesExactly(situation: RecoverySnapshot, { numbers, snapshot }: Merged): boolean {
  const { copy, local } = situation;
  if (copy === undefined || !isComplete(situation)) return false;
  if (![copy.snapshot, ...copy.snapshot.open].every(({ status }) => isRolloutEnded(status))) return false;
  const newestHere = local.value<RevisionRecord>(keys.revision(local.head.latest));
  if (snapshot.head.latest !== copy.mark.revision || (newestHere?.createdAt ?? 0) > copy.mark.at)
    return false;
  return [...numbers].every(([there, here]) => there === here);
}

/** Without a copy, nodes stay drained as they are. */
function withReportedDrains({ local, reports }: RecoverySnapshot): Merged {
  const snapshot = new Snapshot(local);
  for (const [node, report] of reports) {
    const asked = local.value<DrainRequest>(keys.drain(node))?.services ?? [];
    // A stopped service drains itself, until it is started.
    const stopped = report.services.flatMap(({ service, process, stopped }) =>
      stopped || process === 'stopped' ? service : [],
    );
    // So does a refused version.
    for (const { failed } of [report, ...(report.changes ?? [])])
      if (failed?.failure.undone === false) stopped.push(failed.failure.service);
    const services = report.draining.filter((name) => asked.includes(name) || !stopped.includes(name));
    const agrees = asked.includes('*') ? services.length > 0 : asked.join() === services.join();
    if (isSettled(report) && !agrees) snapshot.set(keys.drain(node), { node, services });
  }
  return { snapshot, numbers: new Map(), changes: [] };
}

/** If it isn't certain what nodes should run, they have no target until a rollout reaches them. */
function setTargets(
  { snapshot: next, numbers }: Merged,
  situation: RecoverySnapshot,
  isExact: boolean,
): void {
  const { local, copy, reports } = situation;
  const ahead = new Set(situation.ahead.map(({ node }) => node));
  const trusted = isComplete(situation) ? numbers : new Map<number, number>();
  for (const { name: node } of next.under<NodeRecord>(keys.nodes)) {
    const here = next.value<Target>(keys.target(node));
    const there = copy?.snapshot.value<Target>(keys.target(node));
    const report = reports.get(node);
    const attempt = Math.max(
      here?.attempt ?? 0,
      there?.attempt ?? 0,
      report?.attempt ?? 0,
      report?.failed?.attempt ?? 0,
    );
    const good =
      report !== undefined && !ahead.has(node)
        ? goodOf(here, local)
        : trusted.get(goodOf(there, copy?.snapshot));
    if (!isExact)
      next.set(keys.target(node), {
        node,
        services: {},
        attempt,
        restAttempt: attempt,
        suspended: { good: good ?? 0 },
      });
    else if (there !== undefined) next.set(keys.target(node), { ...there, attempt });
  }
}

/** The revision that the node returns to in a rollback. */
function goodOf(target: Target | undefined, side: Snapshot | undefined): number {
  return target === undefined ? 0 : (target.suspended?.good ?? side?.head.active ?? 0);
}

function unusedNumber(latest: number, ahead: readonly NodeAhead[]): number {
  const seen = ahead.flatMap(({ revision, mark }) => [revision, mark?.revision ?? 0]);
  return Math.max(latest, ...seen.filter((number) => number <= latest + mostSkipped)) + 1;
}

async function commit(
  next: Snapshot,
  record: RevisionRecord,
  status: 'paused' | 'running',
  from: number,
): Promise<void> {
  const { number: revision, createdAt: at } = record;
  const policy = policyOf((await parseSpecAsync(record.spec, record.file)).rollout);
  const { nodes: _, ...begun } = beginRollout({ revision, from, at, policy });
  const { open: _open, ...head } = next.head;
  next.set(keys.revision(revision), { ...record, basedOn: head.latest });
  // It owns every service that some node may have in another version.
  const targets = next.under<Target>(keys.targets);
  const others = new Set([
    from,
    head.active,
    ...Object.values(head.services ?? {}),
    ...targets.flatMap(revisionsIn),
  ]);
  const units = await changedIn(await next.toStore(), [...others], revision);
  next.set(keys.rollout(revision), {
    ...begun,
    ...owning(units),
    status,
    pausedAt: status === 'paused' ? at : null,
  });
  next.set(keys.head, { ...head, latest: revision });
}
