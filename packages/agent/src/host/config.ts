import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import type { JsonSchema, ProxySettings } from '@shoal/common';
import {
  addressExpected,
  addressPattern,
  checkProxySettings,
  compileSchema,
  durationExpected,
  durationPattern,
  nodeNameExpected,
  nodeNamePattern,
  parseAddress,
  parseDuration,
  proxySchema,
  readConfig,
  ShoalError,
  withIPv6,
} from '@shoal/common';

/**
 * The agent's complete configuration: `agent.yaml`, environment and flags over defaults.
 * docs/reference/configuration-agent.md describes each key.
 */
export interface AgentConfig {
  readonly node: { readonly name: string; readonly site: string };
  readonly dataDir: string;
  /** Absent in standalone mode. */
  readonly cluster?: ClusterConfig;
  readonly gossip: { readonly listen: string; readonly advertise?: string };
  readonly supervisor: SupervisorKind;
  /** Address of the agent's Prometheus metrics; `off`: none. */
  readonly metrics: { readonly listen: string };
  readonly health: {
    /** Address for health checks from other hosts; `off`: none. */
    readonly listen: string;
    /** How long load balancers outside the cluster need to notice a change of health. */
    readonly drainWaitMs: number;
  };
  readonly standalone: {
    readonly spec: string;
    /** YAML file with names and values of secrets. */
    readonly secrets: string;
  };
  /** Directories of blueprints in addition to the built-in ones (standalone). */
  readonly blueprints: readonly string[];
  readonly spool: { readonly maxBytes: number };
  /** Size limit of each bounded log file of a service; infinite: `off`. */
  readonly logFiles: { readonly maxBytes: number };
  readonly stats: { readonly intervalMs: number };
  /** How often to check for drift. */
  readonly drift: { readonly intervalMs: number };
  /** How long the rules of a service that was running without any only record its clients. */
  readonly firewall: { readonly recordForMs: number };
  /** How often to look for system updates; 0: only on request. */
  readonly updates: { readonly intervalMs: number };
  readonly proxy?: ProxySettings;
  readonly log: { readonly level: string };
}

/** How this node reaches and joins its cluster. */
export interface ClusterConfig {
  /** host:port of the controller's gRPC server. */
  readonly controller: string;
  /** The further addresses, if `controller` is a list in the file. */
  readonly alternatives?: readonly string[];
  readonly token?: string;
  readonly tokenFile?: string;
}

interface ConfigFile
  extends Omit<
    AgentConfig,
    'cluster' | 'health' | 'spool' | 'logFiles' | 'stats' | 'drift' | 'firewall' | 'updates'
  > {
  readonly cluster?: Pick<ClusterConfig, 'token' | 'tokenFile'> & { readonly controller: string | string[] };
  readonly health: { readonly listen: string; readonly drainWait: string };
  readonly spool: { readonly maxBytes: string | number };
  readonly logFiles: { readonly maxBytes: string | number };
  readonly stats: { readonly interval: string };
  readonly drift: { readonly interval: string };
  readonly firewall: { readonly recordFor: string };
  readonly updates: { readonly interval: string };
}

const text = { type: 'string', minLength: 1 };
const interval = { ...text, pattern: durationPattern, expected: durationExpected };
const address = { ...text, pattern: addressPattern, expected: addressExpected };
const addressOrOff = { ...text, pattern: `^off$|${addressPattern}`, expected: `${addressExpected}, or off` };
const controllers = {
  ...text,
  type: ['string', 'array'],
  items: text,
  minItems: 1,
  maxItems: 16,
  expected: 'an address or a list of addresses',
};

function section(properties: Record<string, unknown>, required: readonly string[] = []): unknown {
  return { type: 'object', additionalProperties: false, properties, required };
}

/** JSON Schema of `agent.yaml`. */
export const agentConfigSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    node: section({ name: { ...text, pattern: nodeNamePattern, expected: nodeNameExpected }, site: text }),
    dataDir: { ...text, pattern: '^/', expected: 'an absolute path' },
    cluster: section({ controller: controllers, token: text, tokenFile: text }, ['controller']),
    gossip: section({ listen: address, advertise: address }),
    supervisor: { enum: ['systemd', 'process'] },
    metrics: section({ listen: addressOrOff }),
    health: section({ listen: addressOrOff, drainWait: interval }),
    standalone: section({ spec: text, secrets: text }),
    blueprints: { type: 'array', items: text },
    spool: section({
      maxBytes: {
        type: ['string', 'integer'],
        pattern: '^[0-9]+ ?([KMG]iB)?$',
        minimum: 1,
        expected: 'a size such as 64MiB or 1GiB, or a number of bytes',
      },
    }),
    logFiles: section({
      maxBytes: {
        type: ['string', 'integer'],
        pattern: '^(off|[0-9]+ ?([KMG]iB)?)$',
        minimum: 1,
        expected: 'a size such as 64MiB or 1GiB, a number of bytes, or off',
      },
    }),
    stats: section({ interval }),
    drift: section({ interval }),
    firewall: section({ recordFor: interval }),
    updates: section({ interval }),
    proxy: proxySchema,
    log: section({ level: { enum: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] } }),
  },
};

