import { isIPv4 } from 'node:net';
import {
  formatAddress,
  type HostCheckTopic,
  type HostCheckView,
  type HostRequirementsView,
  isPublicAddress,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import type { Connect, Remote, Target } from '../ssh/index.js';
import { type ControllerClock, type ExaminedHost, examine } from './examine.js';
import { judgeHosts, type MeasuredHost } from './judge-hosts.js';
import { judgeIdentity, machineOf } from './judge-identity.js';
import { type CheckCluster, measurePaths, type Participant } from './measure-paths.js';
import { groupsOf } from './partners.js';

export interface CheckOptions {
  /** Their names must differ. */
  readonly targets: readonly Target[];
  /** Each connection is closed after its check. */
  readonly connect: Connect;
  readonly cluster: CheckCluster;
  /** Where the hosts should reach the controller, host[:port]. Default: its addresses are tried. */
  readonly controller?: string | undefined;
  /** Problems with these topics become warnings. */
  readonly ignore?: readonly HostCheckTopic[] | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (done: number, total: number) => void;
}

/** A host that can't have its name stays out, because its paths would be mistaken for those of that node. */
function mayTakePart(host: ExaminedHost, { hosts, clusterId }: HostRequirementsView): boolean {
  return hosts.some(
    (planned) => planned.name === host.name && judgeIdentity(host, planned, clusterId).status === 'ok',
  );
}

/** A cluster with public addresses can't reach a host's private one. Then the one that SSH uses is tried. */
function publicAddressOf(
  { address, facts }: ExaminedHost,
  { host }: Target,
  { partners }: HostRequirementsView,
): string | undefined {
  const isTranslated =
    address !== undefined && !isPublicAddress(address) && isIPv4(host) && !facts.addresses.includes(host);
  const others = partners.map((partner) => parseAddress(partner.address).host);
  return isTranslated && [host, ...others].every(isPublicAddress) ? host : undefined;
}

async function measureGroup(
  targets: readonly Target[],
  requirements: HostRequirementsView,
  clock: ControllerClock,
  { connect, cluster, controller, signal }: CheckOptions,
): Promise<MeasuredHost[]> {
  const controllers =
    controller === undefined ? requirements.controllers : [[formatAddress(parseAddress(controller, 9898))]];
  const remotes = new Map<Target, Remote>();
  const visit = async (target: Target) => {
    const remote = await connect(target, signal);
    remotes.set(target, remote);
    const host = await examine(remote, controllers, clock, signal);
    return { ...host, publicAddress: publicAddressOf(host, target, requirements) };
  };
  try {
    const visited = await Promise.all(
      targets.map(async (target) => ({
        target,
        host: await visit(target).catch((thrown) => ShoalError.from(thrown)),
      })),
    );
    signal?.throwIfAborted();
    const machines = new Map<string, Participant>();
    for (const { target, host } of visited) {
      const remote = remotes.get(target);
      if (remote && !ShoalError.is(host) && host.address !== undefined && mayTakePart(host, requirements))
        machines.set(machineOf(host), { ...host, address: host.address, remote });
    }
    const participants = [...machines.values()];
    const paths = await measurePaths(participants, requirements, cluster, signal);
    signal?.throwIfAborted();
    return visited.map(({ target, host }) => {
      const name = participants.find((other) => other.name === target.name)?.name;
      return { target, host, paths: paths.filter(({ from, to }) => from === name || to === name) };
    });
  } finally {
    await Promise.allSettled([...remotes.values()].map((remote) => remote.close()));
  }
}

/**
 * Checks whether hosts can be added, and changes nothing on them. Returns the results in the order of the targets.
 * A host that can't be reached is a result too.
 * @throws ShoalError if the controller fails; the signal's reason
 */
export async function checkHosts(options: CheckOptions): Promise<HostCheckView[]> {
  const { targets, cluster, ignore = [], onProgress } = options;
  const askedAt = performance.now();
  const requirements = await cluster.requirements({
    hosts: targets.map(({ name, site = 'default' }) => ({ name, site })),
  });
  const answeredAt = performance.now();
  const clock: ControllerClock = () => ({
    earliest: requirements.now + performance.now() - answeredAt,
    latest: requirements.now + performance.now() - askedAt,
  });
  const byTarget = new Map<Target, MeasuredHost>();
  for (const group of groupsOf(targets)) {
    for (const one of await measureGroup(group, requirements, clock, options)) byTarget.set(one.target, one);
    onProgress?.(byTarget.size, targets.length);
  }
  const measured = targets.flatMap((target) => byTarget.get(target) ?? []);
  // Ask again: ports can depend on a host's address, and the license should go to the hosts that can use it.
  const hosts = judgeHosts(measured, requirements, [...ignore, 'license'])
    .sort((a, b) => Number(b.ready) - Number(a.ready))
    .map(({ name, site, address }) => ({ name, site, ...(address === null ? {} : { address }) }));
  return judgeHosts(measured, await cluster.requirements({ hosts }), ignore);
}
