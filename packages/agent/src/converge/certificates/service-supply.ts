import {
  answersChallenges,
  caExpiry,
  challengesDigest,
  coded,
  contentHash,
  keySetNeeds,
  type ManifestService,
  messageOf,
  originalNameIn,
  peerNameOf,
  usesCrl,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { CertificateKeeper } from '../../trust/certificates/certificate-keeper.js';
import { heldNameOf } from '../../trust/certificates/held-key-set.js';
import type { Issuer } from '../../trust/certificates/issuer.js';
import { isKeySet, type VersionedCredential } from '../../trust/certificates/supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { SuppliedVersions } from '../model/rendered.js';
import type { Failure, ServiceInForce } from '../model/state.js';
import type { Candidate, CandidateSelector } from './candidate-selector.js';
import { type CredentialSelection, type SuppliedCredentials, suppliedWith } from './supplied.js';

export interface ServiceSupplyOptions {
  readonly host: Pick<HostAccess, 'state' | 'clock'>;
  readonly keeper: CertificateKeeper;
  readonly issuer: Issuer;
  readonly selector: CandidateSelector;
}

/** What a dry run has in addition to what the node keeps. */
export interface DryRunCredentials {
  readonly certificates: readonly VersionedCredential[];
  readonly ca: string;
}

/** The name of the challenges among candidates. No certificate can have it. */
const challengesName = '_acme';
/** Likewise for the CA with its CRL. */
export const trustName = '_ca';

/** Chooses certificates, signing keys and challenges for each rendering: the newest that the service hasn't refused. */
export class ServiceSupply {
  readonly #options: ServiceSupplyOptions;

  constructor(options: ServiceSupplyOptions) {
    this.#options = options;
  }

  /**
   * Chooses for a service, and writes the files. `againInMs`: the choice changes by itself after that time.
   * Undefined if the service uses nothing. Throws if a certificate is missing.
   */
  async prepare(
    service: ManifestService,
    borrowed?: DryRunCredentials,
  ): Promise<(SuppliedCredentials & { readonly againInMs: number }) | undefined> {
    const { host, keeper, selector } = this.#options;
    const known = this.#inForce(service.name);
    const hasChallenges = (keeper.challenges ?? known?.supplied?.challenges) !== undefined;
    const answers = hasChallenges && answersChallenges(service);
    if (service.certificates === undefined && service.signingKeys === undefined && !answers) return undefined;
    const ca = keeper.ca || (borrowed?.ca ?? '');
    const identity = originalNameIn(service);
    const peerName = service.peers && keeper.requiresIdentity(identity) ? peerNameOf(identity) : undefined;
    const newest: CredentialSelection = {
      certificates: [...(await this.#newest(service, borrowed)), ...this.#newestKeySets(service, borrowed)],
      ca,
      peerName,
      trust: { ca, crl: usesCrl(service) ? keeper.crl : undefined },
      challenges: answers ? keeper.challenges : undefined,
    };
    const candidates = this.#candidates(
      service.name,
      suppliedWith(service, newest, keeper.directory).versions,
    );
    const { chosen, againInMs } = selector.choose(this.#withoutExpired(candidates), host.clock.elapsed());
    const isHeldBack = (name: string): boolean =>
      candidates.some((one) => one.name === name && !chosen.includes(one));
    const choice: CredentialSelection = {
      certificates: newest.certificates.map((held) => {
        const used = isHeldBack(held.name) ? this.#used(service.name, held.name) : undefined;
        return used !== undefined && isEnoughFor(service, used) ? used : held;
      }),
      ca,
      peerName,
      trust: isHeldBack(trustName) ? known?.supplied?.trust : newest.trust,
      challenges: isHeldBack(challengesName) ? known?.supplied?.challenges : newest.challenges,
    };
    const supplied = suppliedWith(service, choice, keeper.directory);
    try {
      await keeper.write(supplied.steps);
    } catch (thrown) {
      if (chosen.length === 0) throw thrown;
      selector.failed(chosen, messageOf(thrown), host.clock.elapsed());
      return this.prepare(service, borrowed);
    }
    return { ...supplied, againInMs };
  }

  /** An attempt with these versions failed. Returns whether the next rendering may choose others. */
  failed({ service, step, message }: Failure, versions: SuppliedVersions): boolean {
    const { host, selector } = this.#options;
    const tried = this.#candidates(service, versions);
    const left = tried.map(({ name }) => this.#endOf(this.#used(service, name)) - host.clock.now());
    const withinMs = Math.min(...left.filter((ms) => ms > 0));
    selector.failed(tried, `${service}/${step}: ${message}`, host.clock.elapsed(), withinMs);
    return tried.length > 0;
  }

  /** The services in force that have an expired or revoked certificate. */
  withExpired(): readonly ServiceInForce[] {
    const { services } = this.#options.host.state.current;
    return services.filter(({ supplied }) => this.#expired(supplied).length > 0);
  }

  /** Whether these versions replace an expired or revoked certificate of the service with a valid one. */
  replacesExpired(service: string, versions: SuppliedVersions | undefined): boolean {
    return this.#expired(this.#inForce(service)?.supplied).some(
      (name) => !this.#expired(versions).includes(name),
    );
  }

  #expired({ certificates, trust }: SuppliedVersions = { certificates: {} }): string[] {
    const { host, keeper } = this.#options;
    const now = host.clock.now();
    const names = Object.keys(certificates).filter(
      (name) => this.#endOf(keeper.find(name, certificates[name])) <= now,
    );
    return trust && caExpiry(trust.ca) <= now ? [...names, trustName] : names;
  }

  /** Until when it can be used, ms since the epoch. */
  #endOf(held: VersionedCredential | undefined): number {
    if (held === undefined || isKeySet(held)) return Number.POSITIVE_INFINITY;
    return this.#options.keeper.isRevoked(held) ? 0 : held.notAfter;
  }

  /** Those of the versions that would replace one in force. */
  #candidates(service: string, { certificates, challenges, trust }: SuppliedVersions): Candidate[] {
    const known = this.#inForce(service);
    if (known === undefined) return [];
    const replacing = Object.entries(certificates).filter(
      ([name, id]) => (this.#used(service, name)?.id ?? id) !== id,
    );
    const digest = challengesDigest(challenges);
    if (digest !== challengesDigest(known.supplied?.challenges)) replacing.push([challengesName, digest]);
    const old = known.supplied?.trust;
    // A CA with another key can't be held back: the new certificates need it.
    if (old && trust && (old.ca !== trust.ca || old.crl !== trust.crl) && this.#options.keeper.hasCa(old.ca))
      replacing.push([trustName, trustId(trust)]);
    return replacing.map(([name, id]) => ({ service, name, id }));
  }

  /** A controller that was restored from an old backup must not replace a valid certificate. */
  #withoutExpired(candidates: readonly Candidate[]): Candidate[] {
    const { host, keeper, selector } = this.#options;
    return candidates.filter((candidate) => {
      const { service, name, id } = candidate;
      const end = this.#endOf(keeper.find(name, id));
      if (end > host.clock.now() || end >= this.#endOf(this.#used(service, name))) return true;
      selector.failed([candidate], `it expired on ${new Date(end).toISOString()}`, host.clock.elapsed());
      return false;
    });
  }

  async #newest(
    service: ManifestService,
    borrowed: DryRunCredentials | undefined,
  ): Promise<VersionedCredential[]> {
    const { keeper, issuer } = this.#options;
    const found: VersionedCredential[] = [];
    for (const name of new Set(service.certificates?.map((reference) => reference.name))) {
      const slot = service.peers
        ? keeper.slotFor(originalNameIn(service), name, this.#used(service.name, name))
        : name;
      const look = () =>
        keeper.newest(slot) ??
        borrowed?.certificates.find((held) => held.name === name) ??
        this.#used(service.name, name);
      if (look() === undefined) await issuer.first(slot);
      const held = look();
      if (held === undefined) {
        throw new StepError(coded('certificate-not-sent', { name }));
      }
      found.push(held);
    }
    return found;
  }

  #newestKeySets(service: ManifestService, borrowed: DryRunCredentials | undefined): VersionedCredential[] {
    return keySetNeeds(service.signingKeys ?? []).map(({ name: set }) => {
      const name = heldNameOf(set);
      const held = [
        this.#options.keeper.newestHeld(name),
        borrowed?.certificates.find((one) => one.name === name),
        this.#used(service.name, name),
      ].find((one) => one !== undefined && isEnoughFor(service, one));
      if (held !== undefined) return held;
      throw new StepError(coded('signing-key-not-sent', { name: set }));
    });
  }

  #used(service: string, name: string): VersionedCredential | undefined {
    return this.#options.keeper.find(name, this.#inForce(service)?.supplied?.certificates[name]);
  }

  #inForce(service: string): ServiceInForce | undefined {
    return this.#options.host.state.current.services.find(({ name }) => name === service);
  }
}

/** Identifies a CA with its CRL among candidates. */
export function trustId({ ca, crl = '' }: NonNullable<SuppliedVersions['trust']>): string {
  return contentHash(ca + crl);
}

/** False for public keys, if the service signs with that set. */
function isEnoughFor({ signingKeys = [] }: ManifestService, held: VersionedCredential): boolean {
  if (!isKeySet(held) || held.hasPrivateKeys) return true;
  return signingKeys.every(({ name, isPublic }) => isPublic || name !== held.set);
}
