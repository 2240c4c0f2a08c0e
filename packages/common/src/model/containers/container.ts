import type { RegistryAccess } from '../../artifacts/images/image.js';
import type { Duration } from '../spec/spec.js';

/** Storage in a container. Exactly one of `name`, `hostPath` and `tmpfs` is set. */
export interface ContainerVolume {
  /** In the container. */
  readonly path: string;
  /** A volume of this service on the host. It outlives the container and the service. */
  readonly name?: string;
  readonly hostPath?: string;
  /** Size of a file system in memory, such as `64MiB`. */
  readonly tmpfs?: string;
  readonly readOnly?: boolean;
}

/** A port of the host that leads to the container. */
export interface PublishedPort {
  readonly port: number;
  /** Default: `port`. */
  readonly containerPort?: number;
  /** Default: all IPv4 addresses. */
  readonly address?: string;
  /** Default `tcp`. */
  readonly protocol?: 'tcp' | 'udp';
}

/** Who can use a file or secret in the container. */
export interface FilePermissions {
  /** Octal. Default `0444`. */
  readonly mode?: string;
  /** `UID` or `UID:GID`. Default: root. */
  readonly owner?: string;
}

/** A container after rendering. docs/reference/blueprints.md describes each field. */
export interface ContainerSettings {
  readonly image: string;
  readonly registry?: RegistryAccess;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string | number | boolean>>;
  /** Variables that `ps` and the unit don't show, but `podman inspect` does. */
  readonly secretEnvironment?: Readonly<Record<string, string>>;
  /** Contents by file name in /run/secrets. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Contents by path in the container. */
  readonly files?: Readonly<Record<string, string>>;
  /** For files and secrets, by path in the container. */
  readonly permissions?: Readonly<Record<string, FilePermissions>>;
  readonly volumes?: readonly ContainerVolume[];
  /** Default `host`. */
  readonly network?: 'host' | 'bridge';
  /** Default: the host's, or the container's name with the network `bridge`. */
  readonly hostname?: string;
  readonly ports?: readonly PublishedPort[];
  readonly user?: string;
  readonly workingDirectory?: string;
  readonly memory?: string;
  /** 0: no limit. */
  readonly cpus?: number;
  readonly pids?: number;
  readonly readOnly?: boolean;
  readonly healthCommand?: readonly string[];
  readonly startTimeout?: Duration;
  readonly reloadSignal?: 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
  /** Runs in the container before `reloadSignal`, with the new files. If it fails, so does the change. */
  readonly reloadCheck?: readonly string[];
  /** A command on the host that must succeed before each start, also of a task. */
  readonly startCheck?: readonly string[];
  readonly stopSignal?: string;
  readonly stopTimeout?: Duration;
}

/** podman's name for the container of a service. */
export function containerName(service: string): string {
  return `shoal-${service}`;
}

/** The name of the container's unit without `.service`, and of its lines in the journal. */
export function containerIdentifier(service: string): string {
  return `shoal-container-${service}`;
}
