import type {
  ActionDefinition,
  FailurePart,
  LogSource,
  Manifest,
  MetricSource,
  Rehearsal,
  ServiceEvidence__Output,
  ServiceStatus,
  TemplateMember,
} from '@shoal/common';
import type { BackendPorts } from '../../membership/offline-backends.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type {
  Follows,
  NotifyingFiles,
  Published,
  RenderedDrain,
  RenderedHealth,
  RenderedHosts,
  RenderedReport,
  RenderedService,
  RenderedTask,
  SuppliedVersions,
} from './rendered.js';

/** What a process was started or last reloaded with. */
export interface Applied {
  /** Digest of how the process is run: unit, or command and environment. */
  readonly definition: string;
  readonly files: NotifyingFiles;
  /** Its main port, until the change that did so is in force. */
  readonly port?: number;
  /** The id of the attempt, if it did so because an operator asked. */
  readonly askedIn?: string;
}

/** A place where a service answers HTTP. An empty host means the node's own address. */
export interface Origin {
  /** Stays the same if the port changes. */
  readonly name: string;
  readonly protocol: 'http' | 'https';
  readonly host: string;
  readonly port: number;
}

/** A service in force on this host, with everything needed to supervise, observe and restore it. */
export interface ServiceInForce {
  readonly name: string;
  /** `RenderedService.digest` */
  readonly digest: string;
  /** False: the blueprint has no service step, so there is no process. */
  readonly supervised: boolean;
  /** The service has secrets, which its definition may contain, so it is encrypted on disk. */
  readonly confidential?: boolean;
  readonly process: ProcessSpec;
  readonly files: NotifyingFiles;
  /** systemd units that its unit steps enabled or started. */
  readonly units: readonly string[];
  /** The local name of its container's image. */
  readonly image?: string;
  /** Paths that it replaced; absent: unknown. */
  readonly replaces?: readonly string[];
  /** Its lines in /etc/hosts. Absent: none, or saved by an earlier version. */
  readonly hostsLines?: readonly RenderedHosts[];
  readonly follows?: Follows;
  readonly supplied?: SuppliedVersions;
  /** `RenderedService.primaries` */
  readonly primaries?: string;
  readonly asks?: RenderedService['asks'];
  readonly localProxies?: RenderedService['localProxies'];
  readonly calls?: RenderedService['calls'];
  readonly publishes?: readonly Published[];
  /** Where it serves HTTP; absent: nowhere, or unknown. */
  readonly origins?: readonly Origin[];
  readonly health: RenderedHealth | null;
  readonly drain?: RenderedDrain;
  readonly logs: readonly LogSource[];
  readonly metrics: readonly MetricSource[];
  readonly reports?: readonly RenderedReport[];
  readonly actions?: readonly ActionDefinition[];
  readonly tasks?: readonly RenderedTask[];
}

export interface Failure {
  readonly service: string;
  readonly step: string;
  readonly message: string;
  /** The message as codes; set both with `coded`. Absent in what agents before 0.4 stored. */
  readonly parts?: FailurePart[];
  readonly output: string;
  readonly undone: boolean;
  /** It failed before anything was changed. */
  readonly untouched?: boolean;
  /** See `Journal.lastingSteps`. Absent: none. */
  readonly lastingSteps?: string[];
  /** A service that didn't work after the rollback. Absent: none. */
  readonly rollbackFailure?: { readonly service: string; readonly message: string };
  /** It was abandoned because another manifest is requested. */
  readonly superseded?: boolean;
  /** The cause is temporary, so a retry may succeed. */
  readonly passing?: boolean;
}

/** A node with a load balancer, as last seen in the gossip. */
export interface ProxyNode {
  readonly name: string;
  readonly site: string;
  /** Absent: none. */
  readonly labels?: readonly string[];
  readonly host: string;
}

/** An image that Shoal brought to this host for a service. */
export interface KeptImage {
  readonly service: string;
  /** `RenderedImage.localName` */
  readonly name: string;
  /** `fetched`: it was never in force. */
  readonly state: 'fetched' | 'in-force' | 'replaced';
  /** When it got this state, in milliseconds since the epoch. */
  readonly since: number;
}

/** A file as Shoal last wrote it. */
export interface WrittenFile {
  /** As `digestOfFile` returns it; empty: unknown. */
  readonly digest: string;
  /** It may hold a secret, or did so earlier. Never set for the files of an adopted program: they are the host's. */
  readonly secret?: true;
}

/** By service and path. Includes files and services that are no longer in the manifest. */
export type WrittenFiles = Readonly<Record<string, Readonly<Record<string, WrittenFile>>>>;

/** A path or user that a service's steps need. */
export interface Claim {
  readonly kind: 'path' | 'user';
  readonly name: string;
  /** `made`: by the service, for itself. `found`: it existed when it was recorded. `shared`: it may be for others too. */
  readonly origin: 'made' | 'found' | 'shared';
  /** The service's unit may write below this path, so its user may own files there. */
  readonly isWritable?: true;
}

