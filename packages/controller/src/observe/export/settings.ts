import {
  durationSchema,
  type JsonSchema,
  type ProxySettings,
  parseDuration,
  parseSize,
  ShoalError,
  sizeSchema,
} from '@shoal/common';
import type { ExportData } from '@shoal/common/export';
import type { Section } from '../../base/config/base-config.js';
import { facilities, syslogTarget, syslogUrlSchema } from '../../base/config/syslog-settings.js';
import type { TlsFiles } from '../../base/config/tls-files.js';
import { checkUrl, httpUrlSchema } from '../alerts/settings.js';

type Kind = 'otlp' | 'remoteWrite' | 'elasticsearch' | 'syslog';
type Texts = Readonly<Record<string, string>>;

interface Options extends TlsFiles {
  readonly name: string;
  readonly services?: readonly string[];
  readonly sources?: readonly string[];
  readonly labels?: Texts;
  readonly index?: string;
  readonly facility?: string;
  readonly headers?: Texts;
  /** Files with the values of secret headers, by the header's name. */
  readonly headerFiles?: Texts;
  readonly tokenFile?: string;
  readonly apiKeyFile?: string;
  readonly user?: string;
  readonly passwordFile?: string;
}

/** An entry of `export` in `controller.yaml`. See docs/guides/export.md. */
export interface ExportFile extends Options, Partial<Readonly<Record<Kind, string>>> {
  readonly send?: readonly ExportData[];
  readonly interval?: string;
  readonly spool?: string | number;
}

/** A destination of logs or metrics. Secrets are in files, which are read for each request. */
export interface ExportSettings extends Options {
  readonly kind: Kind;
  readonly url: string;
  readonly send: readonly ExportData[];
  /** Time between two snapshots of the metrics. */
  readonly intervalMs: number;
  /** Most disk space for snapshots that weren't sent yet. */
  readonly spoolBytes: number;
  readonly proxy?: ProxySettings | undefined;
}

const dataOf: Readonly<Record<Kind, readonly ExportData[]>> = {
  otlp: ['logs', 'metrics'],
  remoteWrite: ['metrics'],
  elasticsearch: ['logs'],
  syslog: ['logs'],
};
const kinds = Object.keys(dataOf) as Kind[];

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
const names = { type: 'array', minItems: 1, items: { type: 'string', minLength: 1 } };
const headerName = { pattern: '^[A-Za-z0-9_-]+$', expected: 'the name of an HTTP header' };

const exportSchema: JsonSchema = {
  type: 'array',
  maxItems: 10,
  items: {
    type: 'object',
    additionalProperties: false,
    required: ['name'],
    properties: {
      name: {
        type: 'string',
        pattern: '^[a-z0-9][a-z0-9-]{0,62}$',
        expected: "1 to 63 of a-z, 0-9 and '-', beginning with a letter or digit",
      },
      otlp: { ...httpUrlSchema, writeOnly: true },
      remoteWrite: { ...httpUrlSchema, writeOnly: true },
      elasticsearch: { ...httpUrlSchema, writeOnly: true },
      syslog: syslogUrlSchema,
      send: { type: 'array', minItems: 1, uniqueItems: true, items: { enum: ['logs', 'metrics'] } },
      services: names,
      sources: names,
      interval: durationSchema,
      spool: sizeSchema,
      labels: {
        type: 'object',
        propertyNames: {
          pattern: '^[A-Za-z][A-Za-z0-9_]*$',
          expected: "letters, digits and '_', beginning with a letter",
        },
        additionalProperties: { type: 'string', minLength: 1 },
      },
      index: {
        type: 'string',
        pattern: '^[a-z0-9][a-z0-9._-]{0,199}$',
        expected: "a-z, 0-9, '.', '_' and '-', beginning with a letter or digit",
      },
      facility: { enum: Object.keys(facilities) },
      headers: {
        type: 'object',
        propertyNames: headerName,
        additionalProperties: {
          type: 'string',
          pattern: '^[ -~]+$',
          expected: 'printable ASCII',
          writeOnly: true,
        },
      },
      headerFiles: { type: 'object', propertyNames: headerName, additionalProperties: path },
      tokenFile: path,
      apiKeyFile: path,
      user: { type: 'string', pattern: '^[^:]+$', expected: 'a name without a colon' },
      passwordFile: path,
      caFile: path,
      certificateFile: path,
      keyFile: path,
    },
    expected: 'exactly one of otlp, remoteWrite, elasticsearch and syslog',
    oneOf: kinds.map((key) => ({ required: [key] })),
    dependentRequired: {
      index: ['elasticsearch'],
      apiKeyFile: ['elasticsearch'],
      facility: ['syslog'],
      user: ['passwordFile'],
      passwordFile: ['user'],
      certificateFile: ['keyFile'],
      keyFile: ['certificateFile'],
    },
  },
};

