import {
  type GatePolicy,
  type Logger,
  type Manifest,
  neededSecrets,
  rolloutSettings,
  type SealedSecret,
  ShoalError,
  serviceHash,
} from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import {
  type DeltaBase,
  type OfferCount,
  type OfferedDocument,
  OfferedDocuments,
} from '../../records/manifests/offered-document.js';
import type { StoredValue, Vault } from '../../records/vault/vault.js';
import { gateOf, offeredGate } from './gate.js';
import { awaitedUpgrade, type Entry } from './node-entry.js';
import { isOutstanding } from './presence.js';
import { type MeasuredState, needsOffer } from './report.js';
import type { TargetPart } from './service-targets.js';
import { partsOf } from './service-targets.js';
import type { Session } from './session.js';
import type { Targets } from './targets.js';
import { desiredManifest } from './targets.js';

export interface OffersDeps {
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly manifests: Pick<Manifests, 'mixed' | 'held' | 'prepare' | 'sign' | 'signHead' | 'spec'>;
  readonly vault: Pick<Vault, 'sealFor' | 'sealedBytes'>;
  readonly logger: Logger;
}

/** Nodes that may share a signature with the one whose turn it is. */
export type NextEntries = () => readonly Entry[];

/** The gate that a rollout has for a part. `changed`: the part's services that the node runs in another version. */
export type RolloutGate = (
  part: TargetPart,
  manifest: Manifest,
  changed: readonly string[],
) => GatePolicy | undefined;

/** How many unconfirmed offers are remembered for each connection, since each may become the base of a delta. */
const keptOffers = 3;

/** An agent takes messages of 16 MiB, and an offer also has the manifest. */
const mostSecretBytes = 15 * 1024 * 1024;

/** Offers nodes their target manifests. */
export class Offers {
  readonly #deps: OffersDeps;
  readonly #documents: OfferedDocuments;
  /** The last manifests offered on each connection. One with services from several revisions can't be compiled again. */
  readonly #offered = new WeakMap<Session, readonly DeltaBase[]>();
  readonly #supplies: ((session: Session) => boolean)[] = [];
  #gate: RolloutGate = () => undefined;
  /**
   * Manifests offered since the start, complete or as a delta. `bytes`: size of the signed documents as sent.
   */
  readonly counts: Readonly<Record<'full' | 'delta', OfferCount>> = {
    full: { offers: 0, bytes: 0 },
    delta: { offers: 0, bytes: 0 },
  };

  constructor(deps: OffersDeps) {
    this.#deps = deps;
    this.#documents = new OfferedDocuments(deps.manifests);
  }

