import { readFile, realpath } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { type ControllerClaim, formatAddress, isWildcard, parseAddress, sha256 } from '@shoal/common';

/** The part of a claim that says who and where a controller is. */
export type Place = Omit<ControllerClaim, 'kind' | 'term' | 'issuedAt'>;

/** Most addresses in a claim. */
const maxAddresses = 16;

/** Identifies this copy of the cluster's data by machine and directory, neither of which is in a backup. */
export async function holderOf(dataDir: string): Promise<string> {
  const machine = (await readFile('/etc/machine-id', 'utf8').catch(() => '')).trim() || hostname();
  const text = `shoal controller\0${machine}\0${await realpath(dataDir)}`;
  return sha256(text).slice(0, 32);
}

/**
 * Where a server can be reached, host:port: the advertised addresses, then its own. The own ones are always
 * included, because a configuration that was copied from the former host may still advertise that one.
 */
export function addressesOf(bound: string, advertised: readonly string[]): string[] {
  const { host, port } = parseAddress(bound);
  const all = [...advertised, ...(isWildcard(host) ? hostAddresses(host) : [host])];
  return [...new Set(all.map((address) => formatAddress(parseAddress(address, port))))].slice(
    0,
    maxAddresses,
  );
}

function hostAddresses(wildcard: string): string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(
      ({ internal, family, scopeid }) => !internal && (family === 'IPv4' || (wildcard === '::' && !scopeid)),
    )
    .map(({ address }) => address);
}
