/** Finds ports that are free on a recipe's nodes. This module works in browsers. */

import type { ServiceSpec } from '../../model/spec/spec.js';
import { leavesOf } from './recipe.js';

const balancer = { listenPort: 80, tlsPort: 443, adminPort: 9180 };

/** What the built-in blueprints listen on, unless a parameter of that name is set. */
export const defaultPorts: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  haproxy: balancer,
  'nginx-lb': balancer,
  nginx: { listenPort: 80 },
  krakend: { listenPort: 8080, metricsPort: 8090 },
  postgresql: { listenPort: 5432, patroniPort: 8008, healthPort: 8009, etcdPort: 2479, etcdPeerPort: 2480 },
  keycloak: { listenPort: 8443, managementPort: 9000, healthPort: 9001, cachePort: 7800 },
  openldap: { listenPort: 389, tlsPort: 636, healthPort: 8389, peerPort: 8390, replicationPort: 8391 },
  redis: { listenPort: 6379, sentinelPort: 26379, tunnelPort: 16379, healthPort: 8379, peerPort: 8380 },
  'redis-client': { tunnelPort: 16379, healthPort: 8381 },
  files: { listenPort: 22000, healthPort: 8384, peerPort: 8385 },
  keepalived: { peerPort: 8112, healthPort: 8113 },
};

/** Without its version. */
export function blueprintName({ blueprint }: Pick<ServiceSpec, 'blueprint'>): string {
  return blueprint.replace(/@.*/, '');
}

/** The ports that these services may listen on. The plan finds conflicts with the defaults of other blueprints. */
export function takenPorts(services: readonly ServiceSpec[]): Set<number> {
  const defaults = services.flatMap((service) =>
    Object.entries(defaultPorts[blueprintName(service)] ?? {}).flatMap(([key, port]) =>
      service.params?.[key] === undefined ? port : [],
    ),
  );
  // A large number may be a port anywhere, such as in a command.
  const mentioned = [...leavesOf(services)].flatMap(([key, text]) =>
    ['port', 'listenPort', 'tlsPort'].includes(key) ? text : (text.match(/\b\d{4,5}\b/g) ?? []),
  );
  return new Set([...defaults, ...mentioned.map(Number)]);
}

/** `wanted`, or else the first free one from `next`. */
export function freePort(taken: ReadonlySet<number>, wanted: number, next: number = wanted): number {
  let port = taken.has(wanted) ? next : wanted;
  while (taken.has(port)) port += 1;
  return port;
}

/** Other text stays as it is, so that the controller reports it. */
export function toPort(text: string): number | string {
  return /^\d{1,5}$/.test(text) ? Number(text) : text;
}
