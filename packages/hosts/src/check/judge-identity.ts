import { isIPv4 } from 'node:net';
import {
  type HostFinding,
  type HostRequirementsView,
  listed,
  type PlannedHostView,
  parseAddress,
} from '@shoal/common';
import type { ExaminedHost } from './examine.js';
import { about } from './finding.js';

const { ok, warning, problem } = about('identity');
const reset = 'systemctl stop shoal-agent && shoal agent reset';

/** The same for all names and addresses under which one running system is reached. */
export function machineOf({ name, facts, address }: ExaminedHost): string {
  return facts.boot === '' ? name : `${facts.boot} ${address}`;
}

/** Whether the node is connected from an address that this host doesn't have. */
function isElsewhere({ facts }: ExaminedHost, node: PlannedHostView['node']): boolean {
  if (!node?.connected || node.address === '' || facts.advertises) return false;
  const { host } = parseAddress(node.address);
  return isIPv4(host) && facts.addresses.length > 0 && !facts.addresses.includes(host);
}

/** Whether the host is the node of its name, or was interrupted while it became that node. */
export function isMember(host: ExaminedHost, { node }: PlannedHostView, clusterId: string): boolean {
  const { identity, isEnrolling, units } = host.facts;
  if (node === null || isElsewhere(host, node)) return false;
  // A running agent may have joined since the facts were read.
  const isJoining = isEnrolling || units.includes('shoal-agent');
  if (identity === undefined) return isJoining && (node.address === '' || node.connected);
  return identity.clusterId === clusterId && identity.node === host.name;
}

/** Whether the host can have this name in this cluster. */
export function judgeIdentity(host: ExaminedHost, planned: PlannedHostView, clusterId: string): HostFinding {
  const { name, node } = planned;
  const { identity } = host.facts;
  if (name === 'controller') return problem('The name "controller" is reserved', 'Choose another name');
  if (isMember(host, planned, clusterId)) return ok('It is already a node of this cluster');
  if (identity !== undefined && identity.clusterId !== clusterId)
    return problem(
      `It belongs to another cluster, "${identity.clusterName}"`,
      `Remove it from that cluster with "shoal host remove". If that cluster is gone, run on the host: ${reset}`,
    );
  if (identity !== undefined && identity.node !== name)
    return problem(
      `It already has the identity of node ${identity.node}`,
      `Use that name. If the host is a clone of that node, run on the clone: ${reset}`,
    );
  if (node !== null)
    return problem(
      `The name is taken by another machine${node.address === '' ? '' : `, at ${node.address}`}`,
      `Choose another name. If that node is gone or was reinstalled, remove it: shoal node rm ${name}`,
    );
  if (identity !== undefined)
    return problem(
      'It was removed from this cluster, but still has its old identity',
      `Run on the host: ${reset}`,
    );
  return ok('The name is free, and the host belongs to no cluster');
}

/** Finds one machine under several names, and clones. `alike`: all listed hosts with its machine id, itself too. */
export function judgeTwins(host: ExaminedHost, alike: readonly ExaminedHost[]): HostFinding[] {
  const names = (hosts: readonly ExaminedHost[]) =>
    listed(
      hosts.map(({ name }) => name),
      5,
    );
  const same = alike.filter((other) => machineOf(other) === machineOf(host));
  if (same.length > 1)
    return [
      problem(
        `These names lead to the same machine: ${names(same)}`,
        'List it once, or correct the addresses',
      ),
    ];
  if (alike.length === 1 || host.facts.machineId === '') return [];
  return [
    warning(
      `Clones share one machine id: ${names(alike)}`,
      'DHCP can give them the same address. On each clone: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup',
    ),
  ];
}

/** Whether the license has room for the host. */
export function judgeLicense(
  { exceeds }: PlannedHostView,
  license: HostRequirementsView['license'],
): HostFinding {
  const findings = about('license');
  if (exceeds === null) return findings.ok(`It is within the limits of ${license.name}`);
  const limit = license[exceeds];
  const unit = exceeds === 'nodes' ? 'node' : 'location';
  return findings.problem(
    `It would exceed the limit of ${license.name}: ${limit} ${unit}${limit === 1 ? '' : 's'}`,
    `${exceeds === 'nodes' ? 'Add fewer hosts' : 'Choose a location that is in use'}, or install a license for more ${unit}s: shoal license install FILE`,
  );
}
