import type { MemberView, NamedNode } from '@shoal/common';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import type { Store, Write } from '../../base/store/store.js';
import type { NodeSubject } from '../../fleet/nodes/changed-subjects.js';
import type { Presence } from '../../fleet/nodes/observed-node.js';
import type { MeasuredState } from '../../fleet/nodes/report.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { compareNode, type KnownNode, type SeenNode } from './compare-node.js';
import type { EventDraft, Finding } from './event-draft.js';
import { reachabilityOf } from './reachability-events.js';

/** The cluster's nodes as the timeline sees them. */
export interface WatchedNodes {
  readonly nodes: {
    places(): readonly NamedNode[];
    record(name: string): Pick<NodeRecord, 'enrolledAt' | 'formerNames'> | undefined;
    presence(name: string): Presence | undefined;
    measured(name: string): MeasuredState | null;
    onChange(listener: (node: string) => void, subjects: readonly NodeSubject[]): void;
  };
  readonly drains: { get(node: string): readonly string[] };
  readonly membership: { member(name: string): MemberView | undefined };
}

/** How often a topic of a node can be reported within 10 minutes. */
const mostPerTopic = 5;
const windowMs = 600_000;
/** More changes than this at once are the start of an outage, or its end. The next look waits for the rest. */
const manyChanges = 3;
const restMs = 10_000;
/** With more events than this within 10 minutes, looks are rarer, so that more events are merged. */
const busyEvents = 60;
const busyRestMs = 60_000;
/** How often to compare nodes whose state isn't certain yet, ms. */
const uncertainMs = 5000;

/** How many nodes are compared at once: about 50 ms of work. */
const nodesAtOnce = 1000;

/** A node with its JSON, which is compared and stored. */
interface Remembered {
  readonly known: KnownNode;
  readonly json: string;
}

/** What one look found. */
interface Look {
  readonly now: number;
  readonly drafts: EventDraft[];
  /** Undefined: the node was removed. */
  readonly changed: Map<string, Remembered | undefined>;
  readonly connected: string[];
  /** Topics with an event, by node. */
  readonly topics: string[];
}

/** Finds what happened to nodes, by comparing them with what was last reported. */
export class NodeWatch {
  readonly #parts: WatchedNodes;
  readonly #requester: (node: string) => string | null;
  readonly #known: Map<string, Remembered>;
  /** Nodes that may have changed since the last look. */
  readonly #dirty: Set<string>;
  /** Nodes whose changes were found but not stored yet. */
  #unstored: ReadonlySet<string> = new Set();
  readonly #uncertain = new Set<string>();
  #uncertainAt = 0;
  /** Nodes that were compared while connected since the controller started. */
  readonly #met = new Set<string>();
  readonly #topics = new RateLimiter(mostPerTopic, windowMs);
  readonly #events = new RateLimiter(busyEvents, windowMs);
  #restedAt = 0;
  #restMs = 0;

