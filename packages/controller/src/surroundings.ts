import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installedFiles, isCheckout, parseAddress } from '@shoal/common';
import type { ControllerConfig } from './config.js';
import { ConsoleAddress } from './people/access/console-address.js';

/** Directory of the built console, in the checkout or the installed package; undefined if there is none. */
export function consoleDirectory(): string | undefined {
  const directory = isCheckout
    ? fileURLToPath(new URL('../../console/dist', import.meta.url))
    : join(installedFiles(), 'console');
  return existsSync(join(directory, 'index.html')) ? directory : undefined;
}

/** Whether the address (host:port) can only be reached from this host. */
function isLoopback(address: string): boolean {
  const { host } = parseAddress(address);
  return host === 'localhost' || host === '::1' || /^127\./.test(host);
}

/** Whether the HTTP server uses TLS: with the operator's certificate, or if other hosts can reach it. */
export function usesTls({ tls, certificateFile, listen }: ControllerConfig['http']): boolean {
  return tls === 'auto' && (certificateFile !== undefined || !isLoopback(listen));
}

/** The console's address according to the configuration. */
export function consoleAddressOf({
  alerts,
  http,
}: Pick<ControllerConfig, 'alerts' | 'http'>): ConsoleAddress {
  return new ConsoleAddress({ ...http, configured: http.publicUrl ?? alerts.console, tls: usesTls(http) });
}
