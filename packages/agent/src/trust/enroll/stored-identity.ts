import { createPrivateKey, X509Certificate } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import { type Identity__Output, readIfExists, SerialQueue, ShoalError } from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { isLost, mirrorOf, removeMirrored, writeMirrored } from '../../host/mirrored-file.js';

/** This node's identity in its cluster: the result of enrollment, and the key that never leaves the host. */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly node: string;
  /** The name before the last rename. */
  readonly formerNode?: string;
  /** The IP address that an operator chose. Absent or empty: automatic. */
  readonly chosenAddress?: string;
  readonly keyPem: string;
  readonly certificatePem: string;
  readonly caPem: string;
  readonly manifestPublicKeyPem: string;
  /** Base64, the primary key first. */
  readonly gossipKeys: readonly string[];
  readonly gossipSeeds: readonly string[];
  /** When the certificate was received, milliseconds since the epoch. */
  readonly issuedAt: number;
  /** Expiry of the certificate, milliseconds since the epoch. */
  readonly expiresAt: number;
  /** Absent until the controller has sent its addresses. */
  readonly controller?: KnownController;
}

/** What a node remembers about the controller that manages its cluster. */
export interface KnownController {
  /** The newest signed claim, which contains the addresses. */
  readonly claim: string;
  /** Where the claim's holder last accepted this node. */
  readonly address: string | undefined;
  /** cluster.controller at that time. */
  readonly configured: string;
}

/** Where the controller was last reached. If the operator has changed cluster.controller since, that counts. */
export function confirmedAddress(known: KnownController | undefined, configured: string): string | undefined {
  return known?.configured === configured ? known.address : configured;
}

/** Stores the identity in a file that only the agent's user can read. */
export class IdentityFile {
  readonly #path: string;
  readonly #asidePath: string;
  readonly #saving = new SerialQueue();

  constructor(dataDir: string) {
    this.#path = dataFile(dataDir, 'identity');
    this.#asidePath = `${this.#path}.left`;
  }

  /** The identity; undefined if this node never enrolled. Throws `failed_precondition` for a damaged file. */
  async load(): Promise<NodeIdentity | undefined> {
    return await read(this.#path);
  }

  get isLost(): boolean {
    return isLost(this.#path);
  }

  /** Keeps the identity for when the node returns to the same cluster. */
  async putAside(): Promise<void> {
    await this.#saving.idle();
    await rm(mirrorOf(this.#path), { force: true });
    await rename(this.#path, this.#asidePath);
  }

  /**
   * Restores the identity that `putAside` kept. Undefined if there is none of this cluster (undefined: any)
   * with a valid certificate.
   */
  async restore(clusterId: string | undefined, now: number): Promise<NodeIdentity | undefined> {
    const left = await read(this.#asidePath).catch(() => undefined);
    if (left === undefined || now >= left.expiresAt) return undefined;
    if (clusterId !== undefined && left.clusterId !== clusterId) return undefined;
    await rename(this.#asidePath, this.#path);
    return left;
  }

  /** Deletes the identity that `putAside` kept. */
  async forgetAside(): Promise<void> {
    await rm(this.#asidePath, { force: true });
  }

  /** Saves the identity; the last of several calls wins. */
  save(identity: NodeIdentity): Promise<void> {
    const encode = (content: object): string => `${JSON.stringify(content, null, 2)}\n`;
    return this.#saving.run(() => writeMirrored(this.#path, identity, encode));
  }

  /** Deletes the identity, and every file with an earlier key. */
  async remove(): Promise<void> {
    await this.#saving.idle();
    await removeMirrored(this.#path);
  }
}

/** Throws for a damaged file. */
export function parseIdentity(text: string): NodeIdentity {
  const { serial: _, ...identity } = JSON.parse(text) as NodeIdentity & { readonly serial?: number };
  new X509Certificate(identity.certificatePem);
  createPrivateKey(identity.keyPem);
  return identity;
}

async function read(path: string): Promise<NodeIdentity | undefined> {
  const text = await readIfExists(path);
  if (text === undefined) return undefined;
  try {
    return parseIdentity(text);
  } catch (cause) {
    throw new ShoalError('node-identity-damaged', `${path} is damaged`, {
      hint: 'restart the agent, which restores it from its copy or says what else to do',
      cause,
    });
  }
}

/**
 * The identity in the controller's answer, with the key for its certificate. Throws `internal` if the answer
 * has no certificate.
 */
export function identityOf(answer: Identity__Output, keyPem: string, now: number): NodeIdentity {
  const certificate = certificateOf(answer.certificatePem);
  return {
    clusterId: answer.clusterId,
    clusterName: answer.clusterName,
    node: answer.node,
    keyPem,
    certificatePem: answer.certificatePem,
    caPem: answer.caPem,
    manifestPublicKeyPem: answer.manifestPublicKeyPem,
    gossipKeys: answer.gossipKeys.map((key) => key.toString('base64')),
    gossipSeeds: answer.gossipSeeds,
    issuedAt: now,
    expiresAt: Date.parse(certificate.validTo),
  };
}

function certificateOf(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (cause) {
    throw new ShoalError('internal', "the controller's answer contains no readable certificate", { cause });
  }
}

/** The gossip keys as bytes, the primary first. */
export function gossipKeysOf({ gossipKeys }: NodeIdentity): Buffer[] {
  return gossipKeys.map((key) => Buffer.from(key, 'base64'));
}

/** When to renew the certificate: after two thirds of its lifetime, milliseconds since the epoch. */
export function renewalDue(identity: Pick<NodeIdentity, 'issuedAt' | 'expiresAt'>): number {
  return identity.issuedAt + ((identity.expiresAt - identity.issuedAt) * 2) / 3;
}
