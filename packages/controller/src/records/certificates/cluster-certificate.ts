import type { OperationInput } from '@shoal/common';
import type { NewClusterCertificate } from './stored-certificate.js';

/** Agents renew every 20 days, so more than a year is left whenever an outage of the controller begins. */
const defaultDays = 400;

/** A new version that the cluster's CA issues to each node. `by`: who asks for it. */
export function clusterCertificate(
  { name, hosts, days }: OperationInput<'certificate.issue'>,
  by: string,
): NewClusterCertificate {
  return {
    name,
    source: 'cluster',
    hosts: [...new Set(hosts.map((host) => host.toLowerCase()))],
    days: days ?? defaultDays,
    isLifetimeChosen: days !== undefined,
    by,
  };
}
