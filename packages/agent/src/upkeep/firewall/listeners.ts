import { isExposed, type ListeningPort, plainAddress } from '@shoal/common';
import type { Occupant } from '../../converge/model/rendered.js';

/** A TCP socket that listens. */
export interface Listener {
  readonly address: string;
  readonly port: number;
  /** The parts of the path of its control group. */
  readonly groups: readonly string[];
}

/** Reads the output of `ss --listening --tcp --numeric --no-header --cgroup`. */
export function parseListeners(text: string): Listener[] {
  return [...text.matchAll(/^\S+ +\d+ +\d+ +(\S+?)(?:%\S+)?:(\d+) .*cgroup:(\S+)/gm)].map(
    ([, address = '', port, path = '']) => ({
      address: plainAddress(address),
      port: Number(port),
      groups: path.split('/'),
    }),
  );
}

function undeclaredPorts({ ports, units }: Occupant, listeners: readonly Listener[]): ListeningPort[] {
  return listeners
    .filter(({ groups }) => groups.some((group) => units.includes(group)))
    .flatMap(({ address, port }): ListeningPort | [] => {
      const declared = ports.filter((one) => one.protocol === 'tcp' && one.port === port);
      if (declared.some((one) => one.address === address || one.address === '0.0.0.0')) return [];
      return {
        name: declared[0]?.name ?? (isExposed(address) ? 'undeclared' : 'admin'),
        protocol: 'tcp',
        port,
        address,
      };
    });
}

/** A port that was found listening, and when that last was. */
export interface FoundPort extends ListeningPort {
  readonly service: string;
  readonly lastAt: number;
}

/** A port stays closed while its program restarts, or the host does. */
const keptMs = 3_600_000;

/** The ports on which services listen beyond what their blueprints declare: now, or lately. */
export function foundPorts(
  known: readonly FoundPort[],
  listeners: readonly Listener[],
  occupants: readonly Occupant[],
  now: number,
): FoundPort[] {
  const found = occupants.flatMap((one) =>
    undeclaredPorts(one, listeners).map((port) => ({ ...port, service: one.name, lastAt: now })),
  );
  const absent = known.filter(
    ({ port, lastAt }) => now - lastAt < keptMs && !listeners.some((one) => one.port === port),
  );
  return [...found, ...absent].sort((a, b) => a.port - b.port || a.address.localeCompare(b.address));
}
