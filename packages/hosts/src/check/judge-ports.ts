import {
  addressesOverlap,
  type HostFinding,
  listed,
  type NeededPortView,
  type PlannedHostView,
  probePort,
} from '@shoal/common';
import type { Facts } from './facts.js';
import { about } from './finding.js';

const { ok, skipped, problem } = about('ports');

/** Gossip and metrics. */
const agentPorts: readonly NeededPortView[] = [
  { protocol: 'tcp', port: probePort, address: '0.0.0.0' },
  { protocol: 'udp', port: probePort, address: '0.0.0.0' },
  { protocol: 'tcp', port: 9899, address: '127.0.0.1' },
];
/** An agent on a controller's host is given another port. */
const shoalUnits: readonly unknown[] = ['shoal-agent', 'shoal-controller'];
const replace =
  'To replace it, stop it and move its own configuration files away, or run: shoal host add --ignore ports NAME';
const adopt =
  'To keep it, leave this host out of the service\'s "nodes" in the spec, add the host, then run: shoal host adopt NAME';

/** The running programs that Shoal can adopt. */
export function adoptablePrograms({ units, sockets }: Facts): string[] {
  return ['nginx', 'haproxy', 'krakend'].filter(
    (program) => units.includes(program) || sockets.some(({ holder }) => holder?.name === program),
  );
}

/** The first socket in the way of each port. One on `::` takes the IPv4 port too, unless its program opts out. */
function inTheWay({ sockets }: Facts, ports: readonly NeededPortView[]): Facts['sockets'] {
  return ports.flatMap(
    (needed) =>
      sockets.find(
        ({ protocol, port, address }) =>
          protocol === needed.protocol &&
          port === needed.port &&
          (address === '::' || addressesOverlap(address, needed.address)),
      ) ?? [],
  );
}

function inUse({ protocol, port, holder }: Facts['sockets'][number], user: string): string {
  const who = holder === undefined ? 'another program' : `${holder.name} (pid ${holder.pid})`;
  return `${user} needs ${protocol.toUpperCase()} port ${port}, which is in use by ${who}`;
}

function serviceProblems(
  facts: Facts,
  { name, units, ports }: PlannedHostView['services'][number],
): HostFinding[] {
  const remedy = (program: string | undefined, other: string) =>
    adoptablePrograms(facts).includes(program ?? '') ? `${other}. ${adopt}` : other;
  const running = units.filter((unit) => facts.units.includes(unit));
  return [
    ...running.map((unit) =>
      problem(
        `${unit} already runs here, and service "${name}" would replace its configuration`,
        remedy(unit, replace),
      ),
    ),
    ...units.flatMap((unit) => {
      const files = facts.configured.filter((file) => file.startsWith(`/etc/${unit}/`));
      if (running.includes(unit) || files.length === 0) return [];
      return problem(
        `${unit} is stopped, and service "${name}" would replace its configuration: ${listed(files, 3)}`,
        `To replace it, move these files away, or copy them and run: shoal host add --ignore ports NAME. To keep it, leave this host out of the service's "nodes" in the spec`,
      );
    }),
    ...inTheWay(facts, ports)
      .filter(({ holder }) => !running.includes(holder?.unit ?? ''))
      .map((socket) =>
        problem(
          inUse(socket, `Service "${name}"`),
          remedy(socket.holder?.name, 'Give the service another port, or stop that program'),
        ),
      ),
  ];
}

/** Whether the agent and the planned services can start without disturbing what runs on the host. */
export function judgePorts(facts: Facts, services: PlannedHostView['services']): HostFinding[] {
  // At least the SSH server listens.
  if (facts.sockets.length === 0) return [skipped("The host's open ports couldn't be read")];
  const problems = [
    ...inTheWay(facts, agentPorts)
      .filter(({ holder }) => !shoalUnits.includes(holder?.unit))
      .map((socket) =>
        problem(
          inUse(socket, 'The agent'),
          socket.holder?.name === 'shoal-check'
            ? 'Another check is running. Try again in a minute'
            : 'Stop that program, or move it to another port',
        ),
      ),
    ...services.flatMap((service) => serviceProblems(facts, service)),
  ];
  const ports = new Set(
    [...services.flatMap((service) => service.ports), ...agentPorts].map(({ port }) => port),
  );
  return problems.length > 0 ? problems : [ok(`No other program uses the ports ${[...ports].join(', ')}`)];
}
