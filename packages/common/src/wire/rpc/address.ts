import { ShoalError } from '../../base/errors/shoal-error.js';

/** Where something listens. */
export interface Address {
  /** A host name or IP address; IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
}

const port = '([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])';

/**
 * Pattern for `host:port` or `[::1]:port` in schemas, anchored. `parseAddress` accepts everything that
 * matches.
 */
export const addressPattern: string = `^(\\[[0-9a-fA-F:.%a-z]+\\]|[^\\s:/\\[\\]]+):${port}$`;

/** Describes `addressPattern` in error messages. */
export const addressExpected = 'host:port';

/**
 * Parses `host:port`, `[::1]:port` or, with a default port, `host` and `::1`. Port 0 is allowed, for
 * listeners on any free port. Throws `invalid_input`.
 */
export function parseAddress(text: string, defaultPort?: number): Address {
  const match =
    /^\[(?<v6>[0-9a-fA-F:.%a-z]+)\](?::(?<p6>\d+))?$/.exec(text) ??
    /^(?<host>[^\s:/[\]]+)(?::(?<port>\d+))?$/.exec(text);
  const bareV6 = match === null && /^[0-9a-fA-F.]*(:[0-9a-fA-F.]*){2,}$/.test(text);
  const host = bareV6 ? text : (match?.groups?.['v6'] ?? match?.groups?.['host']);
  const digits = match?.groups?.['p6'] ?? match?.groups?.['port'];
  const port = digits === undefined ? defaultPort : Number(digits);
  if (host === undefined || port === undefined || port > 65535) {
    const expected = defaultPort === undefined ? 'host:port' : 'host or host:port';
    throw new ShoalError('address-invalid', `address: expected ${expected}, found ${JSON.stringify(text)}`);
  }
  return { host, port };
}

/** Formats an address, with brackets around IPv6 hosts. */
export function formatAddress(address: Address): string {
  return address.host.includes(':') ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}

const loopbacks: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** The address at which programs on the same host reach a listener. */
export function reachedLocally({ host, port }: Address): Address {
  return { host: loopbacks[host] ?? host, port };
}

/** Whether a listener on this host listens on all addresses. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}
