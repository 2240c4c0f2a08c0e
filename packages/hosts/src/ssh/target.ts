import { isIPv4, isIPv6 } from 'node:net';
import { nodeNameExpected, nodeNamePattern, ShoalError } from '@shoal/common';
import { escapeInvisible } from '@shoal/common/words';

/** A host, and how to reach it. SSH's own configuration supplies the user and port if they are unset. */
export interface Target {
  /** The node's name. */
  readonly name: string;
  /** A host name, an IP address without brackets, or an alias in `ssh_config`. */
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
  readonly site?: string;
  /** `SHA256:...`: confirms the host key if the host is unknown. */
  readonly fingerprint?: string;
}

/** A host as a person wrote it. Empty texts count as unset. */
export interface TargetInput {
  /** Default: the host in `ssh`, in lowercase. */
  readonly name?: string | undefined;
  /** `[ssh://][user@]host[:port]`. Its user and port take precedence. Default: the name. */
  readonly ssh?: string | undefined;
  readonly user?: string | undefined;
  readonly port?: number | string | undefined;
  readonly site?: string | undefined;
  readonly fingerprint?: string | undefined;
}

/** @throws ShoalError `ssh-target-invalid` */
export function parseTarget(input: TargetInput): Target {
  const written = splitDestination((input.ssh || input.name || '').trim());
  const user = written.user ?? (input.user || undefined);
  const port = written.port ?? String(input.port ?? '');
  if (!/^\d*$/.test(port)) throw invalid('port', portExpected, port);
  const target: Target = {
    name: input.name || written.host.toLowerCase().replaceAll('_', '-'),
    host: written.host,
    ...(user === undefined ? {} : { user }),
    ...(port === '' ? {} : { port: Number(port) }),
    ...(input.site ? { site: input.site } : {}),
    ...(input.fingerprint ? { fingerprint: parseFingerprint(input.fingerprint) } : {}),
  };
  checkDestination(target);
  if (!new RegExp(nodeNamePattern).test(target.name)) throw invalid('name', nodeNameExpected, target.name);
  return target;
}

/**
 * Refuses what ssh could read as an option, or pass to a shell in a `ProxyCommand`.
 * @throws ShoalError `ssh-target-invalid`
 */
export function checkDestination({ host, user, port }: Target): void {
  if (!/^\w[\w.+-]{0,252}$/.test(host) && !isIPv6(host))
    throw invalid('address', 'a host name or an IP address', host);
  // The resolver reads 010 as octal, and fills in missing parts.
  if (/^((\d+|0x[\da-f]+)\.){1,3}(\d+|0x[\da-f]+)$/i.test(host) && !isIPv4(host))
    throw invalid('address', 'four numbers from 0 to 255, without leading zeros', host);
  if (user !== undefined && !/^\w[\w.@+-]{0,127}$/.test(user)) throw invalid('user', 'a login name', user);
  if (port !== undefined && !(Number.isInteger(port) && port >= 1 && port <= 65_535))
    throw invalid('port', portExpected, String(port));
}

/**
 * The fingerprint in a text, which may be a whole line from `ssh-keygen -l`.
 * @throws ShoalError `ssh-target-invalid`
 */
export function parseFingerprint(text: string): string {
  const [found] = /SHA256:[A-Za-z0-9+/]{43}(?![A-Za-z0-9+/])/.exec(text) ?? [];
  if (found !== undefined) return found;
  throw invalid('fingerprint', 'SHA256: and 43 characters, as ssh-keygen -l prints it', text);
}

/** `ops@web-4:2222`, without the parts that are unset. */
export function destinationOf({ host, user, port }: Target): string {
  const address = port === undefined ? host : `${isIPv6(host) ? `[${host}]` : host}:${port}`;
  return user === undefined ? address : `${user}@${address}`;
}

const portExpected = 'a number from 1 to 65535';

function splitDestination(text: string): {
  host: string;
  user: string | undefined;
  port: string | undefined;
} {
  const [, user, address = ''] = /^(?:ssh:\/\/)?(?:(.*)@)?(.*)$/s.exec(text) ?? [];
  if (user?.includes(':'))
    throw invalid('user', 'a login name without a password', user.replace(/:.*/s, ':...'));
  const [, host = address, port] =
    /^\[(.*)\](?::(.+))?$/.exec(address) ?? /^([^:]*):([^:]+)$/.exec(address) ?? [];
  return { host, user, port };
}

function invalid(what: string, expected: string, found: string): ShoalError {
  const shown = escapeInvisible(JSON.stringify(found.slice(0, 100)));
  return new ShoalError('ssh-target-invalid', `${what}: expected ${expected}, found ${shown}`);
}
