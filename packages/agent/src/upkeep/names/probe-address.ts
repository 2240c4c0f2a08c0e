import {
  type Address,
  type AddressRequest__Output,
  drainingOfTags,
  formatAddress,
  type MemberView,
  parseAddress,
  servicesOfTags,
} from '@shoal/common';
import { connectionProblem } from '../../host/connection-problem.js';
import type { BackendPorts } from '../../membership/offline-backends.js';

const connectMs = 3000;

/**
 * Connects to another node at its future address: to its gossip, and to the services that load balancers here
 * use. Returns what works at the present address and not at the future one, for people; empty: nothing.
 */
export async function probeAddress(
  { node, address, always }: Pick<AddressRequest__Output, 'node' | 'address' | 'always'>,
  members: readonly MemberView[],
  ports: BackendPorts,
): Promise<string> {
  const member = members.find(({ name }) => name === node);
  if (member === undefined) return '';
  const [present, future] = [parseAddress(member.address), parseAddress(address)];
  const used = Object.entries(ports).filter(([service]) =>
    Object.hasOwn(servicesOfTags(member.tags), service),
  );
  if (used.length === 0 && !always) return '';
  const serving = used.filter(([service]) => !drainingOfTags(member.tags).includes(service));
  const problems = await Promise.all([
    lost('the gossip', present, future),
    ...serving.flatMap(([service, numbers]) =>
      numbers.map((port) => lost(`service ${service}`, { ...present, port }, { ...future, port })),
    ),
  ]);
  return problems.find(Boolean) ?? '';
}

async function lost(what: string, present: Address, future: Address): Promise<string> {
  const [before, after] = await Promise.all(
    [present, future].map((one) => connectionProblem(one, connectMs)),
  );
  return before === undefined && after !== undefined
    ? `can't reach ${what} at ${formatAddress(future)} (${after})`
    : '';
}
