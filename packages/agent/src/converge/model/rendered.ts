import type {
  ActionDefinition,
  AdoptableProgram,
  Challenges,
  ImageReference,
  ListeningPort,
  LogSource,
  ManifestCall,
  ManifestTask,
  MetricSource,
  PinnedImage,
  RegistryAccess,
  SurgePorts,
} from '@shoal/common';
import type { ProcessSpec } from '../../supervise/supervisor.js';

/** Steps as they apply to this host: conditions evaluated, templates rendered, units converted. */

/** Common to all rendered steps. */
interface RenderedBase {
  readonly id: string;
  /**
   * Time limit in milliseconds for each of checking, applying and undoing. Default: only the limits of the
   * step's own actions.
   */
  readonly timeoutMs?: number;
  /** See `Step.isPreparation`. */
  readonly isPreparation?: true;
}

/** What the process needs after a change; null: nothing. */
export type Notify = 'reload' | 'restart' | null;

interface Owner {
  readonly owner?: string;
  readonly group?: string;
}

export interface RenderedDirectory extends RenderedBase, Owner {
  readonly type: 'directory';
  readonly path: string;
  readonly mode: number;
  /** The user whose primary group it gets. */
  readonly groupOf?: string;
}

export interface RenderedFile extends RenderedBase, Owner {
  readonly type: 'file';
  readonly path: string;
  readonly content: string;
  readonly mode: number;
  /** Only a change of this text reloads or restarts the process. Default: `content`. */
  readonly essential?: string;
  /** What earlier agents wrote for the same `essential` text. Replacing that restarts nothing. */
  readonly former?: readonly string[];
  /** The file's validation, rendered once the staged copy has a path. */
  readonly validate?: ValidateCommand;
  /** For a container's unit: the host's files and directories that it mounts. They must be safe too. */
  readonly mounts?: readonly string[];
  readonly notify: Notify;
}

export interface RenderedLink extends RenderedBase {
  readonly type: 'link';
  readonly path: string;
  readonly target: string;
  readonly notify: Notify;
}

export interface RenderedGroup extends RenderedBase {
  readonly type: 'group';
  readonly name: string;
  readonly gid?: number;
  readonly system: boolean;
}

export interface RenderedUser extends RenderedBase {
  readonly type: 'user';
  readonly name: string;
  readonly uid?: number;
  readonly group?: string;
  readonly groups: readonly string[];
  readonly home?: string;
  readonly defaultHome?: string;
  readonly shell?: string;
  readonly system: boolean;
}

export interface RenderedPackage extends RenderedBase {
  readonly type: 'package';
  readonly name: string;
  readonly version?: string;
  readonly minVersion?: string;
  readonly belowVersion?: string;
  readonly alternatives?: readonly string[];
  readonly hint?: string;
  /** Absent: true. */
  readonly startUnits?: false;
  /** Whether apt also installs the packages that it recommends. Absent: as the host is configured. */
  readonly recommends?: false;
  /** Absent: apt. */
  readonly manager?: 'dnf';
}

export interface RenderedSelinux extends RenderedBase {
  readonly type: 'selinux';
  readonly booleans: readonly string[];
  readonly ports: readonly number[];
  readonly portTypes: readonly string[];
}

export interface RenderedDownload extends RenderedBase, Owner {
  readonly type: 'download';
  /** http or https; empty with `upload`. */
  readonly url: string;
  /** They can be secret. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The reference to a file on the controller. */
  readonly upload?: string;
  /** In hex, lower case. */
  readonly sha256: string;
  readonly path: string;
  readonly mode: number;
  readonly maxBytes: number;
  readonly notify: Notify;
}

export interface RenderedArchive extends RenderedBase, Owner {
  readonly type: 'archive';
  readonly source: string;
  readonly format: 'tar' | 'zip';
  /** Of the source, if a download step of the service defines it; null: only the file on the host has it. */
  readonly sha256: string | null;
  readonly path: string;
  readonly strip: number;
  /** Relative to `path`. */
  readonly creates?: string;
  readonly maxBytes: number;
  readonly maxEntries: number;
  readonly normalize?: boolean;
  readonly keepPrivate?: boolean;
  readonly notify: Notify;
}

/** Blueprints have no such step. A container gets one. */
export interface RenderedImage extends RenderedBase {
  readonly type: 'image';
  readonly reference: ImageReference;
  /** Absent on a standalone host. */
  readonly pin?: PinnedImage;
  readonly registry: RegistryAccess;
  /** The name by which podman knows the image after this step. */
  readonly localName: string;
}

export interface RenderedHosts extends RenderedBase {
  readonly type: 'hosts';
  readonly address: string;
  readonly names: readonly string[];
  /** Identifies the line: service and step. */
  readonly marker: string;
}

