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

/** One head for several nodes that get the same content at the same time, so that one signature is enough. */
export interface SharedHead extends Omit<ManifestHead, 'kind' | 'node'> {
  readonly kind: 'shared-manifest-head';
  readonly nodes: readonly string[];
}

/** Creates the head for these nodes, whose manifests differ from this one only by their names. */
export function sharedHead(
  { clusterId, revision }: Manifest,
  content: string,
  nodes: readonly string[],
): SharedHead {
  return { kind: 'shared-manifest-head', clusterId, content, nodes, revision };
}

/**
 * What a head means for a node. A head for a single node is returned as it is.
 * @throws ShoalError `permission_denied` if a shared head doesn't list the node
 */
export function headFor(head: ManifestHead | SharedHead, node: string): ManifestHead {
  if (head.kind !== 'shared-manifest-head') return head;
  const { clusterId, content, nodes, revision } = head;
  if (nodes.some((name) => name === node))
    return { kind: 'manifest-head', clusterId, content, node, revision };
  throw new ShoalError('offer-other-node', `the manifest is for nodes ${nodes.join(', ')}, not ${node}`);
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
