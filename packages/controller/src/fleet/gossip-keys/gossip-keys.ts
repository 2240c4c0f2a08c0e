import { type GossipKeysView, type Logger, SerialQueue, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import type { Membership } from '../../records/cluster/membership.js';
import { controllerName } from '../../records/cluster/node-record.js';
import type { EventBus } from '../nodes/event-bus.js';
import { gatherTime } from '../nodes/gather-time.js';
import type { Nodes } from '../nodes/nodes.js';
import type { PauseReasons } from '../nodes/pause-reasons.js';
import { HolderChanges } from './holder-changes.js';
import type { KeyStore } from './key-store.js';
import {
  abortRotation,
  advance,
  beginRotation,
  forgetRemoval,
  forgetUndoneRemovals,
  ignoreNodes,
  nextDeadline,
  noteRemoval,
  refuseWhenFull,
} from './machine.js';
import { type KeyObservation, type KeyRing, type Removal, type Rotation, runningRotation } from './ring.js';
import { findKey, installKey, removeKey, useKey } from './single-steps.js';
import { gossipKeysView } from './view.js';

/** How often a running rotation is checked if nothing happens, ms. */
const idleCheckMs = 5000;
const retryMs = 2000;
/** Reports within this time are handled together, ms: a thousand nodes report each stage within a moment. */
const gatherMs = 20;

/**
 * How long the old key is kept after all members use the new one, ms: as long as a gossip stream can take.
 */
const defaultSettleMs = 10_000;

export interface GossipKeysDeps {
  readonly keyStore: KeyStore;
  /** False: gossip isn't encrypted, so there is nothing to rotate. */
  readonly encrypted: boolean;
  readonly membership: Pick<Membership, 'keyState' | 'useKeys'>;
  readonly nodes: Pick<Nodes, 'keyHolders' | 'keyHolder' | 'sessions' | 'onChange' | 'view' | 'record'>;
  readonly events: EventBus;
  /** Default: never on hold. */
  readonly holds?: PauseReasons;
  readonly logger: Logger;
  readonly now: () => number;
  readonly settleMs?: number;
}

/**
 * Manages the cluster's gossip keys and their rotation. Everything runs in one queue: the members' keys are
 * observed, the next ring is stored, and only then sent, first to the controller's own member, then to the
 * agents.
 *
 * A controller that was killed at any point starts with the stored ring, sends it to each agent that
 * reconnects, and continues.
 */
export class GossipKeys {
  readonly #deps: GossipKeysDeps;
  readonly #settleMs: number;
  readonly #queue = new SerialQueue();
  #timer: NodeJS.Timeout | undefined;
  #timerAt = Number.POSITIVE_INFINITY;
  #stopped = false;
  #published = '';
  readonly #changes = new HolderChanges();
  /** Fingerprints of the keys that were last sent to members. */
  #sent: string;

  constructor(deps: GossipKeysDeps) {
    this.#deps = deps;
    this.#sent = namesOf(deps.keyStore.ring);
    this.#settleMs = deps.settleMs ?? defaultSettleMs;
  }

  /** Continues the rotation in progress. */
  start(): void {
    if (!this.#deps.encrypted) return;
    const look = (name: string): void => {
      if (this.#changes.isNew(name, this.#deps.nodes.keyHolder(name)))
        this.#wakeIn(gatherTime(gatherMs, this.#changes.size));
    };
    this.#deps.nodes.onChange(look, ['presence', 'gossipKeys']);
    this.#deps.holds?.onReleased(() => {
      // Agents that connected during the hold got no keys.
      this.#sent = '';
      this.#wakeIn(0);
    });
    this.#published = JSON.stringify(this.view());
    const forget = () => this.#put(forgetUndoneRemovals(this.#ring, this.#observe()));
    this.#queue.run(forget).catch((error: unknown) => this.#tryLater(error));
    this.#wakeIn(0);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    await this.#queue.idle();
  }

  /** The current keys, the primary one first; none if gossip isn't encrypted. Secret. */
  current(): readonly Buffer[] {
    return this.#deps.encrypted ? this.#deps.keyStore.keys() : [];
  }

  view(): GossipKeysView {
    if (!this.#deps.encrypted) return { encrypted: false, members: 0, keys: [], rotation: null };
    return gossipKeysView(this.#ring, this.#observe());
  }

  /**
   * Starts a rotation.
   *
   * @throws ShoalError `conflict` while one runs, `resource_exhausted` if too many keys are installed,
   * `not_found` for an unknown node to ignore, `failed_precondition` without encryption
   */
  async rotate(ignored: readonly string[], by: Actor): Promise<GossipKeysView> {
    this.#checkNodes(ignored);
    return this.#change(({ at }) => {
      const request = { at, by, reason: '', ignored, newKey: () => this.#newKey() };
      const next = beginRotation(this.#ring, request);
      refuseWhenFull(this.#ring);
      return next;
    });
  }

  /**
   * Stops waiting for nodes while they are offline or don't report their keys.
   * @throws ShoalError `not_found`, or `failed_precondition` if no rotation runs or gossip isn't encrypted
   */
  async ignore(names: readonly string[]): Promise<GossipKeysView> {
    this.#checkNodes(names);
    return this.#change(() => ignoreNodes(this.#ring, names));
  }

  /**
   * Ends the rotation; both keys stay installed.
   * @throws ShoalError `failed_precondition` if none runs, it is too late, or gossip isn't encrypted
   */
  abort(): Promise<GossipKeysView> {
    return this.#change(({ at }) => abortRotation(this.#ring, at));
  }

  /**
   * Creates a key and installs it on all members.
   * @throws ShoalError `conflict`, `resource_exhausted`, `failed_precondition`
   */
  async install(): Promise<GossipKeysView & { fingerprint: string }> {
    let fingerprint = '';
    const newKey = (): string => {
      fingerprint = this.#newKey();
      return fingerprint;
    };
    return { ...(await this.#change(({ at }) => installKey(this.#ring, at, newKey))), fingerprint };
  }

  /**
   * Makes a key the primary one.
   * @throws ShoalError see `useKey` and `findKey`
   */
  async use(digits: string, ignored: readonly string[]): Promise<GossipKeysView & { fingerprint: string }> {
    this.#checkNodes(ignored);
    let fingerprint = '';
    const view = await this.#change((seen) => {
      fingerprint = findKey(this.#ring, digits);
      return useKey(this.#ring, fingerprint, seen, ignored);
    });
    return { ...view, fingerprint };
  }

  /**
   * Removes a key.
   * @throws ShoalError see `removeKey` and `findKey`
   */
  async remove(
    digits: string,
    ignored: readonly string[],
  ): Promise<GossipKeysView & { fingerprint: string }> {
    this.#checkNodes(ignored);
    let fingerprint = '';
    const view = await this.#change((seen) => {
      fingerprint = findKey(this.#ring, digits);
      return removeKey(this.#ring, fingerprint, seen, { ignored, settleMs: this.#settleMs });
    });
    return { ...view, fingerprint };
  }

  /**
   * Removes a node by calling `remove`, then rotates the keys, even if the controller is killed in between or
   * a rotation already runs. Returns whether it rotates them: without encryption there is nothing to rotate.
   */
  async removing(node: string, by: Actor, remove: () => Promise<void>): Promise<boolean> {
    const record = this.#deps.nodes.record(node);
    if (!this.#deps.encrypted || record === undefined) {
      await remove();
      return false;
    }
    const removal: Removal = { node, enrolledAt: record.enrolledAt, by: { name: by.name, door: by.door } };
    await this.#change(() => noteRemoval(this.#ring, removal));
    try {
      await remove();
    } catch (error) {
      const isThere = this.#deps.nodes.record(node)?.enrolledAt === removal.enrolledAt;
      if (isThere) await this.#change(() => forgetRemoval(this.#ring, removal));
      throw error;
    }
    await this.#queue.run(() => this.#settleOrLater());
    return true;
  }

  get #ring(): KeyRing {
    return this.#deps.keyStore.ring;
  }

  #newKey(): string {
    return this.#deps.keyStore.newKey();
  }

  #checkNodes(names: readonly string[]): void {
    for (const name of names) this.#deps.nodes.view(name);
  }

  #observe(): KeyObservation {
    const { nodes, membership, now } = this.#deps;
    const members = nodes.keyHolders();
    members.set(controllerName, { presence: 'connected', enrolledAt: 0, keys: membership.keyState() });
    return { at: now(), members };
  }

  /** Applies an operator's change, then everything that follows from it. */
  #change(next: (seen: KeyObservation) => KeyRing): Promise<GossipKeysView> {
    return this.#queue.run(async () => {
      if (!this.#deps.encrypted) {
        throw new ShoalError('gossip-not-encrypted', "Gossip isn't encrypted, so there are no keys", {
          hint: 'To encrypt it, set gossip.encrypt in controller.yaml.',
        });
      }
      await this.#put(next(this.#observe()));
      await this.#settleOrLater();
      return this.view();
    });
  }

  #wakeIn(ms: number): void {
    const at = performance.now() + ms;
    if (this.#stopped || at >= this.#timerAt) return;
    clearTimeout(this.#timer);
    this.#timerAt = at;
    this.#timer = setTimeout(() => {
      this.#timerAt = Number.POSITIVE_INFINITY;
      void this.#queue.run(() => this.#settleOrLater());
    }, ms);
    this.#timer.unref();
  }

  /** The request itself is already stored, so it doesn't fail if its consequences have to wait. */
  async #settleOrLater(): Promise<void> {
    await this.#settle().catch((error: unknown) => this.#tryLater(error));
  }

  #tryLater(error: unknown): void {
    this.#deps.logger.error({ err: error }, 'gossip key rotation not advanced; trying again');
    this.#wakeIn(retryMs);
  }

  /** Advances as far as possible now. */
  async #settle(): Promise<void> {
    this.#sendKeys();
    for (;;) {
      if (this.#stopped || this.#deps.holds?.isHeld) return;
      const seen = this.#observe();
      const options = { settleMs: this.#settleMs, newKey: () => this.#newKey() };
      const next = advance(this.#ring, seen, options);
      if (next === this.#ring) break;
      await this.#put(next);
    }
    this.#publish();
    if (runningRotation(this.#ring) === null) return;
    const due = nextDeadline(this.#ring, this.#settleMs) ?? Number.POSITIVE_INFINITY;
    this.#wakeIn(Math.min(idleCheckMs, Math.max(0, due - this.#deps.now())));
  }

  /** Stores a ring, then acts on it. */
  async #put(next: KeyRing): Promise<void> {
    const before = this.#ring;
    if (next === before) return;
    const changed = next.rotation !== before.rotation ? next.rotation : null;
    const hasEntered = changed !== null && changed.stage !== before.rotation?.stage;
    const audit = hasEntered ? this.#auditOf(changed) : [];
    await this.#deps.keyStore.put(next, audit);
    if (hasEntered) {
      const { id, stage, from, to, reason } = changed;
      this.#deps.logger.info({ rotation: id, stage, from, to, reason }, 'gossip key rotation');
    }
    this.#sendKeys();
    this.#publish();
  }

  /**
   * Sends the stored keys to all members if they have changed. The controller's own member goes first, so
   * that it can read messages from the others.
   */
  #sendKeys(): void {
    const { membership, nodes } = this.#deps;
    const names = namesOf(this.#ring);
    if (names === this.#sent || this.#deps.holds?.isHeld) return;
    const keys = this.current();
    membership.useKeys(keys);
    for (const session of nodes.sessions()) session.outbox.put({ gossipKeys: [...keys] });
    this.#sent = names;
  }

  /**
   * Records the end of rotations, and automatic starts. Requests by operators are already recorded as
   * operations.
   */
  #auditOf({ id, stage, from, to, reason, by }: Rotation): Write[] {
    const beginsByItself = stage === 'installing' && reason !== '';
    if (!beginsByItself && stage !== 'done') return [];
    return [
      auditWrite({
        at: this.#deps.now(),
        actor: by,
        operation: 'gossip-key.rotate',
        input: { rotation: id, from, to, ...(reason === '' ? {} : { reason }) },
        outcome: stage === 'done' ? 'done' : 'started',
      }),
    ];
  }

  #publish(): void {
    const keys = this.view();
    const text = JSON.stringify(keys);
    if (text === this.#published) return;
    this.#published = text;
    this.#deps.events.publish({ type: 'gossip-keys', keys });
  }
}

function namesOf({ keys }: KeyRing): string {
  return keys.map(({ fingerprint }) => fingerprint).join();
}