export interface RenderedWait extends RenderedBase {
  readonly type: 'wait';
  readonly for: WaitFor;
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** What the agent needs to check a local proxy. */
export interface WatchedProxy {
  /** The service that it leads to. */
  readonly service: string;
  readonly checkPort: number;
  /** Present if it encrypts for its clients. A service can have one proxy with it and one without. */
  readonly tls?: { readonly serverName: string };
  /** The name of its units, without their type. */
  readonly unit: string;
  /** `host:port`, where HTTP answers 200 while there is a primary. */
  readonly status: string;
}

/** An address of a caller's proxy, and where it leads. */
export interface CallLink extends Omit<ManifestCall, 'path' | 'hostOnly' | 'isPortSet'> {
  /** The service's original name, and its port if the reference sets one. */
  readonly name: string;
  readonly host: string;
}

/** What a wait step checks. */
export type WaitFor =
  | { readonly kind: 'port'; readonly host: string; readonly port: number }
  | { readonly kind: 'url'; readonly url: string }
  | { readonly kind: 'command'; readonly command: readonly string[] };

export interface RenderedDropin extends RenderedBase {
  readonly type: 'dropin';
  readonly unit: string;
  /** Path of the file; its directory is named after the unit. */
  readonly path: string;
  readonly content: string;
  readonly notify: Notify;
}

export interface RenderedUnit extends RenderedBase {
  readonly type: 'unit';
  readonly unit: string;
  readonly enabled?: boolean;
  readonly state?: 'started' | 'stopped';
}

export interface RenderedExec extends RenderedBase {
  readonly type: 'exec';
  readonly command: readonly string[];
  readonly check?: readonly string[];
  readonly undo?: readonly string[];
  readonly directory?: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

export interface RenderedServiceStep extends RenderedBase {
  readonly type: 'service';
  readonly validate?: readonly string[];
}

/** A configuration file or link of an adopted program. */
export type AdoptedFile =
  | { readonly path: string; readonly link: string }
  | {
      readonly path: string;
      readonly content: string;
      readonly encoding: 'utf8' | 'latin1';
      readonly mode: number;
    };

export interface RenderedAdopted extends RenderedBase {
  readonly type: 'adopted';
  readonly program: AdoptableProgram;
  readonly files: readonly AdoptedFile[];
  readonly overwrite: boolean;
}

export type RenderedStep =
  | RenderedAdopted
  | RenderedArchive
  | RenderedDirectory
  | RenderedDownload
  | RenderedDropin
  | RenderedExec
  | RenderedFile
  | RenderedGroup
  | RenderedHosts
  | RenderedImage
  | RenderedLink
  | RenderedPackage
  | RenderedSelinux
  | RenderedServiceStep
  | RenderedUnit
  | RenderedUser
  | RenderedWait;

/**
 * Staged paths of a service's files during validation, by step id. Files without one are at their final path.
 */
export type StagedPaths = Readonly<Record<string, string>>;

/** A file's validation command. It contains staged paths, so it is rendered when these exist. */
export interface ValidateCommand {
  /** The words before rendering, which are part of the service's digest. */
  readonly words: readonly string[];
  render(staged: StagedPaths): Promise<readonly string[]>;
}

export interface RenderedHealth {
  readonly url: string;
  /** Runs on the host instead of a request to `url`. Only containers have it. */
  readonly command?: readonly string[];
  /** See `HealthCheck`. With it, `url` may be empty. */
  readonly unit?: string;
  /** The Host header. Absent: one of `forwarded`, or the URL's. */
  readonly host?: string;
  /** See `ManifestService`. */
  readonly forwarded?: readonly Readonly<Record<string, string>>[];
  /** Only used by gates. */
  readonly probes?: readonly string[];
  /** A URL that only answers on the primary. */
  readonly primary?: string;
  /** All four in milliseconds. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly healthyForMs: number;
  readonly deadlineMs: number;
  /** See `HealthCheck`. */
  readonly provedByTraffic?: true;
}

/** How the service is drained before it is interrupted. */
export interface RenderedDrain {
  readonly on: 'restart' | 'change';
  /** All three in milliseconds. */
  readonly quietMs: number;
  readonly settleMs: number;
  readonly timeoutMs: number;
  /** Replaces `settleMs` if all load balancers confirm the drain. Absent: nothing does. */
  readonly minimumMs?: number;
  /** For streams. Absent: the default. */
  readonly graceMs?: number;
  /** `timeoutMs` if the blueprint sets it. It then also limits the wait for open requests. */
  readonly limitMs?: number;
  /**
   * How long load balancers outside the cluster need to notice a change of the service's health, in
   * milliseconds. `settleMs` and `timeoutMs` allow for it. Absent: none checks the service.
   */
  readonly outerMs?: number;
  /** The command that passes this node's work to others. Absent: none. */
  readonly handOver?: readonly string[];
  /** Another service of the node, before whose restart or removal `handOver` runs too. */
  readonly guards?: string;
  /** Absent: the service allows no second copy. */
  readonly surge?: RenderedSurge;
}

/** The unit of a temporary second copy. */
export interface RenderedSurge extends SurgePorts {
  readonly unit: string;
  /** It stands in for the service's main port, on whichever number the instance listens. */
  readonly isMainPort?: boolean;
}

/** What others change, and the program only reads when it starts or reloads. */
export interface Follows {
  readonly files: readonly string[];
  /** Includes files that the service's own steps write: the expiry of their certificates is watched. */
  readonly certificates: readonly string[];
  readonly hosts: readonly string[];
  readonly notify: 'reload' | 'restart';
}

/** A URL at which a service serves the public keys of a set. */
export interface Published {
  readonly set: string;
  readonly url: string;
}

/** A command that prints a table. */
export interface RenderedReport {
  readonly name: string;
  readonly command: readonly string[];
  readonly timeoutMs: number;
}

/** A task of a service. */
export interface RenderedTask
  extends Pick<ManifestTask, 'name' | 'timeoutMs' | 'version' | 'oldVersionWorks' | 'arguments' | 'input'> {
  /** Absent: it has no schedule. */
  readonly scheduledOn?: ManifestTask['nodes'];
  /** The names of its units, each of which is a file. */
  readonly units: readonly string[];
}

/** How the tasks of a service run. */
export interface RenderedTaskRunner {
  /** Id of the step that the tasks' steps precede. */
  readonly before: string;
  /** The lines of a task's unit that run its command. */
  readonly settings: (task: ManifestTask) => readonly string[];
}

/** Digest of each file that requires a reload or restart when it changes, by path. */
export type NotifyingFiles = Readonly<
  Record<
    string,
    {
      readonly digest: string;
      readonly notify: 'reload' | 'restart';
      /** It belongs to an adopted program, and is removed once the spec no longer carries it. */
      readonly carried?: true;
    }
  >
>;

/** The certificates and challenges that a service was rendered with. */
export interface SuppliedVersions {
  /** `Held.id` by `Held.name`. */
  readonly certificates: Readonly<Record<string, string>>;
  readonly challenges?: Challenges;
  /** The CA and its CRL, as PEM. Absent without certificates, and before 0.3.0. */
  readonly trust?: { readonly ca: string; readonly crl?: string | undefined } | undefined;
}

/** What a host's firewall must know about one of its services. */
export interface Occupant {
  readonly name: string;
  /** Its container is named after this. Absent: it wasn't renamed. */
  readonly originalName?: string;
  readonly ports: readonly ListeningPort[];
  /** The addresses of its local proxies. */
  readonly proxies: readonly string[];
  /** The Unix users that its processes run as. Some may not exist yet. */
  readonly users: readonly string[];
  /** Its own units, without its proxies. */
  readonly units: readonly string[];
  /** Its container's network. Absent: it has none. */
  readonly network?: 'host' | 'bridge';
}

/** A service that is ready to be applied. */
export interface RenderedService {
  /** Its main port, if it has one. */
  readonly port?: number;
  readonly name: string;
  readonly steps: readonly RenderedStep[];
  readonly process: ProcessSpec;
  /**
   * Ports that only this service may use; absent: unknown. Not in the digest, because they change nothing on
   * the host.
   */
  readonly ports?: readonly ListeningPort[];
  /** What it replaces on the host; absent: unknown. Not in the digest either. */
  readonly replaces?: readonly { readonly path: string; readonly keep?: string }[];
  readonly follows?: Follows;
  /** For a load balancer: one of `askLevels` for each service that it sends requests to. */
  readonly asks?: Readonly<Record<string, number>>;
  /** State of what it follows at rendering, with keys for people. */
  readonly followed?: NotifyingFiles;
  /** The hosts of the primaries whose addresses it uses; absent: none. */
  readonly primaries?: string;
  /** Absent: none. */
  readonly localProxies?: readonly WatchedProxy[];
  /** Absent: none. */
  readonly calls?: readonly CallLink[];
  /** The certificates and challenges that it was rendered with; absent: none. */
  readonly supplied?: SuppliedVersions;
  /** Absent: nothing. */
  readonly publishes?: readonly Published[];
  readonly health: RenderedHealth | null;
  /** Absent: it isn't drained. */
  readonly drain?: RenderedDrain;
  readonly logs: readonly LogSource[];
  readonly metrics: readonly MetricSource[];
  /** Absent: none. */
  readonly reports?: readonly RenderedReport[];
  /** With rendered commands; absent: none. Not in the digest. */
  readonly actions?: readonly ActionDefinition[];
  /** Absent: none. */
  readonly tasks?: readonly RenderedTask[];
  /** Not in the digest. Absent: the firewall leaves it alone. */
  readonly occupant?: Occupant;
  /** The service has secrets, so the fields above may contain them. */
  readonly confidential: boolean;
  /** SHA-256 of everything else: renderings with the same digest require the same on the host. */
  readonly digest: string;
}
