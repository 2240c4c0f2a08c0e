import { isIPv6, SocketAddress } from 'node:net';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { signDocument, verifyDocument } from '../../wire/identity/signing.js';
import { compressContent, decompressContent } from './compressed-content.js';

/** Where an enrolled node is, according to the controller. */
export interface ListedNode {
  readonly site: string;
  /** See `normalHost`. Empty: the controller doesn't know it yet. */
  readonly host: string;
}

/** The enrolled nodes, or changes to them. */
export interface NodeListChange {
  /** Identifies the list after this change. */
  readonly digest: string;
  /** Digest of the list that it changes. Empty: it has the whole list. */
  readonly base: string;
  /** By name. Null removes a node. */
  readonly nodes: Readonly<Record<string, ListedNode | null>>;
}

/** `NodeList` in proto/shoal/v1/link.proto. */
export interface SignedNodeList {
  readonly compressed: Buffer;
  readonly signature: Buffer;
}

const kind = 'node-list';

/** Signs with the cluster's key for manifests. The result is the same for all nodes. */
export function signNodeList(change: NodeListChange, privateKeyPem: string): SignedNodeList {
  const { payload, signature } = signDocument({ kind, ...change }, privateKeyPem);
  return { compressed: compressContent(payload), signature };
}

/** @throws ShoalError if it is damaged, has another signature, or is another kind of document */
export function verifyNodeList(
  { compressed, signature }: SignedNodeList,
  publicKeyPem: string,
): NodeListChange {
  const document = { payload: decompressContent(compressed), signature };
  const found = verifyDocument<NodeListChange & { kind?: string }>(document, publicKeyPem, 'node list');
  if (found.kind !== kind)
    throw new ShoalError('signature-invalid', 'The signed document is not a node list');
  return found;
}

/** One spelling for each IP address. */
export function normalHost(host: string): string {
  if (!host.includes(':') || !isIPv6(host)) return host;
  return new SocketAddress({ address: host, family: 'ipv6' }).address.replace(/^::ffff:(?=.*\.)/, '');
}
