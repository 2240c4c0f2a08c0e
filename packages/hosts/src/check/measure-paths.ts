import {
  type CheckPartnerView,
  formatAddress,
  type HostRequirementsView,
  notProbed,
  type OperationInput,
  type OperationOutput,
  type ProbeView,
  parseAddress,
  probeOutcome,
  probePacket,
  probePort,
} from '@shoal/common';
import type { Remote } from '../ssh/index.js';
import type { ExaminedHost } from './examine.js';
import { listen } from './listener.js';
import { type NetworkProbe, runProbes } from './network-probes.js';
import { partnersOf } from './partners.js';
import { Report } from './report.js';

/** The operations of the controller that the check uses. */
export interface CheckCluster {
  requirements(input: OperationInput<'host.requirements'>): Promise<HostRequirementsView>;
  probe(input: OperationInput<'host.probe'>): Promise<OperationOutput<'host.probe'>>;
}

/** One direction between two hosts, nodes or `controller`. */
export interface Path extends ProbeView {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  /** Whether the name `to` resolves on `from`; undefined: unknown. */
  readonly resolves?: boolean | undefined;
}

/** A host that takes part in the measurement. */
export interface Participant extends ExaminedHost {
  readonly address: string;
  readonly remote: Remote;
}

/** How many nodes, and how many other new hosts, each host chooses. */
const partnerCount = { nodes: 3, hosts: 2 };

/** A controller without nodes moves its gossip to the network of the first one. */
function clusterPartners(
  host: Participant,
  { partners, controllers }: HostRequirementsView,
  turn: number,
): CheckPartnerView[] {
  const [controller, ...nodes] = partners;
  if (controller === undefined) return [];
  const hostOf = (address: string) => parseAddress(address).host;
  const [own = []] = controllers;
  const reached = own.find((address) => address === host.controllers[0]?.reached);
  if (nodes.length === 0 && reached !== undefined && own.map(hostOf).includes(hostOf(controller.address)))
    return [
      {
        ...controller,
        address: formatAddress({ ...parseAddress(controller.address), host: hostOf(reached) }),
      },
    ];
  const others = nodes.filter(({ name }) => name !== host.name);
  return [controller, ...partnersOf(host, others, turn * partnerCount.nodes, partnerCount.nodes)];
}

/** The partners of each host among the others. If one chooses another, both probe each other. */
function pairUp(hosts: readonly Participant[]): (host: Participant) => CheckPartnerView[] {
  const chosen = new Map(
    hosts.map((host, index) => [
      host,
      partnersOf(host, hosts.toSpliced(index, 1), index, partnerCount.hosts),
    ]),
  );
  const ping = Buffer.from(probePacket).toString('base64');
  return (host) =>
    hosts
      .filter((other) => chosen.get(host)?.includes(other) || chosen.get(other)?.includes(host))
      .map(({ name, site, address, publicAddress }) => ({
        name,
        site,
        address: formatAddress({ host: publicAddress ?? address, port: probePort }),
        ping,
      }));
}

async function pathsFrom(
  { name: from, remote }: Participant,
  partners: readonly CheckPartnerView[],
  signal: AbortSignal | undefined,
): Promise<Path[]> {
  const questions = partners.flatMap(({ name, site, address, ping }): NetworkProbe[] => {
    const { host, port } = parseAddress(address);
    return [
      ['tcp', name, host, port],
      ['udp', name, host, port, ping],
      ...(site === null ? [] : [['name', name] as const]),
    ];
  });
  const answers = await runProbes(remote, questions, signal).catch(() => new Report(''));
  return partners.map(({ name: to, address }) => ({
    from,
    to,
    port: parseAddress(address).port,
    tcp: probeOutcome(answers.one(`tcp ${to}`)),
    udp: probeOutcome(answers.one(`udp ${to}`)),
    resolves: answers.all(`name ${to}`).map((answer) => answer !== 'none')[0],
  }));
}

/** Without a listener, only a connection that isn't even refused proves that the path is blocked. */
function withoutListener(path: Path): Path {
  return { ...path, tcp: path.tcp === 'refused' ? 'unknown' : path.tcp, udp: 'unknown' };
}

/**
 * Measures the paths between a group of hosts, the controller and some nodes, in both directions. A host whose
 * gossip port is in use, or that has an enrolled or running agent, only probes others.
 * @throws ShoalError if the controller fails
 */
export async function measurePaths(
  hosts: readonly Participant[],
  requirements: HostRequirementsView,
  cluster: CheckCluster,
  signal: AbortSignal | undefined,
): Promise<Path[]> {
  const free = hosts.filter(
    ({ facts }) =>
      facts.identity === undefined &&
      !facts.units.includes('shoal-agent') &&
      !facts.sockets.some(({ port }) => port === probePort),
  );
  const listeners = await Promise.all(free.map(({ remote, address }) => listen(remote, address, signal)));
  const stop = () => Promise.all(listeners.map((listener) => listener?.stop()));
  try {
    const inCluster = (host: Participant) => clusterPartners(host, requirements, hosts.indexOf(host));
    const inGroup = pairUp(free.filter((_, index) => listeners[index] !== undefined));
    const inward = free.flatMap((host) => inCluster(host).map(({ name: from }) => ({ from, host })));
    const probes = inward.map(({ from, host }) => ({ from, to: host.publicAddress ?? host.address }));
    const [answer, outward] = await Promise.all([
      probes.length === 0 ? undefined : cluster.probe({ probes }),
      Promise.all(hosts.map((host) => pathsFrom(host, [...inCluster(host), ...inGroup(host)], signal))),
    ]);
    const listened = await stop();
    const deaf = free.filter((_, index) => !listened[index]).map(({ name }) => name);
    return [
      ...outward.flat(),
      ...inward.map(({ from, host }, index) => ({
        from,
        to: host.name,
        port: probePort,
        ...(answer?.results[index] ?? notProbed),
      })),
    ].map((path) => (deaf.includes(path.to) ? withoutListener(path) : path));
  } finally {
    await stop();
  }
}
