import { setTimeout as pause } from 'node:timers/promises';
import { type EventView, type Logger, SerialQueue, version } from '@shoal/common';
import type { EventRetentionConfig } from '../../base/config/base-config.js';
import type { Store } from '../../base/store/store.js';
import { ClusterWatch, type WatchedCluster } from './cluster-watch.js';
import { condense } from './condense.js';
import type { EventDraft } from './event-draft.js';
import type { EventFilter } from './event-index.js';
import { EventLog } from './event-log.js';
import { Inbox } from './inbox.js';
import { NodeWatch, type WatchedNodes } from './node-watch.js';
import { type ChangeRequest, rejectedChange } from './request-events.js';
import { Requesters } from './requesters.js';

/** How often to look for new events, ms. */
const lookMs = 1000;
/** How often old events are deleted if there are no new ones, ms. */
const pruneMs = 3_600_000;

export interface TimelineDeps extends WatchedNodes, Omit<WatchedCluster, 'version'> {
  readonly store: Store;
  readonly retention: EventRetentionConfig;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/**
 * What happened in the cluster. Most events are found by comparing the cluster with what was last reported,
 * which is stored with the events. So nothing is reported twice, also after a restart or crash of the
 * controller.
 */
export class Timeline {
  readonly #deps: TimelineDeps;
  readonly #log: EventLog;
  readonly #nodes: NodeWatch;
  readonly #cluster: ClusterWatch;
  readonly #requesters: Requesters;
  readonly #inbox = new Inbox();
  readonly #queue = new SerialQueue();
  #prunedAt = 0;
  #isFailing = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  private constructor(
    deps: TimelineDeps,
    opened: {
      readonly log: EventLog;
      readonly nodes: NodeWatch;
      readonly cluster: ClusterWatch;
      readonly requesters: Requesters;
    },
  ) {
    this.#deps = deps;
    this.#log = opened.log;
    this.#nodes = opened.nodes;
    this.#cluster = opened.cluster;
    this.#requesters = opened.requesters;
  }

  /** Reads the stored events, and finds what happened since the controller last ran. */
  static async open(deps: TimelineDeps): Promise<Timeline> {
    const { store, retention, now } = deps;
    const requesters = new Requesters();
    const log = await EventLog.open(store, retention);
    const nodes = await NodeWatch.open(store, deps, (node) => requesters.of(`node ${node}`, now()));
    const cluster = await ClusterWatch.open(store, { ...deps, version }, () =>
      requesters.of('license', now()),
    );
    const timeline = new Timeline(deps, { log, nodes, cluster, requesters });
    await timeline.update();
    timeline.#timer = setInterval(() => void timeline.update(), lookMs).unref();
    return timeline;
  }

  /** Adds an event. It is stored within a second, or later and merged if there are very many of its kind. */
  add(event: EventDraft): void {
    this.#inbox.add(event);
  }

  /** Call this for each request to change something, and again if it fails. */
  requested(request: ChangeRequest): void {
    const rejected = rejectedChange(request);
    if (rejected !== undefined) this.add(rejected);
    if (request.error === undefined) this.#requesters.note(request, this.#deps.now());
  }

  /** Stores everything that has happened until now. Failures are logged, and it is tried again. */
  update(): Promise<void> {
    return this.#queue.run(() => this.#update(false));
  }

  async #update(isLast: boolean): Promise<void> {
    const { now, logger } = this.#deps;
    try {
      await this.#look(now(), isLast);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) logger.error({ err: error }, 'events not stored; trying again');
      this.#isFailing = true;
    }
  }

  async #look(at: number, isLast: boolean): Promise<void> {
    const found = [
      await this.#cluster.look(at, isLast),
      this.#inbox.look(at, isLast),
      this.#nodes.look(at, this.#cluster.hasHistory),
    ];
    const events = condense(found.flatMap(({ drafts }) => drafts));
    const writes = found.flatMap((finding) => finding.writes);
    const isPruning = Math.abs(at - this.#prunedAt) >= pruneMs;
    if (events.length > 0 || writes.length > 0 || isPruning) await this.#log.append(events, writes, at);
    if (isPruning) this.#prunedAt = at;
    for (const { stored } of found) stored(events.length);
  }

  /**
   * The newest matching events, newest first. `truncated`: there are older ones. It looks for new events first, so that
   * callers find what they have just done, but doesn't wait for a store that hangs.
   */
  async list(
    filter: EventFilter,
    limit: number,
  ): Promise<{ readonly events: readonly EventView[]; readonly truncated: boolean }> {
    if (!this.#isStopped) await Promise.race([this.update(), pause(lookMs)]);
    return this.#log.list(filter, limit);
  }

  /** The newest `backlog` events, oldest first, then new ones. */
  follow(filter: EventFilter & { readonly backlog?: number }, signal: AbortSignal): AsyncIterable<EventView> {
    return this.#log.follow(filter, signal);
  }

  /** Ends all followers, so that servers can stop. */
  endFollowers(): void {
    this.#log.endFollowers();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#timer);
    await this.#queue.run(() => this.#update(true));
    this.endFollowers();
  }
}
