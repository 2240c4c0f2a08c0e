import { isIPv6, SocketAddress } from 'node:net';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { signDocument, verifyDocument } from '../../wire/identity/signing.js';
import { compressContent, decompressContent } from './compressed-content.js';

/** Where an enrolled node is, according to the controller. */
export interface ListedNode {
  readonly site: string;
  /** Absent: none. */
  readonly labels?: readonly string[];
  /** See `normalHost`. Empty: the controller doesn't know it yet. */
  readonly host: string;
  /** Its address in a private network, if that isn't `host`. Only while the cluster uses it. */
  readonly privateHost?: string;
  /** A router forwards `host` to `privateHost`, port by port. */
  readonly isTranslated?: true;
  /** Its public key for the tunnel, in Base64. */
  readonly key?: string;
}

/**
 * The steps to an encrypted cluster, in order. No node is ever more than one of them ahead of another.
 *
 * - `trial`: the tunnel only carries probes.
 * - `moved`: the services' traffic is sent through it.
 * - `on`: plain traffic between nodes is refused.
 */
export const tunnelPhases = ['off', 'trial', 'moved', 'on'] as const;
export type TunnelPhase = (typeof tunnelPhases)[number];

/** How nodes reach each other's services. */
export interface NetworkPlan {
  readonly phase: TunnelPhase;
  /** Rises with each phase. A node ignores a lower one, so a restored controller can't turn the tunnel off. */
  readonly serial: number;
  readonly port: number;
  readonly mtu: number;
  /** The ports of SSH, the gossip and the controllers, whose traffic is never redirected. */
  readonly outside: readonly number[];
  readonly privateAddresses: boolean;
}

/** What `network` in a spec means by default. */
export const tunnelDefaults = { port: 9894, mtu: 1380 } as const;

/** The UDP port on which agents answer each other's probes, inside the tunnel. */
export const tunnelProbePort = 9892;

/** Whether a text is a key of WireGuard. */
export const isTunnelKey = (text: string): boolean => /^[A-Za-z0-9+/]{43}=$/.test(text);

/** The enrolled nodes, or changes to them. */
export interface NodeListChange {
  /** Identifies the list after this change. */
  readonly digest: string;
  /** Digest of the list that it changes. Empty: it has the whole list. */
  readonly base: string;
  /** By name. Null removes a node. */
  readonly nodes: Readonly<Record<string, ListedNode | null>>;
  /** Absent: the controller is older, and nodes leave their network as it is. */
  readonly network?: NetworkPlan;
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

/**
 * The private addresses from which nodes connect to this one instead of from the addresses that they announce, by those.
 * `own`: this node's name.
 */
export function privateSources(
  list: ReadonlyMap<string, ListedNode> | undefined,
  own: string,
): Map<string, string> {
  const self = list?.get(own);
  const near = self?.isTranslated ? [...(list?.values() ?? [])].filter(({ site }) => site === self.site) : [];
  return new Map(
    near.flatMap(({ host, privateHost, isTranslated }) =>
      isTranslated && privateHost ? [[host, privateHost]] : [],
    ),
  );
}

/** These announced addresses with the private ones in `sources`, sorted. */
export function withPrivateSources(hosts: readonly string[], sources: ReadonlyMap<string, string>): string[] {
  return [...new Set(hosts.flatMap((host) => [host, sources.get(host) ?? host]))].sort();
}
