import { randomBytes } from 'node:crypto';
import { type Logger, type SerialQueue, ShoalError, type SigningKey, signDocument } from '@shoal/common';
import { getJson, putJson } from '../base/store/json.js';
import type { Store, Write } from '../base/store/store.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import type { NodePlace } from '../records/manifests/manifests.js';
import {
  type CheckpointMark,
  type History,
  includes,
  joined,
  openCopy,
  type StateCopy,
  sealCopy,
} from './checkpoint.js';
import { affectsDigest, readOutline, readSnapshot, recentRevisions } from './snapshot.js';

export const checkpointsKey = 'recovery/checkpoints';

/** How many nodes get a copy. */
const keepers = 5;
const largestCopy = 4 * 1024 * 1024;
/** Changes within this time share a checkpoint, ms; each node adds `gatherPerNodeMs`. */
const gatherMs = 200;
const gatherPerNodeMs = 2;
const retryMs = 5000;

export interface CheckpointsDeps {
  readonly store: Store;
  readonly cluster: { readonly signingKey: SigningKey };
  readonly nodes: Nodes;
  /** Snapshots are read here, so that they never contain half a change. */
  readonly queue: SerialQueue;
  readonly logger: Logger;
  readonly now: () => number;
}

/** What a node has on disk. */
interface Kept {
  readonly mark: CheckpointMark | undefined;
  readonly hasCopy: boolean;
}

/** Key `recovery/checkpoints`. */
interface StoredCheckpoints {
  readonly history: History;
  readonly last?: CheckpointMark;
}

/** Chooses the nodes that get a copy, from as many sites as possible. */
export function chooseKeepers(places: readonly NodePlace[]): Set<string> {
  const onePerSite = new Map(places.map(({ site, name }) => [site, name])).values();
  return new Set([...new Set([...onePerSite, ...places.map(({ name }) => name)])].slice(0, keepers));
}

/** Gives nodes a checkpoint after each change, and gets it back from them after a restore. */
export class Checkpoints {
  readonly #deps: CheckpointsDeps;
  readonly #run = randomBytes(8).toString('hex');
  readonly #kept = new Map<string, Kept>();
  readonly #abort = new AbortController();
  #stored: StoredCheckpoints = { history: {} };
  #digestAtStart = '';
  #sealed: { readonly mark: CheckpointMark; readonly copy: Buffer } | undefined;
  #fetched: StateCopy | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: CheckpointsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { store, nodes } = this.#deps;
    this.#stored = (await getJson<StoredCheckpoints>(store, checkpointsKey))?.value ?? this.#stored;
    this.#digestAtStart = (await readOutline(store)).digest;
    nodes.holds.onReleased(() => this.#sendSoon());
    void this.#watch();
  }