  private constructor(
    parts: WatchedNodes,
    requester: (node: string) => string | null,
    known: readonly KnownNode[],
  ) {
    this.#parts = parts;
    this.#requester = requester;
    this.#known = new Map(known.map((node) => [node.node, { known: node, json: JSON.stringify(node) }]));
    this.#dirty = new Set([...this.#known.keys(), ...parts.nodes.places().map(({ name }) => name)]);
    parts.nodes.onChange((node) => this.#dirty.add(node), ['presence', 'health', 'drain']);
  }

  /** `requester`: who last requested a change of a node; null: unknown. */
  static async open(
    store: Store,
    parts: WatchedNodes,
    requester: (node: string) => string | null,
  ): Promise<NodeWatch> {
    return new NodeWatch(parts, requester, await listJson<KnownNode>(store, keys.timelineNodes));
  }

  /**
   * Compares the nodes that may have changed. Without history nothing has happened; the nodes are only
   * remembered.
   */
  look(now: number, hasHistory: boolean): Finding {
    const look: Look = { now, drafts: [], changed: new Map(), connected: [], topics: [] };
    const isResting = Math.abs(now - this.#restedAt) < this.#restMs;
    const most = hasHistory ? nodesAtOnce : Number.POSITIVE_INFINITY;
    for (const name of isResting ? [] : this.#due(now, most)) this.#compare(name, look);
    const isComplete = this.#dirty.size === 0;
    return {
      drafts: hasHistory ? look.drafts : [],
      writes: [...look.changed].map(([name, node]) => writeOf(name, node)),
      stored: (events) => {
        this.#remember(look);
        if (hasHistory && look.drafts.length > 0 && isComplete) this.#rest(look, events);
      },
    };
  }

  /** The next nodes to compare, at most `most`. */
  #due(now: number, most: number): ReadonlySet<string> {
    if (Math.abs(now - this.#uncertainAt) >= uncertainMs) {
      for (const name of this.#uncertain) this.#dirty.add(name);
      this.#uncertain.clear();
      this.#uncertainAt = now;
    }
    const due = new Set(this.#unstored);
    for (const name of this.#dirty) {
      if (due.size >= most) break;
      due.add(name);
      this.#dirty.delete(name);
    }
    this.#unstored = due;
    return due;
  }

  #compare(name: string, { now, drafts, changed, connected, topics }: Look): void {
    const before = this.#known.get(name);
    const seen = this.#see(name, now);
    const found = compareNode(this.#continued(name, seen), seen, {
      now,
      by: this.#requester(name),
      unseen: before === undefined || this.#met.has(name) ? '' : ' while the controller was off',
      mayReport: (topic) => {
        const key = `${name} ${topic}`;
        const isFree = this.#topics.waitMs(key, now) === 0;
        if (isFree) topics.push(key);
        return isFree;
      },
    });
    drafts.push(...found.drafts);
    const { known } = found;
    const json = JSON.stringify(known);
    if (json !== before?.json) changed.set(name, known === undefined ? undefined : { known, json });
    if (found.isPending || (seen !== undefined && seen.reach === undefined)) this.#uncertain.add(name);
    if (seen?.reach === 'up') connected.push(name);
  }

  /** What was reported about a node, also under a former name. A rename is neither a removal nor a join. */
  #continued(name: string, seen: SeenNode | undefined): KnownNode | undefined {
    const { nodes } = this.#parts;
    const own = this.#known.get(name)?.known;
    if (own?.enrolledAt === seen?.enrolledAt) return own;
    const predecessorOf = (node: string): KnownNode | undefined => {
      const { formerNames = [], enrolledAt } = nodes.record(node) ?? {};
      return formerNames
        .map((former) => this.#known.get(former.name)?.known)
        .find((known) => known?.enrolledAt === enrolledAt);
    };
    const isRenamed =
      own !== undefined &&
      nodes.places().some((node) => node.formerNames && predecessorOf(node.name) === own);
    return predecessorOf(name) ?? (isRenamed ? undefined : own);
  }

  #remember({ now, changed, connected, topics }: Look): void {
    this.#unstored = new Set();
    for (const [name, node] of changed) {
      if (node === undefined) this.#known.delete(name);
      else this.#known.set(name, node);
    }
    for (const name of connected) this.#met.add(name);
    for (const topic of topics) this.#topics.count(topic, now);
  }

  /** `events`: how many were stored. */
  #rest({ now, drafts }: Look, events: number): void {
    for (let index = 0; index < events; index += 1) this.#events.count('', now);
    const isBusy = this.#events.waitMs('', now) > 0;
    this.#restedAt = now;
    this.#restMs = isBusy ? busyRestMs : drafts.length > manyChanges ? restMs : 0;
  }

  #see(name: string, now: number): SeenNode | undefined {
    const { nodes, drains, membership } = this.#parts;
    const record = nodes.record(name);
    const presence = nodes.presence(name);
    if (record === undefined || presence === undefined) return undefined;
    const measured = nodes.measured(name);
    // Connected nodes don't need it, and it is expensive to look up.
    const member = presence === 'connected' ? undefined : membership.member(name);
    return {
      node: name,
      enrolledAt: record.enrolledAt,
      reach: reachabilityOf(presence, { isNew: measured === null, member, now }),
      services: measured?.services ?? [],
      drifts: measured?.drifts ?? [],
      drained: drains.get(name),
      failed: measured?.failed ?? null,
    };
  }
}

function writeOf(name: string, node: Remembered | undefined): Write {
  const key = keys.timelineNode(name);
  return node === undefined ? { type: 'delete', key } : { type: 'put', key, value: Buffer.from(node.json) };
}
