import {
  type KeyHolderView,
  type KeySettings,
  type KeySetView,
  keySettingsOf,
  type Logger,
  listed,
  mostSigningKeys,
  type OperationInput,
  type SerialQueue,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { type KeySet, keyIn } from '../../records/signing-keys/key-set.js';
import type { KeySetStore } from '../../records/signing-keys/key-set-store.js';
import {
  advance,
  dueAt,
  hasRoom,
  publish,
  replaceAll,
  rotatesAt,
  withSettings,
} from '../../records/signing-keys/machine.js';
import type { NodeNeeds } from '../certificate-delivery/node-needs.js';
import { gatherTime } from '../nodes/gather-time.js';
import type { Nodes } from '../nodes/nodes.js';
import { type KeyEvent, keyEvents } from './events.js';
import { FixedCertificates } from './fixed-certificates.js';
import { holdersOn } from './holders.js';
import { keySetView } from './view.js';

export interface SigningKeysDeps {
  readonly keySetStore: KeySetStore;
  readonly nodes: Pick<Nodes, 'places' | 'measured' | 'connection' | 'onChange' | 'ask'>;
  readonly needs: Pick<NodeNeeds, 'servicesWithKeySet'>;
  /** The active revision, then a newer one that wasn't rolled back. */
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  /** The queue of commits. */
  readonly queue: SerialQueue;
  /** While true, no step is taken: this controller isn't the active one, or its data is in doubt. */
  readonly isPaused: () => boolean;
  readonly timeline: { add(event: KeyEvent & { kind: 'signing-key' }): void };
  readonly logger: Logger;
  readonly now: () => number;
}

/** Reports within this time are judged together, in ms. */
const gatherMs = 100;
/** The longest time between two looks, in ms. Specs, pauses and the wall clock change without notice. */
const longestMs = 5000;

/** Rotates the signing keys, by their schedules and on request. It only exists while the controller leads. */
export class SigningKeys {
  readonly #deps: SigningKeysDeps;
  readonly #fixed: FixedCertificates;
  #unsubscribe: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** By `performance.now()`. */
  #looksAt = Number.POSITIVE_INFINITY;
  #looking: Promise<void> = Promise.resolve();

  constructor(deps: SigningKeysDeps) {
    this.#deps = deps;
    this.#fixed = new FixedCertificates(deps);
  }

  async start(): Promise<void> {
    const { keySetStore, nodes, timeline } = this.#deps;
    this.#unsubscribe = keySetStore.onChange((before, after) => {
      for (const event of after ? keyEvents(before, after) : [])
        timeline.add({ kind: 'signing-key', ...event });
      this.#lookIn(gatherMs);
    });
    const look = (): void => this.#lookIn(gatherTime(gatherMs, nodes.places().length));
    nodes.onChange(look, ['presence', 'target', 'supply']);
    this.#lookIn(longestMs);
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    clearTimeout(this.#timer);
    await this.#looking;
  }

  list(): KeySetView[] {
    return this.#deps.keySetStore.list().map(({ name }) => this.get(name));
  }

  /** @throws ShoalError `not_found` */
  get(name: string): KeySetView {
    const set = this.#deps.keySetStore.require(name);
    const fixedCertificates = this.#fixed.known(name);
    return {
      ...keySetView(set, this.#holders(set), this.#deps.now()),
      ...(fixedCertificates && { fixedCertificates }),
    };
  }

  /** @throws ShoalError `not_found`, `resource_exhausted`, `failed_precondition` without secrets.key */
  async rotate({ name, now: isAtOnce }: OperationInput<'key.rotate'>, actor: Actor): Promise<KeySetView> {
    const { keySetStore, queue } = this.#deps;
    await queue.run(async () => {
      await this.#followSpec(keySetStore.require(name));
      const set = keySetStore.require(name);
      if (isAtOnce === true) await this.#addKey(set, replaceAll, actor.name);
      else if (hasRoom(set)) await this.#addKey(set, publish, actor.name);
      else if (keyIn(set, 'next') === undefined) {
        throw new ShoalError(
          'signing-keys-too-many',
          `Signing key "${name}" already has ${mostSigningKeys} keys`,
          {
            hint: `Wait until the oldest one is removed. To see when: shoal key show ${name}`,
          },
        );
      }
    });
    await this.#fixed.ask(name, this.#holders(keySetStore.require(name)));
    return this.get(name);
  }

  /** @throws ShoalError `not_found`, `failed_precondition` */
  remove(name: string, { name: by }: Actor): Promise<void> {
    const { keySetStore, queue, timeline } = this.#deps;
    return queue.run(async () => {
      const nodes = [...new Set(this.#holders(keySetStore.require(name)).map(({ node }) => node))];
      if (nodes.length > 0 || (await this.#declared(name)) !== undefined) {
        const why = nodes.length > 0 ? `is used on ${listed(nodes, 5)}` : 'is declared in the spec';
        throw new ShoalError('signing-key-in-use', `Signing key "${name}" ${why}`, {
          hint: ({ Apply }) => `${Apply} a spec without it first, and wait until all nodes run that.`,
        });
      }
      await keySetStore.remove(name);
      timeline.add({ kind: 'signing-key', by, text: `${by} removed signing key ${name}` });
    });
  }

  #lookIn(ms: number): void {
    const { keySetStore, queue } = this.#deps;
    const at = performance.now() + ms;
    if (this.#unsubscribe === undefined || at >= this.#looksAt || keySetStore.list().length === 0) return;
    clearTimeout(this.#timer);
    this.#looksAt = at;
    this.#timer = setTimeout(() => {
      this.#looksAt = Number.POSITIVE_INFINITY;
      this.#looking = queue.run(() => this.#look());
    }, ms).unref();
  }

  async #look(): Promise<void> {
    const { keySetStore, isPaused, logger, now } = this.#deps;
    const startedAt = now();
    for (const { name } of keySetStore.list()) {
      if (this.#unsubscribe === undefined || isPaused()) break;
      await this.#takeSteps(name).catch((err: unknown) => {
        logger.error({ err, signingKey: name }, 'signing key not rotated; trying again');
      });
    }
    const times = keySetStore
      .list()
      .flatMap((set) => [rotatesAt(set), ...set.keys.map((key) => dueAt(set, key))]);
    const waits = times.flatMap((at) => (at !== null && at > startedAt ? Math.max(at - now(), 0) : []));
    this.#lookIn(Math.min(longestMs, ...waits));
  }

  async #takeSteps(name: string): Promise<void> {
    const { keySetStore, now } = this.#deps;
    await this.#followSpec(keySetStore.require(name));
    await this.#change(keySetStore.require(name), (set) =>
      set.keys.length === 1 ? set : advance(set, this.#holders(set), now()),
    );
    const set = keySetStore.require(name);
    if ((rotatesAt(set) ?? Number.POSITIVE_INFINITY) > now()) return;
    if (await this.#fixed.areAbsent(name, this.#holders(set), () => this.#lookIn(0)))
      await this.#addKey(set, publish, 'controller');
  }

  /** A set that is no longer declared loses its schedule. */
  async #followSpec(known: KeySet): Promise<void> {
    const settings = (await this.#declared(known.name)) ?? { ...known.settings, rotateEveryMs: null };
    await this.#change(known, (set) => withSettings(set, settings, this.#deps.now()));
  }

  /** Most looks change nothing, and needn't read the store. */
  async #change(known: KeySet, change: (set: KeySet) => KeySet): Promise<void> {
    if (change(known) !== known) await this.#deps.keySetStore.change(known.name, change);
  }

  async #addKey({ name, settings }: KeySet, add: typeof publish, by: string): Promise<void> {
    const { keySetStore, now } = this.#deps;
    const key = await keySetStore.createKey(name, settings.algorithm, by);
    await keySetStore.change(name, (set) => add(set, key, now()));
  }

  async #declared(name: string): Promise<KeySettings | undefined> {
    const entries = (await this.#deps.revisionsInUse()).flatMap(({ spec }) =>
      Object.entries(spec.signingKeys ?? {}),
    );
    const declared = new Map(entries).get(name);
    return declared && keySettingsOf(declared);
  }

  #holders(set: KeySet): KeyHolderView[] {
    const { nodes, needs } = this.#deps;
    return nodes.places().flatMap(({ name: node }) =>
      holdersOn(set, {
        node,
        isConnected: nodes.connection(node)?.begun === true,
        services: needs.servicesWithKeySet(node, set.name),
        reported: nodes.measured(node)?.supply?.keySets ?? [],
      }),
    );
  }
}
