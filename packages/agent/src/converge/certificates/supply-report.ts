import { answersChallenges, challengesDigest, type Manifest, type SupplyReport } from '@shoal/common';
import { isCertificate, isKeySet, slotOf } from '../../trust/certificates/supply.js';
import type { SuppliedVersions } from '../model/rendered.js';
import type { ServiceInForce } from '../model/state.js';
import type { Candidate } from './candidate-selector.js';
import { type ServiceSupplyOptions, trustId, trustName } from './service-supply.js';

type CertificateInUse = NonNullable<SupplyReport['certificates']>[number];

/** What the services in force use of the supply; null if they use nothing. */
export function supplyReport(parts: ServiceSupplyOptions): SupplyReport | null {
  const { services, manifest } = parts.host.state.current;
  const byName = new Map<string, CertificateInUse>();
  for (const { name: service, supplied } of services) {
    const trust = pendingTrust(service, supplied?.trust, parts);
    for (const [name, id] of Object.entries(supplied?.certificates ?? {})) {
      const used = inUse({ service, name, id }, trust, parts);
      if (used !== undefined && rankOf(used) >= rankOf(byName.get(name))) byName.set(name, used);
    }
  }
  const challenges = services.some(({ supplied }) => supplied?.challenges)
    ? answered(services, manifest)
    : '';
  if (byName.size === 0 && challenges === '') return null;
  const withoutIdentity = services
    .filter((one) => lacksIdentity(one, parts))
    .map(({ process }) => process.service);
  return {
    certificates: [...byName.values()],
    challenges,
    ...(withoutIdentity.length > 0 && { withoutIdentity }),
  };
}

/** Whether a replicated service still has a certificate from the cluster's CA that other services get too. */
function lacksIdentity({ name, supplied }: ServiceInForce, { host, keeper }: ServiceSupplyOptions): boolean {
  const isShared = Object.entries(supplied?.certificates ?? {})
    .flatMap(([certificate, id]) => keeper.find(certificate, id) ?? [])
    .filter(isCertificate)
    .some(({ issued, service }) => issued !== undefined && service === undefined);
  return (
    isShared && (host.state.current.manifest?.services.some((one) => one.name === name && one.peers) ?? false)
  );
}

/** The CA and CRL that the service has yet to take. */
function pendingTrust(
  service: string,
  used: SuppliedVersions['trust'],
  { keeper }: ServiceSupplyOptions,
): Candidate | undefined {
  const newest = { ca: keeper.ca, crl: used?.crl && keeper.crl };
  if (used === undefined || (used.ca === newest.ca && used.crl === newest.crl)) return undefined;
  return { service, name: trustName, id: trustId(newest) };
}

function inUse(
  used: Candidate,
  trust: Candidate | undefined,
  { host, keeper, issuer, selector }: ServiceSupplyOptions,
): CertificateInUse | undefined {
  const { service, name, id } = used;
  const held = keeper.find(name, id);
  if (held === undefined || isKeySet(held)) return undefined;
  const owner = host.state.current.services.find((one) => one.name === service)?.process.service;
  const slot = keeper.slotFor(owner ?? service, name, held);
  const newest = keeper.newest(slot) ?? held;
  const state = {
    name,
    version: held.version,
    notAfterMs: held.notAfter,
    pending: newest !== held || issuer.isDue(slot) || trust !== undefined,
  };
  const unissued = issuer.problem(slot);
  if (unissued !== '') {
    const problemVersion = keeper.orders.find((order) => slotOf(order) === slot)?.version ?? '';
    return { ...state, problem: unissued, problemVersion };
  }
  const candidate = newest === held ? trust : { ...used, id: newest.id };
  const problem = candidate === undefined ? '' : selector.problem(candidate);
  return { ...state, problem, problemVersion: newest.version };
}

/** The digest of the challenges, if all services that answer challenges have the same. */
function answered(services: readonly ServiceInForce[], manifest: Manifest | null): string {
  const names = manifest?.services.filter(answersChallenges).map(({ name }) => name) ?? [];
  const answering = services.filter(({ name }) => names.includes(name));
  const [digest = '', ...others] = answering.map(({ supplied }) => challengesDigest(supplied?.challenges));
  return others.every((other) => other === digest) ? digest : '';
}

/** If services differ, the one that needs the most attention is reported. */
function rankOf(used: CertificateInUse | undefined): number {
  return used?.problem ? 2 : Number(used?.pending === true);
}
