import { isDeepStrictEqual } from 'node:util';
import type { JsonSchema } from '@shoal/common';
import {
  addressExpected,
  addressPattern,
  compileSchema,
  durationExpected,
  durationPattern,
  parseDuration,
  parseSize,
  readConfig,
  ShoalError,
  sizeSchema,
} from '@shoal/common';
import { type AcmeFile, type AcmeSettings, acmeSchema, readAcmeSettings } from './acme-settings.js';
import {
  type AlertSettings,
  type AlertsFile,
  alertDefaults,
  alertsSchema,
  readAlertSettings,
} from './alert-settings.js';
import { type AuditSettings, auditSchema } from './audit-settings.js';
import {
  type BackupFile,
  type BackupSettings,
  backupDefaults,
  backupSchema,
  readBackupSettings,
} from './backup-settings.js';
import { type ExportFile, type ExportSettings, exportSchema, readExportSettings } from './export-settings.js';
import { type HttpSettings, publicHttpProperties, readHttpSettings } from './http-settings.js';
import { checkProxySettings, type ProxySettings, proxySchema } from './proxy-settings.js';
import { readSsoSettings, type SsoFile, type SsoSettings, ssoSchema } from './sso-settings.js';
import { checkEtcdSettings, type StoreSettings, storeSchema } from './store-settings.js';
import { syslogTarget } from './syslog-settings.js';
import {
  readUnderAttackSettings,
  type UnderAttackFile,
  type UnderAttackSettings,
  underAttackSchema,
} from './under-attack-settings.js';

/** How much is kept. Older data is deleted, and the oldest if the total is too large. */
export interface RetentionConfig {
  readonly ageMs: number;
  /** For all nodes together. */
  readonly bytes: number;
}

/** How many events of the timeline are kept. */
export interface EventRetentionConfig {
  readonly ageMs: number;
  readonly count: number;
}

/** Which revisions are removed: those over either limit. Without limits, all are kept. */
export interface RevisionRetentionConfig {
  readonly ageMs?: number;
  readonly count?: number;
}

/** How many of the newest revisions are always kept. */
export const leastRevisions = 10;

/**
 * The complete configuration: `controller.yaml`, environment and flags over defaults. See
 * docs/configuration-controller.md.
 */
export interface ControllerConfig {
  readonly cluster: { readonly name: string };
  /** Tells this controller from the others on etcd. Default: the host name. */
  readonly name?: string;
  readonly dataDir: string;
  readonly store?: StoreSettings;
  readonly http: HttpSettings;
  readonly grpc: { readonly listen: string; readonly advertise: readonly string[] };
  readonly gossip: {
    readonly listen: string;
    readonly advertise?: string;
    readonly encrypt: boolean;
    /** Whether to rotate the keys when a node is removed, because it knows them. */
    readonly rotateOnRemoval: boolean;
  };
  /** Directories of blueprints besides the built-in ones. */
  readonly blueprints: readonly string[];
  readonly apply: { readonly unconfirmed?: 'stop' | 'warn'; readonly changedAnswers?: 'stop' | 'warn' };
  /** `allowedRegistries`: hosts, with their ports, as in the names of images. Default: all. */
  readonly images?: { readonly allowedRegistries?: readonly string[] };
  /** `required`: local users can't log in with a password alone. */
  readonly secondFactor: { readonly required: boolean };
  readonly log: { readonly level: string };
  readonly retention: {
    readonly logs: RetentionConfig;
    readonly stats: RetentionConfig;
    readonly traffic: RetentionConfig;
    readonly audit: RetentionConfig;
    readonly events: EventRetentionConfig;
    readonly revisions?: RevisionRetentionConfig;
  };
  /** Upper limit for the term of leases; undefined: from the license. */
  readonly leaseTtlMs: number | undefined;
  /** Path of a license file, used in addition to installed licenses. */
  readonly license?: string;
  readonly certificateTtlMs: number;
  readonly proxy?: ProxySettings;
  readonly audit?: AuditSettings;
  readonly sso?: SsoSettings;
  readonly acme?: AcmeSettings;
  readonly alerts: AlertSettings;
  readonly backup: BackupSettings;
  readonly export?: readonly ExportSettings[];
  readonly underAttack?: UnderAttackSettings;
}

interface RetentionFile {
  readonly age: string;
  readonly bytes: string | number;
}

