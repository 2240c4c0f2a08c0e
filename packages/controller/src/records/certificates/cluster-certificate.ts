import { isPeerName, type OperationInput, peerDomain, ShoalError } from '@shoal/common';
import type { NewClusterCertificate } from './stored-certificate.js';

/** Agents renew every 20 days, so more than a year is left whenever an outage of the controller begins. */
const defaultDays = 400;

/** @throws ShoalError `certificate-host-reserved` if one of the hosts would make a certificate a service's peer */
export function checkNotReserved(certificate: string, hosts: readonly string[]): void {
  const host = hosts.find(isPeerName);
  if (host === undefined) return;
  const text = `Certificate "${certificate}" can't be for ${host}: names in ${peerDomain} are reserved for replicated services`;
  throw new ShoalError('certificate-host-reserved', text, {
    hint: 'Leave that name out. Shoal adds it to the certificates of the service that it names.',
  });
}

/** A new version that the cluster's CA issues to each node. `by`: who asks for it. Throws like `checkNotReserved`. */
export function clusterCertificate(
  { name, hosts, days }: OperationInput<'certificate.issue'>,
  by: string,
): NewClusterCertificate {
  checkNotReserved(name, hosts);
  return {
    name,
    source: 'cluster',
    hosts: [...new Set(hosts.map((host) => host.toLowerCase()))],
    days: days ?? defaultDays,
    isLifetimeChosen: days !== undefined,
    by,
  };
}
