import {
  type CertificateNodeView,
  type CertificateSupply,
  type Challenges,
  challengesDigest,
  type Manifest,
  type Notice,
  peerNameOf,
  ShoalError,
  type SignedCertificate,
  type SigningRequest__Output,
  type Spec,
} from '@shoal/common';
import type { CertificateStore } from '../../records/certificates/certificate-store.js';
import { checkNotReserved } from '../../records/certificates/cluster-certificate.js';
import type { ClusterCertificate } from '../../records/certificates/stored-certificate.js';
import type { KeySetStore } from '../../records/signing-keys/key-set-store.js';
import type { Nodes } from '../nodes/nodes.js';
import { type RemovedNode, recordSerial } from '../nodes/service-serials.js';
import type { Session } from '../nodes/session.js';
import { KeySetSupply } from './key-set-supply.js';
import { certificateNames, keySetsOf, NodeNeeds, type NodeNeedsDeps } from './node-needs.js';
import { ServiceAuthority, type ServiceAuthorityDeps } from './service-authority.js';
import { ServiceIdentities } from './service-identities.js';
import { type DryRunCertificates, SupplySender } from './supply-sender.js';

export interface DeliveryDeps extends ServiceAuthorityDeps, NodeNeedsDeps {
  readonly clusterId: string;
  readonly certificateStore: CertificateStore;
  readonly keySetStore: KeySetStore;
  readonly nodes: Nodes;
}

/** The nodes with a service that answers challenges: those that have them in force, and the others. */
export interface ChallengeAnswers {
  readonly answering: string[];
  readonly missing: string[];
}

interface DryRun {
  readonly node: string;
  /** Of all certificates in its manifest. */
  readonly names: readonly string[];
  readonly throwaway: DryRunCertificates | undefined;
}

/** How long to wait for nodes to answer challenges, in ms. */
const answerWithinMs = 30_000;
/** Lifetime of a certificate that is only needed for a dry run. */
const dryRunDays = 1 / 24;

/** Brings certificates, signing keys and ACME challenges to the nodes that use them, without rollouts. */
export class CertificateDelivery {
  readonly #deps: DeliveryDeps;
  readonly #authority: ServiceAuthority;
  readonly #needs: NodeNeeds;
  readonly #identities: ServiceIdentities;
  readonly #keySets: KeySetSupply;
  readonly #sender: SupplySender;
  readonly #dryRuns = new Set<DryRun>();
  /** Called whenever a node's connection or supply changes. */
  readonly #waiting = new Set<() => void>();
  readonly #stopping = new AbortController();
  readonly #unsubscribe: (() => void)[] = [];

