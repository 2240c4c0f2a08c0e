import { X509Certificate } from 'node:crypto';
import {
  type CertificateSupply__Output,
  type Challenges,
  type KeySetContent,
  keyForNode,
  keySetForNode,
  openWithKey,
  ShoalError,
  secretNamePattern,
} from '@shoal/common';
import type { NodeIdentity } from '../enroll/stored-identity.js';
import { type HeldKeySet, heldKeySetOf } from './held-key-set.js';

/** A version of a certificate, as the controller names it. */
export interface NamedVersion {
  readonly name: string;
  readonly version: string;
  /** The host names and IP addresses that it is valid for. */
  readonly hosts: readonly string[];
  /** Only this replicated service gets it, and it also has the service's peer name. Absent: services share it. */
  readonly service?: string;
}

/** See `ServiceIdentity` in proto/shoal/v1/link.proto. */
export interface ServiceIdentity {
  readonly service: string;
  readonly certificates: readonly string[];
  readonly required: boolean;
}

/** A certificate with its key, both as PEM. */
export interface KeyPair extends NamedVersion {
  readonly chain: string;
  readonly key: string;
}

/** What the controller supplies to this node's services. */
export interface CredentialBundle {
  readonly pairs: readonly KeyPair[];
  /** Certificates for which this node makes its own key. */
  readonly orders: readonly NamedVersion[];
  /** Default: none. */
  readonly identities?: readonly ServiceIdentity[];
  /** The cluster's CA for services, as PEM. Empty: keep the known one. */
  readonly ca: string;
  /** Its list of revoked certificates, as PEM. Absent: keep the known one. */
  readonly crl?: string;
  /** Absent: keep the known ones. */
  readonly challenges?: Challenges | undefined;
  /** Default: none. */
  readonly keySets?: readonly HeldKeySet[];
}

/** A certificate that this node has. */
export interface HeldCertificate extends KeyPair {
  /** Names its file: the version, or the serial number if this node made the key. */
  readonly id: string;
  /** When it expires, in ms since the epoch. */
  readonly notAfter: number;
  /** Only if this node made the key. Times are by this host's clock, in ms since the epoch. */
  readonly issued?: { readonly order: string; readonly at: number; readonly renewAt: number };
}

/** What services get in versions, outside of revisions. */
export type VersionedCredential = HeldCertificate | HeldKeySet;

export function isKeySet(held: VersionedCredential): held is HeldKeySet {
  return 'set' in held;
}

export function isCertificate(held: VersionedCredential): held is HeldCertificate {
  return !isKeySet(held);
}

/** Versions with the same slot replace each other. No name contains `@`. */
export function slotOf({ name, service }: { readonly name: string; readonly service?: string }): string {
  return service === undefined ? name : `${name}@${service}`;
}

export const noSupply: CredentialBundle = { pairs: [], orders: [], ca: '' };

/** A supplied certificate as this node keeps it. Throws if the chain can't be read. */
export function heldOf(pair: KeyPair): HeldCertificate {
  return { ...pair, id: pair.version, notAfter: Date.parse(new X509Certificate(pair.chain).validTo) };
}

/**
 * Decrypts the keys that the controller encrypted for this node.
 * @throws ShoalError `permission_denied` if one was altered or is for another node, `invalid_input`
 */
export function openSupply(
  { certificates, caPem, crlPem, challenges, keySets: sealedSets, identities }: CertificateSupply__Output,
  { clusterId, node, keyPem }: Pick<NodeIdentity, 'clusterId' | 'node' | 'keyPem'>,
): CredentialBundle {
  const pairs: KeyPair[] = [];
  const orders: NamedVersion[] = [];
  for (const { name, version, hosts, chain, sealedKey } of certificates) {
    // Both become parts of a path.
    expect(new RegExp(secretNamePattern), 'the name of a certificate', [name]);
    expect(/^\w{1,64}$/, 'the version of a certificate', [version]);
    if (chain === '') orders.push({ name, version, hosts });
    else {
      const what = `the key of certificate "${name}" that the controller sent`;
      const key = openWithKey(sealedKey, keyPem, keyForNode(clusterId, node, name, version), what);
      pairs.push({ name, version, hosts, chain, key });
    }
  }
  const keySets = sealedSets.map(({ name, version, sealed }) => {
    expect(new RegExp(secretNamePattern), 'the name of a signing key', [name]);
    const what = `signing key "${name}" that the controller sent`;
    const text = openWithKey(sealed, keyPem, keySetForNode(clusterId, node, name, version), what);
    return heldKeySetOf(name, version, JSON.parse(text) as KeySetContent);
  });
  const opened = {
    pairs,
    orders,
    ...(identities.length > 0 && { identities }),
    ca: caPem,
    ...(crlPem && { crl: crlPem }),
    ...(keySets.length === 0 ? {} : { keySets }),
  };
  if (!challenges) return opened;
  const { thumbprint, hosts } = challenges;
  // Templates write them into configuration files.
  expect(/^[\w-]*$/, 'the thumbprint of an ACME account', [thumbprint]);
  expect(/^[\w.:-]+$/, 'a host name', hosts);
  return { ...opened, challenges: { thumbprint, hosts } };
}

function expect(pattern: RegExp, what: string, texts: readonly string[]): void {
  const found = texts.find((text) => !pattern.test(text));
  if (found === undefined) return;
  throw new ShoalError(
    'certificate-supply-invalid',
    `expected ${what} from the controller, found ${JSON.stringify(found.slice(0, 80))}`,
  );
}