  /**
   * The node's target manifest; undefined if it has no target, or the error if the manifest can't be
   * compiled.
   */
  desired({ record }: Pick<Entry, 'record'>): CompiledManifest | ShoalError | undefined {
    return desiredManifest(record, this.#deps);
  }

  /** `supply` runs before each decision, and sends what manifests need. While it returns false, offers wait. */
  supplyWith(supply: (session: Session) => boolean): void {
    this.#supplies.push(supply);
  }

  /** Where `gate` has no answer, the gate follows from the spec alone. */
  gateWith(gate: RolloutGate): void {
    this.#gate = gate;
  }

  /** Offers the node its target manifest if it needs it. `next`: nodes whose turn follows. Default: none. */
  reconcile(entry: Entry, next: NextEntries = () => []): void {
    const { session, measured, record } = entry;
    if (session === null || measured === null) return;
    if (!this.#supplies.every((supply) => supply(session)) || awaitedUpgrade(entry)) return;
    const { targets, manifests } = this.#deps;
    const [target, desired] = [targets.get(record.name), this.desired(entry)];
    if (target === undefined || desired === undefined || ShoalError.is(desired)) return;
    const { hash, manifest } = desired;
    const what = { hash, revision: manifest.revision, attempt: target.attempt };
    if (!needsOffer(what, measured, isOutstanding(entry))) return;
    const names = manifest.services.map(({ name }) => name);
    const parts = partsOf(target, names, targets.good);
    const key = JSON.stringify([what, parts.map((part) => [part.revision, part.attempt])]);
    const isSent = session.offer(key, () => ({
      ...what,
      secrets: this.sealed(session, manifest),
      parts: parts.map((part) => ({
        services: [...part.names],
        revision: part.revision,
        attempt: part.attempt,
        gate: this.#gateAt(manifest, part, changedBy(part, parts, manifest, measured)),
      })),
      mixed: manifests.held(record, manifest.revision, hash) === undefined,
      ...this.#documentFor(entry, session, desired, next),
    }));
    if (isSent) this.#deps.logger.info({ node: record.name, ...what }, 'manifest offered');
  }

  /** @throws ShoalError if the manifest's secrets are too large for an offer */
  check(next: CompiledManifest): void {
    const { vault } = this.#deps;
    const { node, services } = next.manifest;
    const used = services.flatMap(neededSecrets);
    const sizes = new Map(used.map(({ name, version }) => [name, vault.sealedBytes(name, version)]));
    if ([...sizes.values()].reduce((sum, bytes) => sum + bytes, 0) <= mostSecretBytes) return;
    const text = `The secrets of node ${node} are larger than ${mostSecretBytes / 1024 ** 2} MiB together`;
    throw new ShoalError('secrets-too-many', text, {
      hint: 'Move services with large secrets to other nodes.',
    });
  }

  #gateAt(manifest: Manifest, part: TargetPart, changed: readonly string[]): GatePolicy {
    return offeredGate(part, () => {
      const policy = rolloutSettings(this.#deps.manifests.spec(part.revision), part.names);
      // Outside of its rollout, the paths that were accepted for a revision are no longer known.
      return this.#gate(part, manifest, changed) ?? gateOf(policy, {}, part.batch);
    });
  }

  /** The signed manifest, as a delta if that is smaller. */
  #documentFor(
    { record, measured }: Entry,
    session: Session,
    desired: CompiledManifest,
    next: NextEntries,
  ): OfferedDocument['form'] {
    const { manifests } = this.#deps;
    const sent = this.#offered.get(session) ?? [];
    // An offer that the agent hasn't confirmed may have been replaced before it was sent.
    const at = sent.findLastIndex(({ hash }) =>
      [measured?.runningHash, measured?.convergingHash].includes(hash),
    );
    const confirmed = sent[at];
    const base =
      (measured && manifests.held(record, measured.runningRevision, measured.runningHash)) ?? confirmed;
    const open = [...sent.slice(at + 1), { hash: desired.hash, content: desired.content }].slice(-keptOffers);
    this.#offered.set(session, confirmed ? [confirmed, ...open] : open);
    const { form, bytes } = session.wantsWhole
      ? this.#documents.whole(desired)
      : this.#documents.choose(desired, base, () => this.#sharing(next()));
    const count = this.counts[form.delta ? 'delta' : 'full'];
    count.offers += 1;
    count.bytes += bytes;
    return form;
  }

  /** The target manifests of the connected nodes, which may share a head. */
  #sharing(entries: readonly Entry[]): CompiledManifest[] {
    return entries.flatMap((entry) => {
      const desired = entry.session && !awaitedUpgrade(entry) ? this.desired(entry) : undefined;
      return desired === undefined || ShoalError.is(desired) ? [] : [desired];
    });
  }

  /**
   * Prepares the revision that a node runs, to send deltas later. It may no longer be in the store, in which
   * case complete manifests are sent.
   */
  prepareBase(revision: number): void {
    this.#deps.manifests.prepare(revision).catch(() => undefined);
  }

  /**
   * The manifest's secrets, encrypted for the connected node. Secrets that can't be encrypted are logged and
   * left out; the node then reports them as missing. `unstored`: see `Vault.sealFor`.
   */
  sealed(session: Session, manifest: Manifest, unstored?: readonly StoredValue[]): SealedSecret[] {
    const { vault, logger } = this.#deps;
    const hasSecrets = manifest.services.some((service) => neededSecrets(service).length > 0);
    if (!hasSecrets || session.publicKey === undefined) return [];
    try {
      return vault.sealFor(manifest, session.publicKey, unstored);
    } catch (error) {
      logger.error({ err: error, node: session.node, revision: manifest.revision }, 'secrets not sent');
      return [];
    }
  }
}

function changedBy(
  part: TargetPart,
  parts: readonly TargetPart[],
  { services }: Manifest,
  { changes = [] }: MeasuredState,
): string[] {
  const running = new Map(changes.map(({ service, runningHash }) => [service, runningHash]));
  const named = new Set(part.names.length > 0 ? part.names : parts.flatMap(({ names }) => names));
  const own = services.filter(({ name }) => named.has(name) === part.names.length > 0);
  return own.filter((one) => running.get(one.name) !== serviceHash(one)).map(({ name }) => name);
}
