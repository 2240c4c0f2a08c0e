import {
  applyDelta,
  contentHash,
  contentOfPayload,
  decompressContent,
  headFor,
  type Manifest,
  type ManifestDelta__Output,
  type ManifestHead,
  manifestOfHead,
  type Offer__Output,
  type SharedHead,
  ShoalError,
  type SignedDocument__Output,
  verifyDocument,
} from '@shoal/common';
import type { LeaseTrust } from '../../trust/lease/verify-lease.js';

/** Whose manifests are valid: signed with the cluster's key, for this cluster and node. */
export type Trust = LeaseTrust;

/** A verified manifest, with the bytes of its content hash. */
export interface VerifiedOffer {
  readonly manifest: Manifest;
  readonly content: Buffer;
  /** The hash of `content`. */
  readonly hash: string;
}

/** The content of a manifest by its hash; undefined if the node doesn't have it. */
export type ContentOf = (hash: string) => Buffer | undefined;

/**
 * Verifies a signed manifest. Throws `permission_denied` for another signature, cluster or node, and
 * `invalid_input` for an unsupported format.
 */
export function verifyManifest(document: SignedDocument__Output | null, trust: Trust): Manifest {
  if (document === null) throw new ShoalError('offer-incomplete', 'the offer contains no manifest');
  const manifest = verifyDocument<Manifest>(document, trust.manifestPublicKeyPem, 'manifest');
  checkAddressee(manifest, trust);
  return manifest;
}

function checkAddressee({ format, clusterId, node }: Manifest, trust: Trust): void {
  if (format !== 1) {
    throw new ShoalError(
      'offer-format-unknown',
      `the manifest has format ${String(format)}, this agent supports format 1`,
      {
        hint: 'upgrade the agent',
      },
    );
  }
  if (clusterId !== trust.clusterId) {
    throw new ShoalError(
      'offer-other-node',
      `the manifest is for cluster ${clusterId}, not ${trust.clusterId}`,
    );
  }
  if (node !== trust.node) {
    throw new ShoalError('offer-other-node', `the manifest is for node ${node}, not ${trust.node}`);
  }
}

/** Verifies a signed header, and only then builds the content for it. After any error, request the whole manifest. */
function verifyWithHead(
  signed: SignedDocument__Output | null,
  trust: Trust,
  build: () => Buffer,
): VerifiedOffer {
  if (signed === null) throw new ShoalError('offer-incomplete', 'the offer contains no signed header');
  const verified = verifyDocument<ManifestHead | SharedHead>(signed, trust.manifestPublicKeyPem, 'manifest');
  const head = headFor(verified, trust.node);
  const content = build();
  const manifest = manifestOfHead(head, content);
  checkAddressee(manifest, trust);
  return { manifest, content, hash: head.content };
}

/** Applies a delta to a manifest that this node has. */
function rebuildContent(delta: ManifestDelta__Output, contentOf: ContentOf): Buffer {
  const base = contentOf(delta.base);
  if (base === undefined) {
    throw new ShoalError(
      'offer-base-missing',
      `this node doesn't have manifest ${delta.base.slice(0, 12)}, which the delta is based on`,
    );
  }
  return applyDelta(base, delta.parts, delta.size);
}

function verifyWhole(document: SignedDocument__Output | null, trust: Trust): VerifiedOffer {
  const manifest = verifyManifest(document, trust);
  const content = contentOfPayload(manifest, document?.payload ?? new Uint8Array());
  return { manifest, content, hash: contentHash(content) };
}

function verifyAnyForm(
  { manifest, delta, compressed }: Offer__Output,
  trust: Trust,
  contentOf: ContentOf,
): VerifiedOffer {
  if (delta !== null) return verifyWithHead(delta.head, trust, () => rebuildContent(delta, contentOf));
  if (compressed) return verifyWithHead(compressed.head, trust, () => decompressContent(compressed.content));
  return verifyWhole(manifest, trust);
}

/**
 * The manifest of an offer, after checking signature, addressee, revision and content hash. Throws like
 * `verifyManifest`.
 */
export function verifyOffer(offer: Offer__Output, trust: Trust, contentOf: ContentOf): VerifiedOffer {
  const verified = verifyAnyForm(offer, trust, contentOf);
  const { manifest, hash } = verified;
  if (hash !== offer.hash || manifest.revision !== offer.revision) {
    throw new ShoalError(
      'offer-mismatch',
      `the offer of revision ${offer.revision} (${offer.hash.slice(0, 12)}) contains revision ${manifest.revision} (${hash.slice(0, 12)})`,
    );
  }
  return verified;
}