  stop(): void {
    this.#abort.abort();
    clearTimeout(this.#timer);
  }

  /** Whether the controller's data includes the state with this mark. */
  knows(mark: CheckpointMark): boolean {
    // A backup that was made right after a change has the change, but not yet its mark.
    return includes(this.#stored.history, mark) || mark.digest === this.#digestAtStart;
  }

  /** Call this when an agent connects. `kept`: undefined if its hello has none, so that it is sent none. */
  connecting(node: string, kept: Kept | undefined): void {
    this.#kept.delete(node);
    if (kept === undefined) return;
    this.#kept.set(node, kept);
    this.#sendSoon();
  }

  /** Records that these marks and this history are dealt with, in one transaction with `writes`. */
  async settle(marks: readonly CheckpointMark[], history: History, writes: readonly Write[]): Promise<void> {
    await this.#store({ history: joined([this.#stored.history, history], marks) }, writes);
    this.#fetched = undefined;
  }

  /** The newest authentic copy on a connected node, if it has anything that the controller's data lacks. */
  async fetchNewer(): Promise<StateCopy | undefined> {
    const { nodes, cluster, logger } = this.#deps;
    const isNewer = (mark: CheckpointMark): boolean =>
      !this.knows(mark) && mark.at > (this.#fetched?.mark.at ?? 0);
    const fetching = nodes.sessions().map(async (session) => {
      const kept = this.#kept.get(session.node);
      if (kept?.mark === undefined || !kept.hasCopy || !isNewer(kept.mark)) return;
      try {
        const response = await session.ask.request('stateCopy', {});
        const copy = await openCopy(response.copy, cluster.signingKey);
        if (isNewer(copy.mark)) this.#fetched = copy;
      } catch (error) {
        logger.warn({ node: session.node, reason: ShoalError.from(error).message }, 'state copy not usable');
      }
    });
    await Promise.all(fetching);
    return this.#fetched;
  }

  async #watch(): Promise<void> {
    const { store, logger } = this.#deps;
    try {
      for await (const { key } of store.watch('', { signal: this.#abort.signal })) {
        if (affectsDigest(key)) this.#sendSoon();
      }
    } catch (error) {
      if (this.#abort.signal.aborted) return;
      // A rollout to thousands of nodes can change more keys at once than a watch holds.
      const isBehind = ShoalError.from(error).reason === 'reader-too-slow';
      if (!isBehind) logger.warn({ err: error }, 'changes not followed for checkpoints; trying again');
      setTimeout(
        () => {
          void this.#watch();
          this.#sendSoon();
        },
        isBehind ? 0 : retryMs,
      ).unref();
    }
  }

  #sendSoon(inMs: number = gatherMs + gatherPerNodeMs * this.#kept.size): void {
    if (this.#abort.signal.aborted || this.#kept.size === 0) return;
    const { queue, logger } = this.#deps;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      queue
        .run(() => this.#send())
        .catch((error: unknown) => {
          logger.warn({ err: error }, 'checkpoint not sent; trying again');
          this.#sendSoon(retryMs);
        });
    }, inMs).unref();
  }

  async #send(): Promise<void> {
    const { nodes, cluster } = this.#deps;
    if (nodes.holds.isHeld) return;
    const mark = await this.#currentMark();
    if (this.#sealed?.mark !== mark) this.#sealed = { mark, copy: await this.#seal(mark) };
    // A node that is ahead may have connected in the meantime. It must keep what it has.
    if (nodes.holds.isHeld) return;
    const { copy } = this.#sealed;
    const signed = signDocument(mark, cluster.signingKey.privateKeyPem);
    const able = nodes
      .places()
      .filter(({ name }) => this.#kept.has(name) && nodes.presence(name) === 'connected');
    const chosen = chooseKeepers(copy.length === 0 ? [] : able);
    for (const { name } of able) {
      const kept = this.#kept.get(name);
      const hasCopy = chosen.has(name);
      if (kept?.mark?.run === mark.run && kept.mark.at === mark.at && kept.hasCopy === hasCopy) continue;
      nodes.session(name).outbox.put({ checkpoint: { mark: signed, ...(hasCopy ? { copy } : {}) } });
      this.#kept.set(name, { mark, hasCopy });
    }
  }

  /** A mark is stored before any node gets it, so a crash never leaves a node ahead. */
  async #currentMark(): Promise<CheckpointMark> {
    const { digest, head } = await readOutline(this.#deps.store);
    const { history, last } = this.#stored;
    if (last?.digest === digest) return last;
    const at = Math.max(this.#deps.now(), ...Object.values(history).map((before) => before + 1));
    const mark: CheckpointMark = { kind: 'checkpoint', run: this.#run, at, revision: head.latest, digest };
    const known = [...this.#kept.values()]
      .flatMap((kept) => kept.mark ?? [])
      .filter((one) => this.knows(one));
    await this.#store({ history: joined([history], [...known, mark]), last: mark }, []);
    return mark;
  }

  async #store(next: StoredCheckpoints, writes: readonly Write[]): Promise<void> {
    await this.#deps.store.transact({ writes: [...writes, putJson(checkpointsKey, next)] });
    this.#stored = next;
  }

  /** Empty if the state is too large, even without earlier revisions. */
  async #seal(mark: CheckpointMark): Promise<Buffer> {
    const { store, cluster, logger } = this.#deps;
    for (const recent of [recentRevisions, 1]) {
      const snapshot = await readSnapshot(store, recent);
      const copy = await sealCopy({ mark, history: this.#stored.history, snapshot }, cluster.signingKey);
      if (copy.length <= largestCopy) return copy;
    }
    logger.warn({ limit: largestCopy }, 'state too large for a copy on nodes; back up after each change');
    return Buffer.alloc(0);
  }
}