const validator = compileSchema<ConfigFile>(agentConfigSchema);

const smallestSize = 1024 * 1024;
/** The default of `spool.maxBytes` and `logFiles.maxBytes`. */
export const defaultLogBytes: number = 256 * 2 ** 20;

/** Sources of the configuration. */
export interface AgentConfigSources {
  /** Default: `/etc/shoal/agent.yaml` if it exists. */
  readonly configFile?: string;
  /** Values by the dotted path of their key. */
  readonly flags?: Readonly<Record<string, unknown>>;
  readonly env?: NodeJS.ProcessEnv;
}

const defaultFile = '/etc/shoal/agent.yaml';

/**
 * Reads the configuration. Flags override `SHOAL_AGENT_*`, which override the file and the defaults. Throws
 * `invalid_input` with every problem at file:line:column.
 */
export async function readAgentConfig(sources: AgentConfigSources): Promise<AgentConfig> {
  const file = sources.configFile ?? defaultFile;
  const read = await readConfig<ConfigFile>({
    validator,
    file,
    fileRequired: sources.configFile !== undefined,
    env: { prefix: 'SHOAL_AGENT_', values: sources.env ?? {} },
    ...(sources.flags === undefined ? {} : { flags: sources.flags }),
    defaults: agentConfigDefaults(),
  });
  return complete(read);
}

/** The default configuration; `node.name` and `supervisor` depend on the host. */
export function agentConfigDefaults(): object {
  const systemd = existsSync('/run/systemd/system') && process.getuid?.() === 0;
  return {
    node: { name: (hostname().split('.')[0] ?? 'node').toLowerCase(), site: 'default' },
    dataDir: '/var/lib/shoal/agent',
    gossip: { listen: '0.0.0.0:9896' },
    supervisor: systemd ? 'systemd' : 'process',
    metrics: { listen: '127.0.0.1:9899' },
    health: { listen: 'off', drainWait: '30s' },
    standalone: { spec: '/etc/shoal/local.yaml', secrets: '/etc/shoal/secrets.yaml' },
    blueprints: [],
    spool: { maxBytes: '256MiB' },
    logFiles: { maxBytes: '256MiB' },
    stats: { interval: '10s' },
    drift: { interval: '10s' },
    firewall: { recordFor: '26h' },
    updates: { interval: '24h' },
    log: { level: 'info' },
  };
}

function complete({ cluster, ...read }: ConfigFile): AgentConfig {
  if (read.proxy !== undefined) checkProxySettings(read.proxy);
  const maxBytes = parseBytes(read.spool.maxBytes);
  if (maxBytes < smallestSize) throw tooSmall('spool.maxBytes', '1MiB or more');
  const fileBytes =
    read.logFiles.maxBytes === 'off' ? Number.POSITIVE_INFINITY : parseBytes(read.logFiles.maxBytes);
  if (fileBytes < smallestSize) throw tooSmall('logFiles.maxBytes', '1MiB or more, or off');
  const intervalMs = parseDuration(read.stats.interval);
  if (intervalMs < 1000) throw tooSmall('stats.interval', '1s or more');
  const driftMs = parseDuration(read.drift.interval);
  if (driftMs < 1000) throw tooSmall('drift.interval', '1s or more');
  const updates = { intervalMs: parseDuration(read.updates.interval) };
  if (updates.intervalMs > 0 && updates.intervalMs < 3_600_000)
    throw tooSmall('updates.interval', '1h or more, or 0s');
  return {
    ...read,
    ...(cluster === undefined ? {} : { cluster: clusterOf(cluster) }),
    gossip: { ...read.gossip, listen: withIPv6(read.gossip.listen) },
    health: { listen: read.health.listen, drainWaitMs: parseDuration(read.health.drainWait) },
    spool: { maxBytes },
    logFiles: { maxBytes: fileBytes },
    stats: { intervalMs },
    drift: { intervalMs: driftMs },
    firewall: { recordForMs: parseDuration(read.firewall.recordFor) },
    updates,
  };
}

function clusterOf(read: NonNullable<ConfigFile['cluster']>): ClusterConfig {
  const addresses = [read.controller].flat();
  addresses.forEach(checkController);
  const [controller = '', ...alternatives] = addresses;
  return { ...read, controller, ...(alternatives.length === 0 ? {} : { alternatives }) };
}

/** The port is optional here. */
function checkController(text: string): void {
  try {
    parseAddress(text, 9898);
  } catch (thrown) {
    throw new ShoalError(
      'agent-controller-address-invalid',
      `cluster.controller: ${ShoalError.from(thrown).message}`,
    );
  }
}

function tooSmall(key: string, expected: string): ShoalError {
  return new ShoalError('agent-setting-too-small', `${key} is too small: expected ${expected}`);
}

const units: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };

function parseBytes(size: string | number): number {
  if (typeof size === 'number') return size;
  const match = /^(\d+) ?(KiB|MiB|GiB)?$/.exec(size);
  return Number(match?.[1] ?? 0) * (units[match?.[2] ?? ''] ?? 1);
}

/** How services run on this host: as systemd units, or as child processes of the agent. */
export type SupervisorKind = 'systemd' | 'process';
