import type { LogPolicy } from './log-policy.js';

/** A parameter's value in a spec. */
export type ParamValue =
  string | number | boolean | null | readonly ParamValue[] | { readonly [key: string]: ParamValue };

/** Parameter name to value. */
export type Params = Readonly<Record<string, ParamValue>>;

/** The nodes that run a service: all, a list of names, or those that pass a filter. */
export type NodeSelector = 'all' | readonly string[] | NodeFilter;

/** The nodes that are at this site, and have all of these labels. */
export interface NodeFilter {
  readonly site?: string;
  readonly labels?: readonly string[];
}

/** Whether a selector names its nodes. */
export function isNodeList(nodes: NodeSelector): nodes is readonly string[] {
  return Array.isArray(nodes);
}

/** Empty for `all` and for a list. */
export function filterOf(nodes: NodeSelector): NodeFilter {
  return nodes === 'all' || isNodeList(nodes) ? {} : nodes;
}

/** When Shoal restarts a service after its host has updated its code. `safe`: if its clients can go elsewhere. */
export type RestartAfterUpdates = 'safe' | 'always' | 'never';

/** How agents react to configuration drift: report it, or repair it. */
export type DriftPolicy = 'report' | 'repair';

/** What the controller considers when it chooses nodes. */
export interface PlacementPolicy {
  /** What each instance reserves of its node's memory: `512MiB`. It isn't a limit. Default: nothing. */
  readonly memory?: string;
  /** `site`: all sites get equally many instances, as far as they have free nodes. Default: `node`. */
  readonly spread?: 'node' | 'site';
  /** How long a node must be down before its instance is replaced, or `never`. Default: `2m`. */
  readonly moveAfter?: Duration;
}

/** A command that runs with a service's program, user, environment and files. Any task can be run by hand. */
export interface TaskSpec {
  readonly command: readonly string[];
  /** Operators can add arguments to the command when they run it. Default: false. */
  readonly arguments?: boolean;
  /** Its input and output are those of the operator who runs it, and aren't recorded. Default: false. */
  readonly input?: boolean;
  /** Run it once in the cluster for each version of the service, before a node restarts with it. Default: false. */
  readonly beforeRollout?: boolean;
  /** The version before still works after it, so a failed rollout can be undone. Default: false. */
  readonly oldVersionWorks?: boolean;
  /** It is tried on a copy of the service's databases first. Default: true. */
  readonly trial?: boolean;
  /** A cron expression. Default: none. */
  readonly schedule?: string;
  /** Default `UTC`. */
  readonly timeZone?: string;
  /** On how many of the service's nodes it runs. Default `one`. */
  readonly nodes?: 'one' | 'each';
  /** Default: `4m` with `beforeRollout`, otherwise `1h`. */
  readonly timeout?: Duration;
}

