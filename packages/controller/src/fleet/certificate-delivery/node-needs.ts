import { isIP } from 'node:net';
import {
  answersChallenges,
  type KeySetNeed,
  keySetNeeds,
  type Manifest,
  type ManifestService,
  parseAddress,
  ShoalError,
  usesCrl,
} from '@shoal/common';
import type { StoredCertificate } from '../../records/certificates/stored-certificate.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Targets } from '../nodes/targets.js';

export interface NodeNeedsDeps {
  readonly nodes: Pick<Nodes, 'place' | 'reportedAddress' | 'reconcile' | 'certificates'>;
  readonly targets: Pick<Targets, 'get' | 'versionsOn' | 'revisionsOn'>;
  readonly manifests: Pick<Manifests, 'at' | 'spec' | 'prepare'>;
  readonly membership: Pick<Membership, 'member'>;
}

/** The names of the certificates that manifests refer to, sorted. */
export function certificateNames(manifests: readonly Manifest[]): string[] {
  const names = new Set<string>();
  for (const { services } of manifests) {
    for (const { certificates = [] } of services) for (const { name } of certificates) names.add(name);
  }
  return [...names].sort();
}

/** The sets of signing keys that manifests refer to, sorted. */
export function keySetsOf(manifests: readonly Manifest[]): KeySetNeed[] {
  const references = [];
  for (const { services } of manifests) {
    for (const { signingKeys = [] } of services) references.push(...signingKeys);
  }
  return references.length === 0 ? [] : keySetNeeds(references);
}

/**
 * What a node's services need. That follows from its target and from the last revision that the controller saw
 * it run, never from what the node claims.
 */
export class NodeNeeds {
  readonly #deps: NodeNeedsDeps;

  constructor(deps: NodeNeedsDeps) {
    this.#deps = deps;
  }

  /** The names of its certificates, sorted. */
  certificates(node: string): string[] {
    return certificateNames(this.#manifests(node));
  }

  /** The names of its certificates, and its sets of signing keys; both sorted. */
  of(node: string): { readonly certificates: string[]; readonly keySets: KeySetNeed[] } {
    const manifests = this.#manifests(node);
    return { certificates: certificateNames(manifests), keySets: keySetsOf(manifests) };
  }

  /** Its services that have peers and certificates. During a rollout, one can be listed in several versions. */
  replicated(node: string): ManifestService[] {
    return this.#manifests(node).flatMap(({ services }) =>
      services.filter(({ peers, certificates }) => peers && certificates),
    );
  }

  /** The names of its services that use a set of signing keys. */
  servicesWithKeySet(node: string, set: string): string[] {
    return this.#manifests(node)
      .flatMap(({ services }) => services)
      .flatMap(({ name, signingKeys }) => (signingKeys?.some((one) => one.name === set) ? [name] : []));
  }

  /** Whether it has a service whose templates use `acme`. */
  answersChallenges(node: string): boolean {
    return this.#manifests(node).some(({ services }) => services.some(answersChallenges));
  }

  /** Whether a local proxy on it verifies instances or a database with the cluster's CA. */
  verifiesCalls(node: string): boolean {
    return this.#manifests(node).some(({ services }) =>
      services.some(
        ({ calls, addresses }) =>
          calls?.some(({ tls }) => tls?.ca === 'cluster') || addresses?.some(({ proxy }) => proxy?.tls),
      ),
    );
  }

  /** Whether it has a service whose templates use the CRL, or may find its own former certificates in it. */
  needsCrl(node: string): boolean {
    return (
      this.#manifests(node).some(({ services }) => services.some(usesCrl)) ||
      this.#deps.nodes.certificates.removed.some(({ name }) => name === node)
    );
  }

  /** What a certificate is valid for on this node. */
  hosts(node: string, { source, hosts }: StoredCertificate): readonly string[] {
    if (source !== 'cluster') return hosts;
    const { nodes, membership } = this.#deps;
    // A node may advertise a host name, which must not become a way to get a certificate for that name.
    const address = [nodes.reportedAddress(node), membership.member(node)?.address]
      .map((known) => (known ? parseAddress(known, 0).host : ''))
      .filter((host) => isIP(host) !== 0)
      .slice(0, 1);
    return [...new Set([...hosts, node, ...address])];
  }

  #manifests(node: string): Manifest[] {
    const { nodes, targets } = this.#deps;
    const place = nodes.place(node);
    const target = targets.get(node);
    if (place === undefined || target === undefined) return [];
    // A rollback needs the certificates of the version that it returns to.
    const revisionsOf = (service: string): number[] => targets.versionsOn(target, service);
    return targets.revisionsOn(target).flatMap((revision) => {
      const manifest = this.#manifestAt(place, revision);
      if (manifest === undefined) return [];
      return {
        ...manifest,
        services: manifest.services.filter(({ name }) => revisionsOf(name).includes(revision)),
      };
    });
  }

  #manifestAt(place: NodePlace, revision: number): Manifest | undefined {
    const { nodes, manifests } = this.#deps;
    if (revision !== 0 && manifests.spec(revision) === undefined) {
      // It may not be in the store any more.
      manifests.prepare(revision).then(
        () => nodes.reconcile(place.name),
        () => undefined,
      );
      return undefined;
    }
    const compiled = manifests.at(place, revision);
    return ShoalError.is(compiled) ? undefined : compiled?.manifest;
  }
}
