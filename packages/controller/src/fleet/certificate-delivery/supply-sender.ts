import {
  type CertificateAuthority,
  type CertificateSupply,
  type Challenges,
  challengesDigest,
  keyForNode,
  type Logger,
  type SuppliedCertificate,
  sealForKey,
} from '@shoal/common';
import type { CertificateStore } from '../../records/certificates/certificate-store.js';
import type { ClusterCertificate, StoredCertificate } from '../../records/certificates/stored-certificate.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Session } from '../nodes/session.js';
import type { KeySetSupply } from './key-set-supply.js';
import type { NodeNeeds } from './node-needs.js';
import type { ServiceAuthority, Trust } from './service-authority.js';
import type { ServiceIdentities } from './service-identities.js';

export interface SupplySenderDeps {
  readonly clusterId: string;
  readonly certificateStore: Pick<CertificateStore, 'get' | 'unseal'>;
  readonly authority: Pick<ServiceAuthority, 'open' | 'trust'>;
  readonly needs: NodeNeeds;
  readonly identities: Pick<ServiceIdentities, 'of'>;
  readonly keySets: Pick<KeySetSupply, 'describe' | 'sealed'>;
  readonly nodes: Pick<Nodes, 'repeatOffers'>;
  readonly logger: Logger;
}

/** Certificates that exist only during a dry run, and the CA that issues them. */
export interface DryRunCertificates {
  readonly certificates: readonly ClusterCertificate[];
  readonly authority: CertificateAuthority;
}

/** How long nodes get no CA after it couldn't be read or created, in ms. */
const retryMs = 10_000;

/** Sends each connected node its certificates, signing keys and challenges, whenever they change. */
export class SupplySender {
  readonly #deps: SupplySenderDeps;
  /** Describes what was last sent on each connection. */
  readonly #sent = new WeakMap<Session, string>();
  /** Undefined: not known since the start, so nodes keep theirs. */
  challenges: Challenges | undefined;
  /** Undefined: not read yet, or that failed. */
  #trust: Trust | undefined;
  #isReading = false;
  /** By `performance.now()`. */
  #failedAt = Number.NEGATIVE_INFINITY;

  constructor(deps: SupplySenderDeps) {
    this.#deps = deps;
  }

  /** Reads the CA again before the next supply: the store may have been replaced. */
  forgetCa(): void {
    this.#trust = undefined;
  }

  /** Sends a changed CA or CRL to the nodes. */
  useTrust(trust: Trust): Promise<void> {
    this.#trust = trust;
    return this.#deps.nodes.repeatOffers();
  }

  /** Starts to read or create the CA if necessary. All nodes are looked at again when that has ended. */
  readCa(): void {
    if (this.#trust === undefined && !this.#isReading) void this.#readCa();
  }

  /** Sends the node's supply if it has changed. False: it isn't ready, so offers have to wait. */
  send(session: Session): boolean {
    const { needs, keySets } = this.#deps;
    const { node } = session;
    const needed = needs.of(node);
    const stored = this.#stored(needed.certificates);
    const needsCa = stored.length > 0 || needs.verifiesCalls(node);
    if (needsCa && !this.#hasTriedCa()) return false;
    const challenges = this.challenges && needs.answersChallenges(node) ? this.challenges : undefined;
    const trust = needsCa ? this.#trust : undefined;
    const caPem = trust?.caPem ?? '';
    const crlPem = trust && needs.needsCrl(node) ? trust.crlPem : '';
    const versions = stored.map((one) => [one.version, one.source === 'cluster' && needs.hosts(node, one)]);
    const sets = needed.keySets;
    const identities = stored.length === 0 ? [] : this.#deps.identities.of(node);
    const description = JSON.stringify([
      versions,
      identities,
      keySets.describe(sets),
      caPem,
      // The signature identifies it.
      crlPem.slice(-100),
      challenges && challengesDigest(challenges),
    ]);
    if (this.#sent.get(session) === description) return true;
    this.#sent.set(session, description);
    const supply = {
      certificates: stored.length === 0 ? [] : this.#sealed(session, stored),
      caPem,
      crlPem,
      identities,
      ...(sets.length > 0 && { keySets: keySets.sealed(session, sets) }),
      ...(challenges && { challenges: { thumbprint: challenges.thumbprint, hosts: [...challenges.hosts] } }),
    };
    session.outbox.put({ supply });
    return true;
  }

  /** The supply for a dry run. @throws like `ServiceAuthority.open` */
  async forCheck(
    session: Session,
    names: readonly string[],
    throwaway?: DryRunCertificates,
  ): Promise<CertificateSupply> {
    const unstored = throwaway?.certificates ?? [];
    const stored = this.#stored(names.filter((name) => !unstored.some((one) => one.name === name)));
    // Opening the cluster's CA would create it.
    const { certificatePem } =
      stored.length === 0 && throwaway ? throwaway.authority : await this.#deps.authority.open();
    return { certificates: this.#sealed(session, [...stored, ...unstored]), caPem: certificatePem };
  }

  #stored(names: readonly string[]): StoredCertificate[] {
    return names.flatMap((name) => this.#deps.certificateStore.get(name) ?? []);
  }

  #hasTriedCa(): boolean {
    if (this.#trust !== undefined || performance.now() - this.#failedAt < retryMs) return true;
    this.readCa();
    return false;
  }

  async #readCa(): Promise<void> {
    const { authority, nodes, logger } = this.#deps;
    this.#isReading = true;
    try {
      this.#trust = await authority.trust();
    } catch (err) {
      this.#failedAt = performance.now();
      logger.error({ err }, "the CA for services can't be used");
    }
    this.#isReading = false;
    await nodes.repeatOffers();
  }

  /** Those that can't be encrypted are logged and left out; the node then keeps the version in force. */
  #sealed({ node, publicKey }: Session, certificates: readonly StoredCertificate[]): SuppliedCertificate[] {
    const { clusterId, certificateStore, needs, logger } = this.#deps;
    if (publicKey === undefined) return [];
    return certificates.flatMap((stored): SuppliedCertificate[] => {
      const { name, version } = stored;
      const named = { name, version, hosts: [...needs.hosts(node, stored)] };
      if (stored.source === 'cluster') return [named];
      try {
        const { chain, key } = certificateStore.unseal(stored);
        const sealedKey = sealForKey(key, publicKey, keyForNode(clusterId, node, name, version));
        return [{ ...named, chain, sealedKey }];
      } catch (err) {
        logger.error({ err, node, certificate: name }, 'certificate not sent');
        return [];
      }
    });
  }
}
