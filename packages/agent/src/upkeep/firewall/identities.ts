import { containerIdentifier, getOrAdd, sha256 } from '@shoal/common';
import { macPrefix } from '../../converge/model/occupant.js';
import type { Occupant } from '../../converge/model/rendered.js';

/** What tells the connections of some services from all others on a host. */
export interface Identity {
  /** The packet mark that stands for it within the rules. It only depends on names. */
  readonly mark: number;
  /** Several if they share a Unix user. */
  readonly services: readonly string[];
  readonly uid?: number;
  /** Patterns for the units of a container on the host's network, whatever its user. */
  readonly units?: readonly string[];
  /** A container on the bridge has a MAC address with this prefix, or this whole one. */
  readonly macs?: readonly string[];
}

/** What only the host can tell. */
export interface HostIdentities {
  /** By name. */
  readonly uids: ReadonlyMap<string, number>;
  /** By service: the MAC address that its container was found running with. */
  readonly macs: ReadonlyMap<string, string>;
}

const markOf = (key: string): number => Number.parseInt(sha256(key).slice(0, 7), 16) + 1;

/** Root is never a service: the agent and people who log in keep their access. */
export function identitiesOf(occupants: readonly Occupant[], { uids, macs }: HostIdentities): Identity[] {
  const byUid = new Map<number, Set<string>>();
  const containers = new Map<string, Identity>();
  for (const { name, originalName = name, users, network } of occupants) {
    for (const uid of users.flatMap((user) => uids.get(user) || []))
      getOrAdd(byUid, uid, () => new Set()).add(name);
    const own = { mark: markOf(name), services: [name], ...containers.get(name) };
    if (network === 'host')
      containers.set(name, {
        ...own,
        units: [`${containerIdentifier(originalName)}.service`, `shoal-task-${name}_*.service`],
      });
    if (network === 'bridge')
      containers.set(name, { ...own, macs: [macPrefix(originalName), macs.get(name) ?? []].flat() });
  }
  const users = [...byUid].map(([uid, names]) => ({ mark: markOf(`${uid}`), services: [...names], uid }));
  return [...containers.values(), ...users];
}
