import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatAddress, installedFiles, isCheckout, isWildcard, parseAddress } from '@shoal/common';
import type { ControllerConfig } from './config.js';

/** Directory of the built console, in the checkout or the installed package; undefined if there is none. */
export function consoleDirectory(): string | undefined {
  const directory = isCheckout
    ? fileURLToPath(new URL('../../console/dist', import.meta.url))
    : join(installedFiles(), 'console');
  return existsSync(join(directory, 'index.html')) ? directory : undefined;
}

/** Whether the address (host:port) can only be reached from this host. */
export function isLoopback(address: string): boolean {
  const { host } = parseAddress(address);
  return host === 'localhost' || host === '::1' || /^127\./.test(host);
}

/** The console's address for links in messages, without a slash at the end. */
export function consoleAddress({ alerts, http }: Pick<ControllerConfig, 'alerts' | 'http'>): string {
  if (alerts.console !== undefined) return alerts.console.replace(/\/+$/, '');
  const { host, port } = parseAddress(http.listen);
  const [advertised = host === '0.0.0.0' || host === '::' ? hostname() : host] = http.advertise;
  const scheme = http.tls === 'off' || isLoopback(http.listen) ? 'http' : 'https';
  return `${scheme}://${formatAddress(parseAddress(advertised, port))}`;
}

/** The address at which the `shoal` command on other hosts reaches the gRPC server. */
export function commandAddress(config: ControllerConfig, bound: string): string {
  const { port } = parseAddress(bound);
  const [advertised] = config.grpc.advertise;
  if (advertised !== undefined) return formatAddress(parseAddress(advertised, port));
  return localAddress(bound);
}

/** The address at which a server is reached from its own host. */
export function localAddress(bound: string): string {
  const { host, port } = parseAddress(bound);
  return formatAddress({ host: isWildcard(host) ? '127.0.0.1' : host, port });
}
