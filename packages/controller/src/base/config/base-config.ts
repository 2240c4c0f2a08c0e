import {
  addressExpected,
  addressPattern,
  checkProxySettings,
  durationExpected,
  durationPattern,
  type ProxySettings,
  parseDuration,
  parseSize,
  proxySchema,
  type SettingsName,
  type SettingValues,
  ShoalError,
  sizeSchema,
  withIPv6,
} from '@shoal/common';
import { type HttpSettings, publicHttpProperties, readHttpSettings } from './http-settings.js';
import { checkEtcdSettings, type StoreSettings, storeSchema } from './store-settings.js';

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

/** The settings that belong to no feature. See docs/reference/configuration-controller.md. */
export interface BaseConfig {
  /** What was written for the sections that can also be stored, without defaults. It wins over what is stored. */
  readonly fixed?: Readonly<Partial<Record<SettingsName, SettingValues>>>;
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
  readonly apply: {
    readonly unconfirmed?: 'stop' | 'warn';
    readonly changedAnswers?: 'stop' | 'warn';
    readonly brokenAnswers?: 'stop' | 'warn';
    readonly brokenCallers?: 'stop' | 'warn';
    readonly restoreApplications?: boolean;
    readonly parallelRollouts?: number;
    readonly keepBlueprints?: boolean;
  };
  /** `allowedRegistries`: hosts, with their ports, as in the names of images. Default: all. */
  readonly images?: { readonly allowedRegistries?: readonly string[] };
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
}

interface RetentionFile {
  readonly age: string;
  readonly bytes: string | number;
}

/** The same, as they are written. */
export interface BaseFile
  extends Omit<BaseConfig, 'fixed' | 'retention' | 'leaseTtlMs' | 'certificateTtlMs'> {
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
}

/** Keys of `controller.yaml`: `File` as they are written, `Config` as they are read. */
export interface Section<File, Config> {
  /** The JSON Schema of each key. */
  readonly schema: Readonly<Record<keyof File, unknown>>;
  readonly defaults?: object;
  /** Its only key, if administrators can also set it at run time. */
  readonly storedAs?: SettingsName;
  /** Converts what the schema has accepted. */
  readonly read: (file: File & BaseFile) => Config;
  /** What would change the cluster's behavior with its leader, and so must be equal on all controllers. */
  readonly shared: (config: Config) => Readonly<Record<string, unknown>>;
}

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

const schema = {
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
  apply: section({
    unconfirmed: { enum: ['stop', 'warn'] },
    changedAnswers: { enum: ['stop', 'warn'] },
    brokenAnswers: { enum: ['stop', 'warn'] },
    brokenCallers: { enum: ['stop', 'warn'] },
    restoreApplications: { type: 'boolean' },
    keepBlueprints: { type: 'boolean' },
    parallelRollouts: { type: 'integer', minimum: 1, maximum: 100 },
  }),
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
};

const defaults = {
  cluster: { name: 'shoal' },
  dataDir: '/var/lib/shoal/controller',
  http: { listen: '127.0.0.1:9897', tls: 'auto', advertise: [], trustedProxies: [] },
  grpc: { listen: '0.0.0.0:9898', advertise: [] },
  gossip: { listen: '0.0.0.0:9896', encrypt: true, rotateOnRemoval: true },
  blueprints: [],
  apply: {},
  log: { level: 'info' },
  retention: {
    logs: { age: '7d', bytes: '2GiB' },
    stats: { age: '30d', bytes: '1GiB' },
    traffic: { age: '90d', bytes: '1GiB' },
    audit: { age: '1095d', bytes: '256MiB' },
    events: { age: '90d', count: 100_000 },
  },
  certificateTtl: '90d',
};

const smallestRetention = 1024 * 1024;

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

function read(file: BaseFile): BaseConfig {
  if (file.proxy !== undefined) checkProxySettings(file.proxy);
  if (file.store?.etcd !== undefined) checkEtcdSettings(file.store.etcd);
  const { leaseTtl, certificateTtl, retention: kept, ...rest } = file;
  const { age, count } = kept.revisions ?? {};
  const revisions = { ...(age && { ageMs: parseDuration(age) }), ...(count && { count }) };
  return {
    ...rest,
    http: readHttpSettings(file.http),
    grpc: { ...file.grpc, listen: withIPv6(file.grpc.listen) },
    gossip: { ...file.gossip, listen: withIPv6(file.gossip.listen) },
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
  };
}

function shared({ gossip, retention, ...config }: BaseConfig): Record<string, unknown> {
  return {
    apply: config.apply,
    blueprints: config.blueprints.length,
    certificateTtl: config.certificateTtlMs,
    'gossip.encrypt': gossip.encrypt,
    'gossip.rotateOnRemoval': gossip.rotateOnRemoval,
    'http.publicUrl': config.http.publicUrl,
    'images.allowedRegistries': config.images?.allowedRegistries?.toSorted(),
    leaseTtl: config.leaseTtlMs,
    license: config.license !== undefined,
    'retention.audit': retention.audit,
    'retention.events': retention.events,
    'retention.revisions': retention.revisions,
  };
}

export const baseSection: Section<BaseFile, BaseConfig> = { schema, defaults, read, shared };