/** Why these settings don't fit together; undefined if they do. */
function conflictIn(file: ExportFile, { kind, url, send }: ExportSettings): string | undefined {
  const given = (...keys: (keyof ExportFile)[]) => keys.filter((key) => file[key] !== undefined);
  const impossible = send.find((data) => !dataOf[kind].includes(data));
  if (impossible !== undefined) return `${kind} can't receive ${impossible}`;
  const [unused] = [
    ...(send.includes('logs') ? [] : given('services', 'sources')),
    ...(send.includes('metrics') ? [] : given('interval', 'spool', 'labels')),
    ...(kind === 'syslog' ? given('headers', 'headerFiles', 'tokenFile', 'user') : []),
  ];
  if (unused !== undefined) return `${unused} has no effect when ${kind} gets only ${send.join()}`;
  const logins = given('tokenFile', 'apiKeyFile', 'user');
  if (logins.length > 1) return `expected one way to log in, found ${logins.join(' and ')}`;
  if (url.startsWith('http:') && given('caFile', 'certificateFile').length > 0)
    return 'certificates need an address with https://';
  return undefined;
}

function destinationOf(file: ExportFile, where: string): ExportSettings {
  const { otlp, remoteWrite, elasticsearch, syslog, interval = '30s', spool = '256MiB', ...rest } = file;
  const kind = kinds.find((key) => file[key] !== undefined) ?? 'otlp';
  const url = otlp ?? remoteWrite ?? elasticsearch ?? syslog ?? '';
  const amounts = { intervalMs: parseDuration(interval), spoolBytes: parseSize(spool) };
  const settings = { send: dataOf[kind], ...rest, kind, url, ...amounts };
  if (kind === 'syslog') syslogTarget(settings, where);
  else checkUrl(`${where}.${kind}`, url);
  const conflict = conflictIn(file, settings);
  if (conflict !== undefined) throw new ShoalError('config-invalid', `${where}: ${conflict}`);
  const tooSmall = (text: string) => new ShoalError('controller-setting-too-small', `${where}.${text}`);
  if (settings.intervalMs < 1000) throw tooSmall(`interval: expected at least 1s, found ${interval}`);
  if (settings.spoolBytes < 1024 * 1024) throw tooSmall(`spool: expected at least 1MiB, found ${spool}`);
  return settings;
}

/**
 * Converts the validated settings.
 *
 * @throws ShoalError `invalid_input`
 */
export function readExportSettings(files: readonly ExportFile[], proxy?: ProxySettings): ExportSettings[] {
  return files.map((file, index) => {
    if (files.findIndex(({ name }) => name === file.name) < index)
      throw new ShoalError('config-invalid', `export[${index}].name: ${file.name} is used twice`);
    return { ...destinationOf(file, `export[${index}]`), ...(proxy && { proxy }) };
  });
}

export const exportSection: Section<
  { readonly export?: readonly ExportFile[] },
  { readonly export?: readonly ExportSettings[] }
> = {
  schema: { export: exportSchema },
  read: (file) => (file.export ? { export: readExportSettings(file.export, file.proxy) } : {}),
  shared: (config) => ({
    export: config.export?.map((one) => [one.name, one.kind, one.url, one.send, one.services, one.sources]),
  }),
};
