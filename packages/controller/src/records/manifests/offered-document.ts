import {
  compressContent,
  type DeltaPart,
  deltaBytes,
  makeDelta,
  type Offer,
  type SignedDocument,
} from '@shoal/common';
import type { CompiledManifest } from './compiler.js';
import type { Manifests } from './manifests.js';

/** How many deltas are cached; beyond that, all are dropped and computed again. */
const keptDeltas = 2000;
/**
 * Largest size of one node's signed head, which is sent with a delta, in bytes: names have at most 63 characters, and
 * the rest is hashes.
 */
const headBytes = 400;

/**
 * Smallest content that is compressed, in bytes. A connection's TLS buffer grows to its longest message, and
 * never shrinks.
 */
const compressedFrom = 8 * 1024;

/** How a signed manifest is sent: complete, compressed, or as a delta to one that the node has. */
export interface OfferedDocument {
  readonly form: Pick<Offer, 'manifest' | 'compressed' | 'delta'>;
  readonly bytes: number;
}

/** A manifest that a node has. */
export type DeltaBase = Pick<CompiledManifest, 'hash' | 'content'>;

/** Offers since the start. */
export interface OfferCount {
  offers: number;
  bytes: number;
}

/** A delta that nodes with the same change share. */
interface SharedDelta {
  readonly parts: (DeltaPart & { readonly insert: Buffer })[];
  readonly bytes: number;
}

/** The manifests of the nodes that get their offers next. */
export type NextManifests = () => readonly CompiledManifest[];

/** Creates deltas and compressed contents, once for all nodes with the same change. */
export class OfferedDocuments {
  readonly #signer: Pick<Manifests, 'sign' | 'signHead'>;
  readonly #deltas = new Map<string, SharedDelta>();
  /** By content. */
  readonly #compressed = new WeakMap<Buffer, Buffer>();
  /** By content: the head that was signed for an earlier node's offer, and the other nodes for which it is valid. */
  readonly #heads = new WeakMap<Buffer, { head: SignedDocument; revision: number; nodes: Set<string> }>();

  constructor(signer: Pick<Manifests, 'sign' | 'signHead'>) {
    this.#signer = signer;
  }

  /** Chooses the smallest form. `base`: undefined if the node's manifest is unknown. */
  choose(compiled: CompiledManifest, base: DeltaBase | undefined, next: NextManifests): OfferedDocument {
    const size = compiled.content.length;
    const shared = base === undefined ? undefined : this.#sharedDelta(base, compiled);
    if (base === undefined || shared === undefined || shared.bytes + headBytes >= size) {
      return size >= compressedFrom ? this.#compress(compiled, next) : this.whole(compiled);
    }
    const head = this.#head(compiled, next);
    const bytes = shared.bytes + (head.payload?.length ?? 0);
    return { form: { delta: { base: base.hash, size, parts: shared.parts, head } }, bytes };
  }

  /** The plain form, for a node on which another one has failed. */
  whole(compiled: CompiledManifest): OfferedDocument {
    const manifest = this.#signer.sign(compiled);
    return { form: { manifest }, bytes: manifest.payload?.length ?? 0 };
  }

  #compress(compiled: CompiledManifest, next: NextManifests): OfferedDocument {
    const content = this.#compressed.get(compiled.content) ?? compressContent(compiled.content);
    this.#compressed.set(compiled.content, content);
    const head = this.#head(compiled, next);
    return { form: { compressed: { head, content } }, bytes: content.length + (head.payload?.length ?? 0) };
  }

  #head(compiled: CompiledManifest, next: NextManifests): SignedDocument {
    const { node, revision } = compiled.manifest;
    const known = this.#heads.get(compiled.content);
    if (known?.revision === revision && known.nodes.delete(node)) return known.head;
    const alike = next().filter(
      ({ hash, manifest }) => hash === compiled.hash && manifest.revision === revision,
    );
    const others = alike.map(({ manifest }) => manifest.node);
    const head = this.#signer.signHead(compiled, others);
    const shared = { head, revision, nodes: new Set(others) };
    for (const { content } of alike) this.#heads.set(content, shared);
    return head;
  }

  #sharedDelta(base: DeltaBase, { hash, content }: CompiledManifest): SharedDelta {
    const key = `${base.hash}/${hash}`;
    const known = this.#deltas.get(key);
    if (known !== undefined) return known;
    const made = makeDelta(base.content, content);
    const parts = made.map(({ insert, from, length }) => ({ insert: Buffer.from(insert), from, length }));
    const shared = { parts, bytes: deltaBytes(parts) + base.hash.length };
    if (this.#deltas.size >= keptDeltas) this.#deltas.clear();
    this.#deltas.set(key, shared);
    return shared;
  }
}
