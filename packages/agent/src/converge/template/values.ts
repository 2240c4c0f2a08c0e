import { isIP } from 'node:net';
import { isAbsolute, normalize } from 'node:path';
import { defaultStepTimeout, type ErrorReason, parseDuration, ShoalError, type Step } from '@shoal/common';

/**
 * Checks rendered values of steps. The blueprint's own check only saw the templates. All functions throw
 * `invalid_input`.
 */

/** Common fields of all steps. */
export function common(step: Step): { readonly id: string; readonly timeoutMs?: number } {
  const timeout = step.timeout ?? defaultStepTimeout[step.type];
  return { id: step.id, ...(timeout === null ? {} : { timeoutMs: parseDuration(timeout) }) };
}

/** The time limit of a step whose type always has one, in milliseconds. */
export function timeLimit(step: Step): number {
  return common(step).timeoutMs ?? parseDuration('1m');
}

/** The step's owner and group, if defined. */
export function ownership(step: { readonly owner?: string; readonly group?: string }): {
  readonly owner?: string;
  readonly group?: string;
} {
  const { owner, group } = step;
  return { ...(owner === undefined ? {} : { owner }), ...(group === undefined ? {} : { group }) };
}

/** An absolute path without `..`, `.`, double or trailing slashes. */
export function absolutePath(path: string): string {
  const normal = isAbsolute(path) && normalize(path) === path && !path.endsWith('/');
  if (normal && !hasControl(path)) return path;
  throw expected('rendered-path-invalid', 'an absolute path without ".."', path);
}

/** A path below a directory, but not the directory itself. */
export function relativePath(path: string): string {
  const below = path !== '' && path !== '.' && !isAbsolute(path) && !path.endsWith('/');
  if (below && normalize(path) === path && !path.startsWith('..') && !hasControl(path)) return path;
  throw expected('rendered-path-invalid', 'a path below the directory, without ".."', path);
}

/** Octal permissions. */
export function parseMode(text: string): number {
  if (/^[0-7]{3,4}$/.test(text)) return Number.parseInt(text, 8);
  throw expected('rendered-mode-invalid', 'an octal mode such as "0644"', text);
}

/** A systemd unit with its type. */
export function unitName(text: string): string {
  if (/^[A-Za-z0-9:_.\\@-]{1,240}\.(service|socket|target|timer|path|mount|slice)$/.test(text)) return text;
  throw expected('rendered-unit-invalid', 'a systemd unit such as "nginx.service"', text);
}

/** SHA-256 in hex; lower case. */
export function checksum(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text)) return text.toLowerCase();
  throw expected('rendered-checksum-invalid', 'a SHA-256 of 64 hexadecimal digits', text);
}

/** An http or https URL. */
export function httpUrl(text: string): string {
  const { protocol } = URL.parse(text) ?? { protocol: '' };
  if (protocol === 'http:' || protocol === 'https:') return text;
  // An invalid URL may contain a password, so it isn't repeated.
  throw new ShoalError(
    'rendered-url-invalid',
    `expected an http or https URL, found ${JSON.stringify(protocol)}`,
  );
}

/** An IP address. */
export function ipAddress(text: string): string {
  if (isIP(text) !== 0) return text;
  throw expected('rendered-address-invalid', 'an IP address', text);
}

/** A host name that is valid in /etc/hosts. */
export function hostName(text: string): string {
  if (/^(?!-)[A-Za-z0-9_-]{1,63}(\.[A-Za-z0-9_-]{1,63})*$/.test(text) && text.length <= 253) return text;
  throw expected('rendered-host-name-invalid', 'a host name', text);
}

/** `port` or `host:port`, IPv6 addresses in brackets; the default host is 127.0.0.1. */
export function hostAndPort(text: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, digits] = /^(?:(?:\[([^\]]+)\]|([^:]+)):)?([0-9]{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  if (port >= 1 && port <= 65_535) return { host: bracketed ?? plain ?? '127.0.0.1', port };
  throw expected('rendered-port-invalid', 'a port, or host:port', text);
}

function hasControl(text: string): boolean {
  return [...text].some((character) => character < ' ' || character === '\x7f');
}

function expected(reason: ErrorReason, what: string, found: string): ShoalError {
  // Never show a part: it could contain a part of a secret, which redaction wouldn't find.
  const shown = found.length <= 200 ? JSON.stringify(found) : `${found.length} characters`;
  return new ShoalError(reason, `expected ${what}, found ${shown}`);
}

/** The name of a user or a package, by its pattern. */
export function nameMatching(pattern: string, what: string, text: string): string {
  if (new RegExp(pattern).test(text)) return text;
  throw expected('rendered-name-invalid', what, text);
}
