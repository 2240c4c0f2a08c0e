import { once } from 'node:events';
import { join } from 'node:path';
import { type LogLine, ShutdownStack } from '@shoal/common';
import type { Test } from 'tap';
import type { PeerCallOptions, PeerContext, Peers } from '../../base/peers/peers.js';
import { silent } from '../telemetry/fixtures.test.support.js';
import type { FollowQuery, LogStorage } from '../telemetry/storage.js';
import { dayMs, start } from '../telemetry/traffic/traffic.test.support.js';
import { type History, openHistory } from './history.js';

const kept = { ageMs: 30 * dayMs, bytes: 1024 ** 3 };
const asJson = <T>(value: unknown): T => JSON.parse(JSON.stringify(value)) as T;
type Handler = (input: never, context: PeerContext) => unknown;

/** Histories on disk that call each other in memory, with a clock that the test sets. */
export class Histories {
  now: number = start;
  /** The roster: whether each controller is alive. */
  readonly members: Map<string, boolean> = new Map();
  /** Calls that are never answered, as `controller name`. */
  readonly frozen: Set<string> = new Set();
  readonly #dir: string;
  readonly #handlers = new Map<string, Handler>();
  readonly #stops = new Map<string, ShutdownStack>();

  constructor(t: Test) {
    this.#dir = t.testdir();
    t.teardown(() => Promise.all([...this.#stops.keys()].map((name) => this.stop(name))));
  }

  dir(name: string): string {
    return join(this.#dir, name);
  }

  /** Starts or restarts a controller's history. */
  async open(
    name: string,
    {
      isEmbedded = false,
      aheadMs = 0,
      waitMs = 60_000,
    }: { isEmbedded?: boolean; aheadMs?: number; waitMs?: number } = {},
  ): Promise<History> {
    await this.stop(name);
    const stops = new ShutdownStack(silent);
    this.#stops.set(name, stops);
    if (!isEmbedded) this.members.set(name, true);
    const list = () =>
      [...this.members].flatMap(([other, alive]) => (other === name ? [] : [{ name: other, alive }]));
    return openHistory(
      {
        config: { dataDir: this.dir(name), retention: { logs: kept, stats: kept, traffic: kept } },
        others: isEmbedded ? undefined : { peers: this.#peers(name), list, waitMs },
        siteOf: (node) => (node.startsWith('b') ? 'berlin' : 'paris'),
        now: () => this.now + aheadMs,
        logger: silent,
      },
      stops,
    );
  }

  /** The roster doesn't notice it. */
  async stop(name: string): Promise<void> {
    await this.#stops.get(name)?.stop();
    this.#stops.delete(name);
  }

  #peers(from: string): Peers {
    const handle = (name: string, handler: Handler) => {
      this.#handlers.set(`${from} ${name}`, handler);
      return () => undefined;
    };
    const run = async (
      to: string,
      name: string,
      input: unknown,
      { signal = new AbortController().signal }: PeerCallOptions = {},
    ) => {
      if (!this.#stops.has(to)) throw new Error('connection refused');
      if (this.frozen.has(`${to} ${name}`)) return await once(signal, 'abort').then(() => []);
      return this.#handlers.get(`${to} ${name}`)?.(asJson<never>(input), { from, signal });
    };
    return {
      handle,
      handleStream: handle,
      call: async (...call) => asJson(await run(...call)),
      async *stream<O>(...call: Parameters<Peers['stream']>) {
        for await (const piece of (await run(...call)) as AsyncIterable<O>) yield asJson<O>(piece);
      },
    };
  }
}

/** The first lines that a follower gets. */
export async function followed(
  logs: Pick<LogStorage, 'follow'>,
  query: FollowQuery,
  count: number,
): Promise<LogLine[]> {
  const lines: LogLine[] = [];
  for await (const line of logs.follow(query, AbortSignal.timeout(20_000)))
    if (lines.push(line) === count) break;
  return lines;
}
