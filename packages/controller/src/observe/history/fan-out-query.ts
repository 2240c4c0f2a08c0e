import { type Logger, ShoalError } from '@shoal/common';
import type { Peers } from '../../base/peers/peers.js';
import { allSequenceRanges, type SequenceRanges } from '../telemetry/sequence-ranges.js';
import { newestParts, type PartName } from './history-directory.js';
import type { LocalParts } from './local-parts.js';
import type { Inventory, Kind, PartQueries, PartQuery, Topic } from './queries.js';

/** How to reach the other controllers. */
export interface OtherControllers {
  readonly peers: Peers;
  readonly list: () => readonly { readonly name: string; readonly alive: boolean }[];
  /** Replaces all time limits, ms; for tests. */
  readonly waitMs?: number;
}

export interface FanOutQueryDeps {
  readonly local: LocalParts;
  /** Undefined with the embedded store. */
  readonly others: OtherControllers | undefined;
  readonly logger: Logger;
}

interface Found extends PartName, Inventory {
  /** Absent: this one. */
  readonly controller?: string;
}

/** A part that contributes to an answer. */
export interface AskedPart extends Found {
  /** The records that other parts contribute. */
  readonly skip: SequenceRanges;
}

/** How long a controller can be silent, ms. A search ends by itself after 15 s. */
const waitsMs = {
  inventory: 2000,
  search: 17_000,
  histogram: 17_000,
  arrived: 17_000,
  usage: 5000,
  stats: 5000,
  latest: 5000,
  traffic: 5000,
};

/** Answers the surveys of other controllers. */
export function serveFanOutQueries(peers: Peers, local: LocalParts): void {
  peers.handleStream('history.inventory', async function* (topic: Topic) {
    yield* local.inventories(topic);
  });
  peers.handleStream('history.answer', (query: PartQuery<Kind>) => local.answer(query));
}

/**
 * One query to all controllers, in two rounds: first they report which records they have, then each answers
 * without those that another one contributes.
 */
export class FanOutQuery {
  readonly #deps: FanOutQueryDeps;
  readonly #missing = new Set<string>();
  #parts: readonly AskedPart[] = [];

  private constructor(deps: FanOutQueryDeps) {
    this.#deps = deps;
  }

  /** Runs the first round. */
  static async start(deps: FanOutQueryDeps, topic: Topic): Promise<FanOutQuery> {
    const survey = new FanOutQuery(deps);
    const others = deps.others?.list() ?? [];
    const remote = await Promise.all(others.map((other) => survey.#inventories(other, topic)));
    // Only the leader's own part grows in the meantime. It is the last, so no other depends on its inventory.
    const found = newestParts<Found>([...remote.flat(), ...deps.local.inventories(topic)]);
    const counted = found.map((part) => part.counted ?? {});
    survey.#parts = found.map((part, index) => ({
      ...part,
      skip: allSequenceRanges([...counted, ...found.slice(0, index).map(({ held }) => held)]),
    }));
    return survey;
  }

  async #inventories({ name, alive }: { name: string; alive: boolean }, topic: Topic): Promise<Found[]> {
    if (!alive) {
      this.#missing.add(name);
      return [];
    }
    const parts = await collect(this.#remote<Found>(name, 'history.inventory', topic, waitsMs.inventory));
    return parts.map((part) => ({ ...part, controller: name }));
  }

  /** This controller's own part is the last. */
  get parts(): readonly AskedPart[] {
    return this.#parts;
  }

  /** The controllers that didn't answer so far, as a field of an operation's output. */
  get gaps(): { readonly missing?: readonly string[] } {
    return this.#missing.size === 0 ? {} : { missing: [...this.#missing].sort() };
  }

  /** The answer of each part. If a controller fails, its answer ends early, and it counts as missing. */
  streams<K extends Kind>(
    kind: K,
    inputOf: (part: AskedPart) => PartQueries[K]['input'],
  ): AsyncIterable<PartQueries[K]['piece']>[] {
    return this.#parts.map((part) => {
      const question: PartQuery<K> = { id: part.id, kind, input: inputOf(part) };
      return part.controller === undefined
        ? this.#deps.local.answer(question)
        : this.#remote(part.controller, 'history.answer', question, waitsMs[kind]);
    });
  }

  /** The pieces of all answers, read in parallel. */
  async ask<K extends Kind>(
    kind: K,
    inputOf: (part: AskedPart) => PartQueries[K]['input'],
  ): Promise<PartQueries[K]['piece'][]> {
    const all = await Promise.all(this.streams(kind, inputOf).map(collect));
    return all.reduce((pieces, more) => pieces.concat(more), []);
  }

  async *#remote<T>(controller: string, name: string, input: unknown, waitMs: number): AsyncGenerator<T> {
    const { others, logger } = this.#deps;
    if (others === undefined) return;
    const abort = new AbortController();
    const startTimer = () => setTimeout(() => abort.abort(), others.waitMs ?? waitMs);
    let timer = startTimer();
    try {
      for await (const piece of others.peers.stream<T>(controller, name, input, { signal: abort.signal })) {
        // A slow reader isn't the controller's fault.
        clearTimeout(timer);
        yield piece;
        timer = startTimer();
      }
      abort.signal.throwIfAborted();
    } catch (error) {
      if (isAboutQuery(error)) throw error;
      logger.debug({ err: error, controller }, 'a controller did not return its history');
      this.#missing.add(controller);
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Whether the caller has to change the query, as with a pattern that takes too long. */
function isAboutQuery(error: unknown): boolean {
  return (
    ShoalError.is(error) &&
    (error.reason.startsWith('pattern-') ||
      ['log-search-invalid', 'stats-too-many-points'].includes(error.reason))
  );
}

async function collect<T>(stream: AsyncIterable<T>): Promise<T[]> {
  const pieces: T[] = [];
  for await (const piece of stream) pieces.push(piece);
  return pieces;
}