/** One service of the spec. */
export interface ServiceSpec {
  /** Name of the blueprint, optionally `name@version`. */
  readonly blueprint: string;
  /** The controller's choice for a `blueprint` without a version. In a parsed spec, `blueprint` includes it. */
  readonly blueprintVersion?: string;
  /** The service whose release and variables it shares. In a parsed spec, they are already among its own. */
  readonly extends?: string;
  /** Its name before it was first renamed. Hosts, backups and generated secrets keep that one. Default: its name. */
  readonly originalName?: string;
  /** It replaces a service with data, and is meant to start without that data. Default: false. */
  readonly startsEmpty?: boolean;
  /** With `count`: the nodes to choose from, by default all. */
  readonly nodes: NodeSelector;
  /** On how many nodes it runs. Default: on all of `nodes`. */
  readonly count?: number;
  readonly placement?: PlacementPolicy;
  /**
   * Services that it depends on. They are applied before it on its nodes, and nodes that run them are changed
   * first.
   */
  readonly needs?: readonly string[];
  /** Overrides the spec's `rollout`: see `rolloutSettings`. Default: that of the service that it extends. */
  readonly rollout?: Omit<RolloutPolicy, 'maxUnavailable' | 'restartAfterUpdates'>;
  /** Default `report`. */
  readonly drift?: DriftPolicy;
  /** Default: as in `rollout`. */
  readonly restartAfterUpdates?: RestartAfterUpdates;
  /** Who else may connect to it, or who alone: see `firewallSettings`. Default: the services that the spec connects to it. */
  readonly reachableFrom?: string | readonly string[];
  /** Its only public ports, and ports that admit some networks. Default: those for clients, if it is a way in. */
  readonly publicPorts?: readonly (number | { readonly port: number; readonly from: readonly string[] })[];
  /** Default: all lines go to the controller. */
  readonly logs?: LogPolicy;
  /** Values of the blueprint's parameters on all nodes. */
  readonly params?: Params;
  /** Values that override `params` on the nodes of a site. */
  readonly perSite?: Readonly<Record<string, Params>>;
  /** Values that override `params` and `perSite` on a node. */
  readonly perNode?: Readonly<Record<string, Params>>;
  /** By name. Those with `beforeRollout` run in this order. */
  readonly tasks?: Readonly<Record<string, TaskSpec>>;
}

/**
 * The order in which nodes are changed.
 *
 * - `one-by-one`
 * - `batches`: each starts after the previous one has succeeded.
 * - `canary`: a first batch to be checked, then batches.
 * - `all-at-once`
 */
export type RolloutStrategy = 'one-by-one' | 'batches' | 'canary' | 'all-at-once';

/** A number of nodes, or a share of the affected nodes (`25%`, rounded down, at least one). */
export type NodeCount = number | string;

/** The first batch of the strategy `canary`. */
export interface CanaryPolicy {
  /** A number, a share, or names of nodes. Default: 1. */
  readonly nodes?: NodeCount | readonly string[];
  /**
   * `manual` (default): wait for `rollout.promote`. A duration: continue automatically after the canary has
   * been healthy for that time.
   */
  readonly promote?: 'manual' | Duration;
}

/** Limits for a node's traffic after a change, compared with before. The node checks them itself. */
export interface RolloutGate {
  /**
   * How long traffic is observed on each node; `0s`: not at all. Default: about 10 s on the first batch, 3 s on
   * the next nine.
   */
  readonly observe?: Duration;
  /** Maximum increase in the share of failed requests, 0 to 1. Default: 0.01. */
  readonly maxErrorRateIncrease?: number;
  /**
   * Maximum relative increase in the 95th percentile of response times: 0.5 allows 50% more. Default: 0.5.
   */
  readonly maxLatencyIncrease?: number;
  /** Minimum number of requests for a comparison. Default: 20. */
  readonly minRequests?: number;
  /** Paths at and below which answers may move from 2xx to 3xx or 4xx. Default: none. */
  readonly accept?: readonly string[];
  /** What follows if a node's change can't be verified. Default: `warn`. */
  readonly unverified?: 'warn' | 'fail';
}

/** The requests that services get before and after their change. */
export interface RolloutRehearsal {
  /** Default: true. */
  readonly enabled?: boolean;
  /** Further paths, by service. */
  readonly paths?: Readonly<Record<string, readonly string[]>>;
  /** Paths at and below which nothing is requested. */
  readonly exclude?: readonly string[];
}