  constructor(deps: DeliveryDeps) {
    const { nodes, certificateStore } = deps;
    this.#deps = deps;
    this.#authority = new ServiceAuthority(deps);
    this.#needs = new NodeNeeds(deps);
    this.#identities = new ServiceIdentities({ nodes, needs: this.#needs });
    this.#keySets = new KeySetSupply(deps);
    this.#sender = new SupplySender({
      ...deps,
      authority: this.#authority,
      needs: this.#needs,
      identities: this.#identities,
      keySets: this.#keySets,
    });
    nodes.offers.supplyWith((session) => !this.#stopping.signal.aborted && this.#sender.send(session));
    const lookAgain = (): void => {
      for (const look of this.#waiting) look();
    };
    nodes.onChange(lookAgain, ['presence', 'supply']);
    nodes.holds.onReleased(() => this.#sender.forgetCa());
    this.#unsubscribe.push(
      deps.keySetStore.onChange(() => void nodes.repeatOffers()),
      certificateStore.onChange((name) => {
        // Clients may have to trust the CA before a service uses it.
        if (certificateStore.get(name)?.source === 'cluster') this.#sender.readCa();
        void nodes.repeatOffers();
      }),
    );
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    await this.#authority.idle();
  }

  /** The certificate of the cluster's CA for services, as PEM. @throws ShoalError `not_found` */
  authorityPem(): Promise<string> {
    return this.#authority.certificatePem();
  }

  /** See `ServiceAuthority.expiresAt`. */
  authorityExpiresAt(): Promise<number | undefined> {
    return this.#authority.expiresAt();
  }

  /** Renews the CA for services, and sends it to the nodes. */
  async renewAuthority(): Promise<void> {
    await this.#authority.renew();
    this.#sender.forgetCa();
    await this.#deps.nodes.repeatOffers();
  }

  /** Adds the certificates of these nodes to the CRL, and sends it. Returns the ids of all nodes in it. */
  async revoke(removed: readonly RemovedNode[]): Promise<readonly string[]> {
    const trust = await this.#authority.trust(removed);
    await this.#sender.useTrust(trust);
    return trust.revoked;
  }

  /** See `ServiceIdentities.notices`. */
  identityNotices(): Notice[] {
    return this.#identities.notices();
  }

  /** The nodes that use a certificate or should use it, by name. */
  nodesOf(name: string): CertificateNodeView[] {
    const { nodes, certificateStore } = this.#deps;
    const newest = certificateStore.get(name)?.version;
    return nodes.places().flatMap(({ name: node }): CertificateNodeView[] => {
      const used = nodes.measured(node)?.supply?.certificates.find((one) => one.name === name);
      if (used === undefined && !this.#needs.certificates(node).includes(name)) return [];
      const view = { node, notAfter: used?.notAfter ?? null, problem: '' };
      if (nodes.connection(node) === null) return [{ ...view, state: 'offline' }];
      if (used?.problem && used.problemVersion === newest) {
        return [{ ...view, state: 'failed', problem: used.problem }];
      }
      return [
        { ...view, state: used?.version === newest && used?.pending === false ? 'current' : 'pending' },
      ];
    });
  }

  /**
   * Issues a node's own certificate for the key in its request. With `service`, it also has that one's peer name.
   * @throws ShoalError `permission_denied` unless the node needs it, `invalid_input` for a bad request,
   * `failed_precondition` during a hold that doesn't allow it
   */
  async sign(node: string, { name, csrPem, service }: SigningRequest__Output): Promise<SignedCertificate> {
    const { store, nodes, certificateStore, logger, now } = this.#deps;
    nodes.holds.check('node.sign');
    // A backup from before the CA must not get another one, which the nodes' peers wouldn't trust.
    if (nodes.holds.isHeld) await this.#authority.certificatePem();
    const run = [...this.#dryRuns].find((one) => one.node === node && one.names.includes(name));
    const isUsed = this.#needs.certificates(node).includes(name);
    const isChecked = run !== undefined;
    // A service must never run with a throwaway certificate.
    const throwaway = isUsed || certificateStore.get(name) ? undefined : run?.throwaway;
    const stored = certificateStore.get(name) ?? throwaway?.certificates.find((one) => one.name === name);
    const isEntitled =
      service === ''
        ? isUsed || isChecked
        : this.#identities.of(node).some((one) => one.service === service && one.certificates.includes(name));
    if (stored?.source !== 'cluster' || !isEntitled) {
      throw new ShoalError(
        'certificate-not-for-node',
        `No service on ${node} uses a certificate ${JSON.stringify(name.slice(0, 80))} from the cluster's CA`,
      );
    }
    const shared = this.#needs.hosts(node, stored);
    // They include the node's name.
    checkNotReserved(name, shared);
    const hosts = service === '' ? shared : [...shared, peerNameOf(service)];
    const request = { csrPem, commonName: node, hosts, days: isUsed ? stored.days : dryRunDays, now: now() };
    const authority = throwaway?.authority ?? (await this.#authority.open());
    const { certificatePem, serial, notAfter } = await authority.issueService(request);
    if (isUsed) await recordSerial(store, node, { serial, notAfter }, request.now);
    logger.info({ node, certificate: name, serial, expiresAt: new Date(notAfter) }, 'certificate issued');
    return { certificatePem, lifetimeMs: notAfter - request.now };
  }

  /**
   * Runs `check` with the supply for a manifest of `spec`. Until it ends, the node may have certificates signed.
   * `unstored`: certificates that don't exist yet. A throwaway CA issues them.
   */
  async dryRun<T>(
    session: Session,
    { manifest, spec }: { readonly manifest: Manifest; readonly spec: Spec },
    check: (supply: CertificateSupply | null) => Promise<T>,
    unstored: readonly ClusterCertificate[] = [],
  ): Promise<T> {
    const names = certificateNames([manifest]);
    const keySets = await this.#keySets.forCheck(session, keySetsOf([manifest]), spec);
    if (names.length === 0) return check(keySets.length === 0 ? null : { keySets });
    const certificates = unstored.filter(({ name }) => names.includes(name));
    const throwaway =
      certificates.length === 0
        ? undefined
        : { certificates, authority: await this.#authority.createUnstored() };
    const run = { node: session.node, names, throwaway };
    this.#dryRuns.add(run);
    try {
      return await check({ ...(await this.#sender.forCheck(session, names, throwaway)), keySets });
    } finally {
      this.#dryRuns.delete(run);
    }
  }

  /**
   * Replaces the HTTP-01 challenges that nodes answer; without hosts they answer none. Resolves when all
   * connected nodes have them in force, after 30 s, or when `signal` aborts. Other nodes get them later.
   * They aren't stored here: after a start, nodes keep theirs until the next call.
   */
  async answerChallenges(challenges: Challenges, signal: AbortSignal): Promise<ChallengeAnswers> {
    const { nodes } = this.#deps;
    const digest = challengesDigest(challenges);
    this.#sender.challenges = challenges;
    await nodes.repeatOffers();
    const names = nodes.places().map(({ name }) => name);
    const asked = names.filter((node) => this.#needs.answersChallenges(node));
    const canAnswer = (node: string): boolean => nodes.connection(node) !== null;
    const answers = (node: string): boolean =>
      canAnswer(node) && (nodes.measured(node)?.supply?.challenges ?? '') === digest;
    await this.#until(() => asked.every((node) => answers(node) || !canAnswer(node)), signal);
    return { answering: asked.filter(answers), missing: asked.filter((node) => !answers(node)) };
  }

  /** Waits for a state of the nodes, but not for longer than `answerWithinMs`. */
  #until(isReached: () => boolean, signal: AbortSignal): Promise<void> {
    const ended = AbortSignal.any([signal, this.#stopping.signal]);
    if (isReached() || ended.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(look);
        ended.removeEventListener('abort', end);
        resolve();
      };
      const timer = setTimeout(end, answerWithinMs);
      const look = (): void => {
        if (isReached()) end();
      };
      this.#waiting.add(look);
      ended.addEventListener('abort', end);
    });
  }
}