interface ConfigFile
  extends Omit<
    ControllerConfig,
    | 'retention'
    | 'leaseTtlMs'
    | 'certificateTtlMs'
    | 'sso'
    | 'acme'
    | 'alerts'
    | 'backup'
    | 'export'
    | 'underAttack'
  > {
  readonly retention: {
    readonly logs: RetentionFile;
    readonly stats: RetentionFile;
    readonly traffic: RetentionFile;
    readonly audit: RetentionFile;
    readonly events: { readonly age: string; readonly count: number };
    readonly revisions?: { readonly age?: string; readonly count?: number };
  };
  readonly leaseTtl?: string;
  readonly certificateTtl: string;
  readonly sso?: SsoFile;
  readonly acme?: AcmeFile;
  readonly alerts: AlertsFile;
  readonly backup: BackupFile;
  readonly export?: readonly ExportFile[];
  readonly underAttack?: UnderAttackFile;
}

/** The keys of `controller.yaml`, for callers that start a controller in their own process. */
export type ControllerSettings = { readonly [K in keyof ConfigFile]?: Partial<ConfigFile[K]> };

const text = { type: 'string', minLength: 1 };
const address = { ...text, pattern: addressPattern, expected: addressExpected };
const duration = { ...text, pattern: durationPattern, expected: durationExpected };

function section(properties: Record<string, unknown>): unknown {
  return { type: 'object', additionalProperties: false, properties };
}

const retention = section({ age: duration, bytes: sizeSchema });
const eventRetention = section({
  age: duration,
  count: { type: 'integer', minimum: 1000, maximum: 1_000_000 },
});

/** JSON Schema of `controller.yaml`. */
export const controllerConfigSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    cluster: section({
      name: {
        ...text,
        pattern: '^[a-z0-9][a-z0-9-]{0,62}$',
        expected: "1 to 63 of a-z, 0-9 and '-', beginning with a letter or digit",
      },
    }),
    name: {
      ...text,
      pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$',
      expected: "1 to 64 letters, digits, '.', '_' and '-', beginning with a letter or digit",
    },
    dataDir: { ...text, pattern: '^/', expected: 'an absolute path' },
    store: storeSchema,
    http: section({
      listen: address,
      tls: { enum: ['auto', 'off'] },
      advertise: { type: 'array', items: text },
      ...publicHttpProperties,
    }),
    grpc: section({ listen: address, advertise: { type: 'array', items: text } }),
    gossip: section({
      listen: address,
      advertise: text,
      encrypt: { type: 'boolean' },
      rotateOnRemoval: { type: 'boolean' },
    }),
    blueprints: { type: 'array', items: text },
    apply: section({ unconfirmed: { enum: ['stop', 'warn'] }, changedAnswers: { enum: ['stop', 'warn'] } }),
    images: section({
      allowedRegistries: {
        type: 'array',
        items: {
          ...text,
          pattern: '^([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?$',
          expected: 'a host as in the names of images, such as docker.io or registry.example:5000',
        },
      },
    }),
    secondFactor: section({ required: { type: 'boolean' } }),
    log: section({ level: { enum: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] } }),
    retention: section({
      logs: retention,
      stats: retention,
      traffic: retention,
      audit: retention,
      events: eventRetention,
      revisions: section({ age: duration, count: { type: 'integer', minimum: leastRevisions } }),
    }),
    license: { ...text, pattern: '^/', expected: 'an absolute path' },
    leaseTtl: duration,
    certificateTtl: duration,
    proxy: proxySchema,
    audit: auditSchema,
    sso: ssoSchema,
    acme: acmeSchema,
    alerts: alertsSchema,
    backup: backupSchema,
    export: exportSchema,
    underAttack: underAttackSchema,
  },
};

const validator = compileSchema<ConfigFile>(controllerConfigSchema);

/** Default values. */
export const controllerConfigDefaults: object = {
  cluster: { name: 'shoal' },
  dataDir: '/var/lib/shoal/controller',
  http: { listen: '127.0.0.1:9897', tls: 'auto', advertise: [], trustedProxies: [] },
  grpc: { listen: '0.0.0.0:9898', advertise: [] },
  gossip: { listen: '0.0.0.0:9896', encrypt: true, rotateOnRemoval: true },
  blueprints: [],
  apply: {},
  secondFactor: { required: false },
  log: { level: 'info' },
  retention: {
    logs: { age: '7d', bytes: '2GiB' },
    stats: { age: '30d', bytes: '1GiB' },
    traffic: { age: '90d', bytes: '1GiB' },
    audit: { age: '1095d', bytes: '256MiB' },
    events: { age: '90d', count: 100_000 },
  },
  certificateTtl: '90d',
  alerts: alertDefaults,
  backup: backupDefaults,
};

const defaultFile = '/etc/shoal/controller.yaml';
const smallestRetention = 1024 * 1024;

