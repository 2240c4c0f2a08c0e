import type { EventKind } from '@shoal/common';
import type { EventRetentionConfig } from '../../base/config/base-config.js';
import type { EventContent } from './event-draft.js';

/** Which events to return. */
export interface EventFilter {
  readonly node?: string;
  readonly service?: string;
  readonly kinds?: readonly EventKind[];
  /** First and last time, ms since the epoch. */
  readonly since?: number;
  readonly until?: number;
  /** Which events the caller may read. Default: all. */
  readonly isShown?: (event: IndexedEvent) => boolean;
}

/** The part of an event that filters use. */
export interface IndexedEvent extends Pick<EventContent, 'kind' | 'node' | 'nodes' | 'service'> {
  readonly id: string;
  readonly at: number;
}

/** An event about this many nodes counts as two, because their names take space. */
const nodesPerCount = 50;

export function fits(
  event: IndexedEvent,
  { node, service, kinds, since, until, isShown }: EventFilter,
): boolean {
  if (node !== undefined && event.node !== node && event.nodes?.includes(node) !== true) return false;
  if (service !== undefined && event.service !== service) return false;
  if (kinds !== undefined && !kinds.includes(event.kind)) return false;
  if (isShown?.(event) === false) return false;
  return event.at >= (since ?? 0) && event.at <= (until ?? Number.POSITIVE_INFINITY);
}

function weightOf({ nodes = [] }: IndexedEvent): number {
  return 1 + Math.floor(nodes.length / nodesPerCount);
}

/** All stored events in memory, without their texts, so that a search needs no disk. */
export class EventIndex {
  #events: IndexedEvent[] = [];
  #weight = 0;
  /** Each name once, because events about many nodes repeat them. */
  readonly #names = new Map<string, string>();

  /** Events must be added in the order of their ids. */
  add(event: IndexedEvent): void {
    this.#events.push(this.#indexed(event));
  }

  /** Adds events that are older than all others, in the order of their ids. */
  addEarlier(events: readonly IndexedEvent[]): void {
    this.#events = [...events.map((event) => this.#indexed(event)), ...this.#events];
  }

  #indexed({ id, at, kind, node, nodes, service }: IndexedEvent): IndexedEvent {
    const event = { id, at, kind, node, service };
    const indexed =
      nodes === undefined ? event : { ...event, nodes: nodes.map((name) => this.#shared(name)) };
    this.#weight += weightOf(indexed);
    return indexed;
  }

  #shared(name: string): string {
    const known = this.#names.get(name);
    if (known === undefined) this.#names.set(name, name);
    return known ?? name;
  }

  /** Ids of the newest matching events, newest first. */
  find(filter: EventFilter, limit: number): string[] {
    const found: string[] = [];
    for (let index = this.#events.length - 1; index >= 0 && found.length < limit; index -= 1) {
      const event = this.#events[index];
      if (event !== undefined && fits(event, filter)) found.push(event.id);
    }
    return found;
  }

  /** Ids of the oldest events that are too old or too many, at most `limit`. */
  excess({ ageMs, count }: EventRetentionConfig, now: number, limit: number): string[] {
    const ids: string[] = [];
    let weight = this.#weight;
    for (const event of this.#events) {
      if (ids.length >= limit || (weight <= count && event.at >= now - ageMs)) break;
      ids.push(event.id);
      weight -= weightOf(event);
    }
    return ids;
  }

  /** Removes this number of the oldest events. */
  removeOldest(count: number): void {
    for (const event of this.#events.splice(0, count)) this.#weight -= weightOf(event);
  }
}
