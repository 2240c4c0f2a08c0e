import type { DriftView, ServiceStatusView } from '@shoal/common';
import type { EventDraft } from './event-draft.js';
import {
  drainEvents,
  driftEvents,
  driftedSteps,
  failureKey,
  joinedEvent,
  type NodeFailure,
  rejectionEvents,
  removedEvent,
} from './node-events.js';
import { nextReachability, type Reachability, reachabilityEvents } from './reachability-events.js';
import { type KnownService, nextService, serviceEvents } from './service-events.js';

/** What the timeline has reported about a node, key `timeline-nodes/<name>`. */
export interface KnownNode {
  readonly node: string;
  readonly enrolledAt: number;
  readonly reach: Reachability;
  /** Since when, ms since the epoch. */
  readonly reachSince: number;
  readonly services: Readonly<Record<string, KnownService>>;
  /** See `driftedSteps`. */
  readonly drifts: readonly string[];
  /** Services that operators drained. */
  readonly drained: readonly string[];
  /** See `failureKey`. */
  readonly failure: string;
}

/** A node as it is now. */
export interface SeenNode {
  readonly node: string;
  readonly enrolledAt: number;
  /** Undefined: it isn't certain yet. */
  readonly reach: Reachability | undefined;
  readonly services: readonly ServiceStatusView[];
  readonly drifts: readonly DriftView[];
  readonly drained: readonly string[];
  readonly failed: NodeFailure | null;
}

export interface NodeContext {
  /** Wall clock, ms since the epoch. */
  readonly now: number;
  /** Who last requested a change of the node; null: unknown. */
  readonly by: string | null;
  /** ` while the controller was off`, if it happened then; otherwise empty. */
  readonly unseen: string;
  /**
   * Whether an event about this topic (presence, a service, ...) can be reported now. If not, the change
   * stays unreported, so that a node that flaps isn't reported each time.
   */
  readonly mayReport: (topic: string) => boolean;
}

export interface NodeComparison {
  /** Undefined: the node was removed. */
  readonly known: KnownNode | undefined;
  readonly drafts: readonly EventDraft[];
  /** Changes are left that can't be reported yet. */
  readonly isPending: boolean;
}

const unknownNode: Omit<KnownNode, 'node' | 'enrolledAt' | 'reachSince'> = {
  reach: 'new',
  services: {},
  drifts: [],
  drained: [],
  failure: '',
};

/** What happened to a node since it was last reported. Undefined: it isn't part of the cluster. */
export function compareNode(
  before: KnownNode | undefined,
  seen: SeenNode | undefined,
  context: NodeContext,
): NodeComparison {
  const drafts: EventDraft[] = [];
  const isRemoved = before !== undefined && seen?.enrolledAt !== before.enrolledAt;
  if (isRemoved) drafts.push(removedEvent(before.node, context.by));
  if (seen === undefined) return { known: undefined, drafts, isPending: false };
  const { node, enrolledAt } = seen;
  const isNew = isRemoved || before === undefined;
  if (isNew) drafts.push(joinedEvent(node));
  const known = isNew ? { ...unknownNode, node, enrolledAt, reachSince: context.now } : before;
  const changes = compareKnown(known, seen, context);
  return { ...changes, drafts: [...drafts, ...changes.drafts] };
}

/** Compares each topic on its own, so that a flapping service doesn't delay other events. */
function compareKnown(before: KnownNode, seen: SeenNode, context: NodeContext): NodeComparison {
  const { node, services, drifts, drained, failed } = seen;
  const { now, by, unseen, mayReport } = context;
  const drafts: EventDraft[] = [];
  let isPending = false;
  const settle = <T>(topic: string, was: T, is: T, found: readonly EventDraft[]): T => {
    if (found.length > 0 && !mayReport(topic)) {
      isPending = true;
      return was;
    }
    drafts.push(...found);
    return is;
  };
  const next = nextReachability(before.reach, seen.reach);
  const lastedMs = now - before.reachSince;
  const reach = settle(
    'reach',
    before.reach,
    next,
    reachabilityEvents(node, before.reach, next, { lastedMs, unseen }),
  );
  const known: KnownNode = {
    node,
    enrolledAt: before.enrolledAt,
    reach,
    reachSince: reach === before.reach ? before.reachSince : now,
    services: Object.fromEntries(
      services.flatMap((status) => {
        const { service } = status;
        const was = Object.hasOwn(before.services, service) ? before.services[service] : undefined;
        const found = serviceEvents(node, was, status, unseen);
        const is = settle(`service ${service}`, was, nextService(was, status), found);
        return is === undefined ? [] : [[service, is]];
      }),
    ),
    drifts: settle('drift', before.drifts, driftedSteps(drifts), driftEvents(node, before.drifts, drifts)),
    drained: settle('drain', before.drained, drained, drainEvents(node, before.drained, drained, by)),
    failure: settle(
      'failure',
      before.failure,
      failureKey(failed),
      rejectionEvents(node, before.failure, failed),
    ),
  };
  return { known, drafts, isPending };
}
