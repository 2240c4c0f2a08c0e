import { type Address, type JsonSchema, parseAddress, ShoalError } from '@shoal/common';

/** The syslog facilities that can be chosen, with their numbers from RFC 5424. */
export const facilities: Readonly<Record<string, number>> = {
  auth: 4,
  authpriv: 10,
  audit: 13,
  ...Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`local${index}`, 16 + index])),
};

/** A syslog server that gets all audit entries. */
export interface SyslogSettings {
  readonly url: string;
  /** Default: audit. */
  readonly facility?: string;
  /** Default: the CAs that Node.js trusts. */
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

/** `audit` in `controller.yaml`. */
export interface AuditSettings {
  readonly syslog?: SyslogSettings;
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };

/** JSON Schema of `AuditSettings`. */
export const auditSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    syslog: {
      type: 'object',
      additionalProperties: false,
      required: ['url'],
      properties: {
        url: {
          type: 'string',
          pattern: '^(udp|tcp|tls)://[^/@?# ]+$',
          expected: 'udp://, tcp:// or tls:// and a host, such as tls://logs.example.com:6514',
        },
        facility: { enum: Object.keys(facilities) },
        caFile: path,
        certificateFile: path,
        keyFile: path,
      },
    },
  },
};

/**
 * Where and how to send.
 * @throws ShoalError `invalid_input` if the settings don't fit together
 */
export function syslogTarget({
  url,
  caFile,
  certificateFile,
  keyFile,
}: SyslogSettings): Address & { readonly protocol: string } {
  const [protocol = '', address = ''] = url.split('://');
  const invalid = (text: string) => new ShoalError('syslog-settings-invalid', `audit.syslog: ${text}`);
  if (protocol !== 'tls' && (caFile ?? certificateFile ?? keyFile) !== undefined)
    throw invalid(`certificates need a url with tls://, found ${url}`);
  if ((certificateFile === undefined) !== (keyFile === undefined))
    throw invalid('expected both certificateFile and keyFile, found only one');
  const { host, port } = parseAddress(address, protocol === 'tls' ? 6514 : 514);
  if (port === 0) throw invalid('expected a port from 1 to 65535, found 0');
  return { protocol, host, port };
}
