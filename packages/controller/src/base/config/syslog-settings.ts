import { type Address, type JsonSchema, parseAddress, ShoalError } from '@shoal/common';
import type { TlsFiles } from './tls-files.js';

/** The syslog facilities that can be chosen, with their numbers from RFC 5424. */
export const facilities: Readonly<Record<string, number>> = {
  auth: 4,
  authpriv: 10,
  audit: 13,
  ...Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`local${index}`, 16 + index])),
};

/** A syslog server. */
export interface SyslogSettings extends TlsFiles {
  readonly url: string;
  readonly facility?: string;
}

/** JSON Schema of a syslog server's address. */
export const syslogUrlSchema: JsonSchema = {
  type: 'string',
  pattern: '^(udp|tcp|tls)://[^/@?# ]+$',
  expected: 'udp://, tcp:// or tls:// and a host, such as tls://logs.example.com:6514',
};

/**
 * Where and how to send. `where`: the key of the settings, for errors.
 * @throws ShoalError `invalid_input` if the settings don't fit together
 */
export function syslogTarget(
  { url, caFile, certificateFile, keyFile }: SyslogSettings,
  where: string = 'syslog',
): Address & { readonly protocol: string } {
  const [protocol = '', address = ''] = url.split('://');
  const invalid = (text: string) => new ShoalError('syslog-settings-invalid', `${where}: ${text}`);
  if (protocol !== 'tls' && (caFile ?? certificateFile ?? keyFile) !== undefined)
    throw invalid(`certificates need a url with tls://, found ${url}`);
  if ((certificateFile === undefined) !== (keyFile === undefined))
    throw invalid('expected both certificateFile and keyFile, found only one');
  const { host, port } = parseAddress(address, protocol === 'tls' ? 6514 : 514);
  if (port === 0) throw invalid('expected a port from 1 to 65535, found 0');
  return { protocol, host, port };
}
