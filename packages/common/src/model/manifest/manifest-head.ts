import { ShoalError } from '../../base/errors/shoal-error.js';
import type { Manifest } from './manifest.js';
import { contentHash } from './manifest-content.js';

/**
 * Identifies the content of one node's manifest. It is signed instead of the whole manifest if the content is
 * sent as a delta. It is short, so signing it for thousands of nodes is cheap, and it contains the content's
 * hash. No other signed document has a `kind`, and this one has no `format`.
 */
export interface ManifestHead {
  readonly kind: 'manifest-head';
  readonly clusterId: string;
  /** Content hash, hex. */
  readonly content: string;
  readonly node: string;
  readonly revision: number;
}

/** Creates the head of a manifest with this content hash. */
export function manifestHead({ clusterId, node, revision }: Manifest, content: string): ManifestHead {
  return { kind: 'manifest-head', clusterId, content, node, revision };
}

/**
 * Builds the manifest from its head, whose signature was checked, and its content.
 *
 * @throws ShoalError `invalid_input` if it isn't a manifest head or the content's hash differs; the content
 * isn't parsed before
 */
export function manifestOfHead(head: ManifestHead, content: Buffer): Manifest {
  const { kind, clusterId, node, revision } = head;
  if (kind !== 'manifest-head')
    throw new ShoalError('manifest-head-invalid', "the signed document isn't a manifest head");
  if (contentHash(content) !== head.content) {
    throw new ShoalError('manifest-content-mismatch', "the manifest's content doesn't match the signed hash");
  }
  return Object.assign(JSON.parse(content.toString('utf8')) as Manifest, { clusterId, node, revision });
}
