import { isIP, isIPv4, isIPv6 } from 'node:net';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { loadIpaddr } from '../../base/lazy.js';
import type { PortDefinition } from '../blueprint/blueprint.js';

/** A port that a service listens on, with rendered templates. */
export interface ListeningPort {
  readonly name: string;
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /** As `plainAddress` returns it. */
  readonly address: string;
}

/** All IPv4 addresses of a host. */
const everyIPv4 = '0.0.0.0';
/** All IPv6 addresses of a host. */
const everyIPv6 = '::';

/**
 * Normalizes an address: IPv6 in short form without brackets, IPv4-mapped IPv6 as IPv4, and `0.0.0.0` for an
 * empty text or `*`. "All addresses" means all IPv4 addresses, because it depends on the program whether it
 * also uses IPv6.
 */
export function plainAddress(text: string): string {
  const bare = text.trim().replace(/^\[(.*)\]$/, '$1');
  if (bare === '' || bare === '*') return everyIPv4;
  if (bare === 'localhost') return '127.0.0.1';
  if (!isIPv6(bare) || bare.includes('%')) return bare.toLowerCase();
  return loadIpaddr().process(bare).toString();
}

/** Whether two programs that listen on these normalized addresses conflict. */
export function addressesOverlap(a: string, b: string): boolean {
  if (a === b) return true;
  if (isIP(a) === 0 || isIP(b) === 0) return false;
  if (isIPv4(a) !== isIPv4(b)) return false;
  const every = isIPv4(a) ? everyIPv4 : everyIPv6;
  return a === every || b === every;
}

/** Whether two services with these ports can't run on the same host. */
export function portsClash(a: ListeningPort, b: ListeningPort): boolean {
  return a.protocol === b.protocol && a.port === b.port && addressesOverlap(a.address, b.address);
}

/** Renders the templates and evaluates the conditions of a blueprint's `ports`. */
export interface PortRenderer {
  text(template: string, name: string): Promise<string>;
  holds(condition: string | undefined): Promise<boolean>;
}

/**
 * Renders one entry of a blueprint's `ports` for a host: a port for each line, except empty lines and 0. None if
 * its `when` is false. Throws `invalid_input`.
 */
export async function renderPortEntry(
  definition: PortDefinition,
  renderer: PortRenderer,
): Promise<ListeningPort[]> {
  const { name, protocol = 'tcp', address = '', when } = definition;
  if (!(await renderer.holds(when))) return [];
  const lines = portLines(await renderer.text(String(definition.port), `ports.${name}.port`));
  const ports = lines.filter((line) => line !== '0').map(portNumber);
  if (ports.length === 0) return [];
  const plain = plainAddress(await renderer.text(address, `ports.${name}.address`));
  return ports.map((port) => ({ name, protocol, port, address: plain }));
}

/** The distinct lines of a rendered list of ports, without white space and empty lines. */
export function portLines(text: string): string[] {
  return [...new Set(text.split('\n').map((line) => line.trim()))].filter((line) => line !== '');
}

function portNumber(text: string): number {
  if (/^[0-9]{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new ShoalError('port-invalid', `expected a port from 1 to 65535, found ${JSON.stringify(text)}`);
}