/** How a change is rolled out. */
export interface RolloutPolicy {
  /** Default `one-by-one`. */
  readonly strategy?: RolloutStrategy;
  /** Batch size, with the strategy `batches` and after a canary. Default: 25%. */
  readonly batch?: NodeCount;
  readonly canary?: CanaryPolicy;
  /**
   * Maximum number of nodes that change at once. If set, affected nodes that are already down or unhealthy
   * are counted as well. Default: the batch size.
   */
  readonly maxUnavailable?: NodeCount;
  /** Sites whose nodes are changed first, in this order. */
  readonly order?: readonly string[];
  /** Time limit for a node, from receiving the change to being healthy. Default: `5m`. */
  readonly nodeDeadline?: Duration;
  /** Time limit for the whole rollout, not counting pauses. Default: none. */
  readonly deadline?: Duration;
  /**
   * What happens if a node fails: `undo` (default) rolls back all changed nodes, `stop` changes nothing more.
   */
  readonly onFailure?: 'undo' | 'stop';
  /** Default: the defaults of its fields. */
  readonly gate?: RolloutGate;
  readonly rehearsal?: RolloutRehearsal;
  /** How long changed services are watched after the rollout has succeeded; `0s`: not at all. Default: `2m`. */
  readonly watch?: Duration;
  /** For services that don't set it. Default `safe`. */
  readonly restartAfterUpdates?: RestartAfterUpdates;
}

/** How tokens are signed (RFC 7518). */
export type SigningAlgorithm = 'RS256' | 'PS256' | 'ES256';

/** A set of keys that sign tokens. */
export interface SigningKeySpec {
  /** Default `RS256`. */
  readonly algorithm?: SigningAlgorithm;
  /** In hours or days. Default: only on request. */
  readonly rotateEvery?: Duration;
  /** How long validators may cache the public keys. Default `1h`. */
  readonly cacheTime?: Duration;
  /** The longest life of a token. Default `1d`. */
  readonly tokenLifetime?: Duration;
}

/** Secrets and certificates that are created with a revision if they don't exist. */
export interface CreateSpec {
  /** Names of secrets, which get random values. */
  readonly secrets?: readonly string[];
  /** Certificates from the cluster's CA, by name. */
  readonly certificates?: Readonly<Record<string, { readonly hosts: readonly string[] }>>;
}

/** How the nodes' services reach each other. */
export interface NetworkSpec {
  /**
   * `wireguard`: through a tunnel. `external`: the network is secure already, such as a VPN. Only `external` and `none`
   * turn a tunnel off. Default: `wireguard` once nodes have public addresses or several sites.
   */
  readonly encryption?: 'wireguard' | 'external' | 'none';
  /** The tunnel's UDP port on each node. Default: 9894. */
  readonly port?: number;
  /** The largest packet in the tunnel, in bytes. Default: 1380. */
  readonly mtu?: number;
  /** Nodes of one site behind NAT use their private network. Default: true. */
  readonly privateAddresses?: boolean;
}

/** A duration: `500ms`, `10s`, `5m`, `24h`, `7d`. */
export type Duration = string;

/**
 * The content of `cluster.yaml`: the complete desired state, that is, which services run on which nodes with
 * which parameters.
 */
export interface Spec {
  /** The name of the cluster. Specs for other clusters are rejected. */
  readonly cluster: string;
  readonly create?: CreateSpec;
  readonly services: Readonly<Record<string, ServiceSpec>>;
  /** Sets of keys that sign tokens, by name. Parameters refer to them as `{ signingKey: NAME }`. */
  readonly signingKeys?: Readonly<Record<string, SigningKeySpec>>;
  readonly rollout?: RolloutPolicy;
  /** List all nodes in /etc/hosts on every node. Default: false. */
  readonly hostsFile?: boolean;
  readonly network?: NetworkSpec;
  readonly offSite?: OffSiteSpec;
}

/** The bucket for the backups of the controller and of all services. */
export interface OffSiteSpec {
  /** `https://HOST/BUCKET`, optionally followed by a folder. */
  readonly url: string;
  /** Default: us-east-1. */
  readonly region?: string;
  readonly accessKeyId: string;
  readonly secretKey: { readonly secret: string };
  /** Time between copies of files. Default: 1h. */
  readonly every?: Duration;
  /** For how many days copies of files are kept. Default: 14. */
  readonly keepDays?: number;
  /** What a service does if it has backups, but no data. Default: ask. */
  readonly restore?: 'ask' | 'newest' | 'never';
}
