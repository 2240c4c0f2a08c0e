import { hostname, networkInterfaces } from 'node:os';
import { type CertificateAuthority, type Logger, parseAddress } from '@shoal/common';

/** A server's current certificate. `certificatePem` includes the CA. */
export interface ServerIdentity {
  readonly certificatePem: string;
  /** A secret. */
  readonly keyPem: string;
  /** ms since the epoch. */
  readonly notAfter: number;
}

const dayMs = 86_400_000;
const checkIntervalMs = 3_600_000;
const wildcards = new Set(['0.0.0.0', '::']);

/**
 * Names and addresses for the certificate of a server on `listen`: the advertised ones, its own, and the
 * host's if it listens on all addresses.
 */
export function hostsOf(listen: readonly string[], advertise: readonly string[]): string[] {
  const hosts = new Set<string>(advertise.map((address) => parseAddress(address, 0).host));
  const bound = listen.map((address) => parseAddress(address, 0).host);
  for (const host of bound) if (!wildcards.has(host)) hosts.add(host);
  if (bound.some((host) => wildcards.has(host))) {
    hosts.add(hostname());
    for (const addresses of Object.values(networkInterfaces())) {
      for (const { address } of addresses ?? []) hosts.add(address.split('%')[0] ?? address);
    }
  }
  hosts.add('localhost');
  hosts.add('127.0.0.1');
  return [...hosts];
}

/**
 * The controller's server certificate. It is issued at each start, and renewed while running after two thirds
 * of its lifetime. Servers receive the new one through `onRenewed`.
 */
export class ServerCertificate {
  readonly #authority: CertificateAuthority;
  readonly #hosts: readonly string[];
  readonly #ttlMs: number;
  readonly #now: () => number;
  readonly #logger: Logger;
  readonly #listeners: ((identity: ServerIdentity) => void)[] = [];
  #current: ServerIdentity;
  #timer: NodeJS.Timeout | undefined;

  private constructor(options: ServerCertificateOptions, first: ServerIdentity) {
    this.#authority = options.authority;
    this.#hosts = options.hosts;
    this.#ttlMs = options.ttlMs;
    this.#now = options.now;
    this.#logger = options.logger;
    this.#current = first;
  }

  static async issue(options: ServerCertificateOptions): Promise<ServerCertificate> {
    const certificate = new ServerCertificate(options, await issue(options));
    certificate.#timer = setInterval(() => void certificate.renewWhenDue(), checkIntervalMs).unref();
    return certificate;
  }

  get current(): ServerIdentity {
    return this.#current;
  }

  onRenewed(listener: (identity: ServerIdentity) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Renews the certificate when a third of its lifetime or less is left, or the CA was renewed. Errors are
   * logged, and it is tried again an hour later.
   */
  async renewWhenDue(): Promise<void> {
    const hasCa = this.#current.certificatePem.endsWith(this.#authority.certificatePem);
    if (hasCa && this.#current.notAfter - this.#now() > this.#ttlMs / 3) return;
    try {
      this.#current = await issue({
        authority: this.#authority,
        hosts: this.#hosts,
        ttlMs: this.#ttlMs,
        now: this.#now,
      });
    } catch (error) {
      this.#logger.error({ err: error }, 'server certificate not renewed');
      return;
    }
    this.#logger.info(
      { notAfter: new Date(this.#current.notAfter).toISOString() },
      'server certificate renewed',
    );
    for (const listener of this.#listeners) listener(this.#current);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

export interface ServerCertificateOptions {
  readonly authority: CertificateAuthority;
  /** Host names and IP addresses in the certificate. */
  readonly hosts: readonly string[];
  readonly ttlMs: number;
  readonly now: () => number;
  readonly logger: Logger;
}

async function issue({
  authority,
  hosts,
  ttlMs,
  now,
}: Omit<ServerCertificateOptions, 'logger'>): Promise<ServerIdentity> {
  return authority.issueServer({ hosts, days: ttlMs / dayMs, now: now() });
}