/** What a failed change has left in force, because it can't be undone after its tasks. */
export interface KeptVersions {
  /** Services that must not return to their old version. */
  readonly migrated: readonly string[];
  /** Those of them that didn't pass their checks. They only get requests while no other instance serves. */
  readonly refused: readonly string[];
  /** `OldAnswers` by service, to judge a retry. */
  readonly answers?: Readonly<Record<string, unknown>>;
  /** The ids of the attempts whose own rollback left services out, with their names. */
  readonly byParts?: readonly KeptBy[];
  /** Before version 0.5, the same for a revision that ran alone. */
  readonly by?: KeptBy | undefined;
}

interface KeptBy {
  readonly attempt: string;
  readonly services: readonly string[];
}

/** An offer, or a part of one, that has failed. */
export interface FailedChange {
  readonly hash: string;
  readonly revision: number;
  /** The controller's number for the offer; absent in files of earlier versions. */
  readonly attempt?: number;
  readonly failure: Failure;
  /** The offered hash of each service that it would have changed. Absent in files before version 0.4. */
  readonly services?: Readonly<Record<string, string>>;
}

/** What the converger knows about this host. The file is replaced as a whole, so it is always consistent. */
export interface ConvergeState {
  readonly format: 1;
  readonly running: {
    readonly hash: string;
    readonly revision: number;
    /** The revision that last changed a service, if that is an earlier one. */
    readonly since?: Readonly<Record<string, number>>;
  } | null;
  /** The newest failure. Those of other services are inside it, so that version 0.3 ends all of them with it. */
  readonly failed: (FailedChange & { readonly earlier?: readonly FailedChange[] }) | null;
  /** The manifest in force. It is rendered again when members change. */
  readonly manifest: Manifest | null;
  readonly services: readonly ServiceInForce[];
  /** What each service's process was last started or reloaded with. */
  readonly applied: Readonly<Record<string, Applied>>;
  /** The pools in the rendering in force, by service. Load balancers keep them while no node serves it. */
  readonly pools: Readonly<Record<string, readonly TemplateMember[]>>;
  /** The ports that load balancers in the rendering in force use. */
  readonly ports: BackendPorts;
  /** The number of nodes that templates last received, by service. */
  readonly sizes: Readonly<Record<string, number>>;
  /** The load balancer nodes whose addresses templates last received. */
  readonly proxies: readonly ProxyNode[];
  /** Services that operators drained (`*`: all), as the controller last reported. */
  readonly drained: readonly string[];
  /** Services that operators stopped. Absent: none. */
  readonly stopped?: readonly string[];
  /** Absent: none. */
  readonly unstarted?: readonly UnstartedRelease[];
  /** Absent: nothing. It ends for a service when a revision of that service succeeds. */
  readonly kept?: KeptVersions | undefined;
  /** Services that version 0.2 put in `stopped`, because their change failed after a task. Absent: none. */
  readonly keptOut?: readonly string[];
  /** The images that Shoal fetched, and hasn't removed yet. Absent: none. */
  readonly images?: readonly KeptImage[];
  /** Absent in files of earlier versions. */
  readonly written?: WrittenFiles;
  /** By the original names of services, including removed ones. Absent: none. */
  readonly claims?: Readonly<Record<string, readonly Claim[]>>;
  /** Of the services that changed when the manifest in force was applied. Absent in files of earlier versions. */
  readonly evidence?: readonly ServiceEvidence__Output[];
  /** The manifest was lost, or a file that it needs. Services are left alone until one is applied again. */
  readonly isLost?: boolean;
  /** Reported instead of `services` after those were lost, until they are found on the host again. */
  readonly recalled?: readonly ServiceStatus[] | undefined;
  /** Before version 0.5, the id of the last revision that ran alone. */
  readonly endedAttempt: string;
  /** The ids of finished attempts, by the name of their journal. If its files still exist, they only have to be deleted. */
  readonly endedChanges?: Readonly<Record<string, string>>;
}

/** Whether the service is in force exactly as it is rendered now, so it already passed its gate. */
export function isInForce(service: RenderedService, state: ConvergeState): boolean {
  return state.services.some(({ name, digest }) => name === service.name && digest === service.digest);
}

/** Whether a primary that the service uses is on another node now. Until it restarts, it can't serve anyway. */
export function hasNewPrimary({ name, primaries }: RenderedService, state: ConvergeState): boolean {
  const before = state.services.find((service) => service.name === name)?.primaries;
  return before !== undefined && primaries !== undefined && before !== primaries;
}

/** A release that a service got while it was stopped, and that hasn't passed a start since. */
export interface UnstartedRelease {
  readonly service: string;
  readonly revision: number;
  /** What it would have been asked. Absent: nothing. */
  readonly rehearsal?: Rehearsal;
}

/** Whether an operator has stopped the service. */
export function isStopped(service: string, { stopped = [] }: ConvergeState): boolean {
  return stopped.includes(service);
}

/** The change that records whether an operator has stopped a service. */
export function setStopped(
  service: string,
  isToStop: boolean,
): (state: ConvergeState) => { stopped: readonly string[] } {
  return ({ stopped = [] }) => ({
    stopped: [...stopped.filter((name) => name !== service), ...(isToStop ? [service] : [])],
  });
}

/** The change that records what a service's process runs with; undefined: it has none. */
export function setApplied(
  service: string,
  applied: Applied | undefined,
): (state: ConvergeState) => Pick<ConvergeState, 'applied'> {
  return ({ applied: { [service]: _, ...others } }) => ({
    applied: applied ? { ...others, [service]: applied } : others,
  });
}