/** Where the configuration comes from. */
export interface ControllerConfigSources {
  /** Default: `/etc/shoal/controller.yaml` when it exists. */
  readonly configFile?: string;
  /** Settings from a caller in the same process; they override environment and file. */
  readonly config?: ControllerSettings;
  /** Values by dotted path; they override everything else. */
  readonly flags?: Readonly<Record<string, unknown>>;
  readonly env?: NodeJS.ProcessEnv;
}

/** The file to read. The default one isn't read if a caller in the same process provides settings. */
export function configFileOf({ configFile, config }: ControllerConfigSources): string | undefined {
  return configFile ?? (config === undefined ? defaultFile : undefined);
}

/** Converts nested settings to dotted paths; lists and mappings with free keys stay as they are. */
function flatten(settings: object, prefix = ''): Record<string, unknown> {
  const flat: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(settings) as [string, unknown][]) {
    const path = `${prefix}${key}`;
    if (
      typeof value === 'object' &&
      value !== null &&
      !Array.isArray(value) &&
      path !== 'sso.loginParameters'
    ) {
      Object.assign(flat, flatten(value, `${path}.`));
    } else flat[path] = value;
  }
  return flat;
}

function retentionOf(path: string, { age, bytes }: RetentionFile): RetentionConfig {
  const parsed = { ageMs: parseDuration(age), bytes: parseSize(bytes) };
  if (parsed.bytes < smallestRetention) {
    throw new ShoalError(
      'controller-setting-too-small',
      `${path}.bytes: expected at least 1MiB, found ${bytes}`,
    );
  }
  return parsed;
}

function atLeast(path: string, duration: string, smallest: string): number {
  const ms = parseDuration(duration);
  if (ms >= parseDuration(smallest)) return ms;
  throw new ShoalError(
    'controller-setting-too-small',
    `${path}: expected at least ${smallest}, found ${duration}`,
  );
}

function readLayers(sources: ControllerConfigSources): Promise<ConfigFile> {
  const inProcess = sources.config === undefined ? {} : flatten(sources.config);
  const file = configFileOf(sources);
  return readConfig<ConfigFile>({
    validator,
    ...(file === undefined ? {} : { file }),
    fileRequired: sources.configFile !== undefined,
    env: { prefix: 'SHOAL_CONTROLLER_', values: sources.env ?? {} },
    flags: { ...inProcess, ...sources.flags },
    defaults: controllerConfigDefaults,
  });
}

/** The settings that differ from the defaults, as they were written, by dotted path. */
export async function readControllerSettings(
  sources: ControllerConfigSources,
): Promise<Record<string, unknown>> {
  const defaults = flatten(controllerConfigDefaults);
  const all = Object.entries(flatten(await readLayers(sources)));
  return Object.fromEntries(all.filter(([path, value]) => !isDeepStrictEqual(value, defaults[path])));
}

/**
 * Reads the configuration. In order of priority: flags, settings, `SHOAL_CONTROLLER_*`, file, defaults.
 *
 * @throws ShoalError `invalid_input` with all problems at file:line:column
 */
export async function readControllerConfig(sources: ControllerConfigSources): Promise<ControllerConfig> {
  const read = await readLayers(sources);
  if (read.audit?.syslog !== undefined) syslogTarget(read.audit.syslog, 'audit.syslog');
  if (read.proxy !== undefined) checkProxySettings(read.proxy);
  if (read.store?.etcd !== undefined) checkEtcdSettings(read.store.etcd);
  const {
    leaseTtl,
    certificateTtl,
    retention: kept,
    alerts,
    sso,
    acme,
    export: exported,
    underAttack,
    ...rest
  } = read;
  const { age, count } = kept.revisions ?? {};
  const revisions = { ...(age && { ageMs: parseDuration(age) }), ...(count && { count }) };
  return {
    ...rest,
    http: readHttpSettings(read.http),
    retention: {
      logs: retentionOf('retention.logs', kept.logs),
      stats: retentionOf('retention.stats', kept.stats),
      traffic: retentionOf('retention.traffic', kept.traffic),
      audit: retentionOf('retention.audit', kept.audit),
      events: { ageMs: parseDuration(kept.events.age), count: kept.events.count },
      ...((age ?? count) && { revisions }),
    },
    leaseTtlMs: leaseTtl === undefined ? undefined : atLeast('leaseTtl', leaseTtl, '1m'),
    certificateTtlMs: atLeast('certificateTtl', certificateTtl, '1h'),
    ...(sso && { sso: readSsoSettings(sso) }),
    ...(acme && { acme: readAcmeSettings(acme, read.proxy) }),
    alerts: readAlertSettings(alerts),
    backup: readBackupSettings(read.backup),
    ...(exported && { export: readExportSettings(exported, read.proxy) }),
    ...(underAttack && { underAttack: readUnderAttackSettings(underAttack) }),
  };
}
