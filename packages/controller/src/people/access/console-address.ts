import { hostname } from 'node:os';
import { formatAddress, isWildcard, parseAddress } from '@shoal/common';
import type { HttpSettings } from '../../base/config/http-settings.js';
import type { AlertSettings } from '../../observe/alerts/settings.js';

export interface ConsoleAddressOptions {
  /** The address from the configuration. Undefined: it is derived from the other options. */
  readonly configured?: string | undefined;
  /** host:port */
  readonly listen: string;
  readonly advertise: readonly string[];
  readonly tls: boolean;
}

/** The address at which people open the console. All links and redirects start with it. */
export class ConsoleAddress {
  readonly #options: ConsoleAddressOptions;
  #boundPort: number | undefined;

  constructor(options: ConsoleAddressOptions) {
    this.#options = options;
  }

  /** Without a slash at the end. Don't keep it: with port 0, it changes when the server starts to listen. */
  get url(): string {
    const { configured, listen, advertise, tls } = this.#options;
    if (configured !== undefined) return configured.replace(/\/+$/, '');
    const { host, port } = parseAddress(listen);
    const [name = isWildcard(host) ? hostname() : host] = advertise;
    return `${tls ? 'https' : 'http'}://${formatAddress(parseAddress(name, this.#boundPort ?? port))}`;
  }

  /** The server reports its port. */
  listensOn(port: number): void {
    this.#boundPort = port;
  }
}

/** Whether the address (host:port) can only be reached from this host. */
function isLoopback(address: string): boolean {
  const { host } = parseAddress(address);
  return host === 'localhost' || host === '::1' || /^127\./.test(host);
}

/** Whether the HTTP server uses TLS: with the operator's certificate, or if other hosts can reach it. */
export function usesTls({ tls, certificateFile, listen }: HttpSettings): boolean {
  return tls === 'auto' && (certificateFile !== undefined || !isLoopback(listen));
}

/** The console's address according to the configuration. */
export function consoleAddressOf(config: {
  readonly alerts: AlertSettings;
  readonly http: HttpSettings;
}): ConsoleAddress {
  const { alerts, http } = config;
  return new ConsoleAddress({ ...http, configured: http.publicUrl ?? alerts.console, tls: usesTls(http) });
}
