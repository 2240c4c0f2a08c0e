import type { AdoptableProgram } from '../adoption/adoption-views.js';
import type { Duration } from '../spec/spec.js';

/**
 * Fields of every step. Texts marked "template" are Liquid templates, rendered on the agent
 * (docs/reference/blueprints.md lists the variables).
 */
interface StepBase {
  /** Unique within the service: letters, digits, `-`. */
  readonly id: string;
  /** Liquid condition, e.g. `supervisor == 'systemd'`. If it is false, the step is skipped. */
  readonly when?: string;
  /** Time limit for checking, applying and undoing the step, each. Default: `defaultStepTimeout`. */
  readonly timeout?: Duration;
  /** Only in manifests: it comes before `drain.from`, so it doesn't disturb the running process. */
  readonly isPreparation?: true;
}

/** Permissions of a file or directory. */
interface Permissions {
  /** Octal, e.g. `"0755"`. */
  readonly mode?: string;
  /** User and group by name; default: the agent's own. */
  readonly owner?: string;
  readonly group?: string;
}

/** What the service's process must do after a change. */
type Notify = 'reload' | 'restart';

/** Creates a directory with these permissions. Undo removes it if this step created it and it is empty. */
export interface DirectoryStep extends StepBase, Permissions {
  readonly type: 'directory';
  /** Template; absolute. */
  readonly path: string;
  /** Template for a user whose primary group it gets, instead of `group`. */
  readonly groupOf?: string;
}

/**
 * Writes a text file. The new file is staged next to its destination, validated, and then renamed. Undo
 * restores the previous file.
 */
export interface FileStep extends StepBase, Permissions {
  readonly type: 'file';
  /** Template; absolute. */
  readonly path: string;
  /** The text, as a template. Exactly one of `content` and `template` is set. */
  readonly content?: string;
  /** In a blueprint: the name of a file in `templates/`. In a manifest: the name and text of that file. */
  readonly template?: string | TemplateSource;
  /**
   * Command that must exit with 0 before anything of the service is changed. Each word is a template; `{{
   * staged }}` is the path of the staged file.
   */
  readonly validate?: readonly string[];
  /** Default: nothing. */
  readonly notify?: Notify;
}

/** Creates a symbolic link to `target`. An existing file or link is replaced. Undo restores it. */
export interface LinkStep extends StepBase {
  readonly type: 'link';
  /** Template; absolute. */
  readonly path: string;
  /** Template for a path: absolute, or relative to the link's directory. It doesn't have to exist. */
  readonly target: string;
  readonly notify?: Notify;
}

/** Creates a group. Undo removes it if this step created it. */
export interface GroupStep extends StepBase {
  readonly type: 'group';
  readonly name: string;
  /** An existing group with another id is an error. Default: the next free id. */
  readonly gid?: number;
  /** Whether to use an id from the range of system groups. Default: false. */
  readonly system?: boolean;
}

/**
 * Creates a user without a password. Undo removes it if this step created it, or restores what it changed.
 */
export interface UserStep extends StepBase {
  readonly type: 'user';
  readonly name: string;
  /** An existing user with another id is an error. Default: the next free id. */
  readonly uid?: number;
  /** Name of the primary group. Default: a group with the user's name. */
  readonly group?: string;
  /** Additional groups of the user. Other memberships are kept. */
  readonly groups?: readonly string[];
  /** Template for an absolute path. The directory isn't created. Default: the system's. */
  readonly home?: string;
  /**
   * Template for the home of a user who has none: a new one, or a local one without a login whose /home/NAME doesn't
   * exist. Other users keep theirs. `home` overrides it.
   */
  readonly defaultHome?: string;
  /** Absolute. Default for a new user: `/usr/sbin/nologin`. */
  readonly shell?: string;
  /** Whether to use an id from the range of system users. Default: false. */
  readonly system?: boolean;
}

/** Installs a package. Undo removes it if this step installed it. */
export interface PackageStep extends StepBase {
  readonly type: 'package';
  readonly name: string;
  /** Template for the exact version. If missing or empty: the installed version, or the newest. */
  readonly version?: string;
  /** Template for the oldest version that works, such as `3.4`; empty: any. */
  readonly minVersion?: string;
  /** Without `version`, only an older version than this is installed. One that is already installed stays. */
  readonly belowVersion?: string;
  /** Packages that also satisfy the step. The first suitable one is installed if `name` is missing or too old. */
  readonly alternatives?: readonly string[];
  /** Template for the remedy, if the host's sources have no suitable package. */
  readonly hint?: string;
  /**
   * Or a template for it. False: the services and sockets of newly installed packages are stopped and disabled.
   * Default: true.
   */
  readonly startUnits?: boolean | string;
  /** Default: `dnf` on Red Hat's family, otherwise `apt`. `yum` means `dnf`. */
  readonly manager?: 'apt' | 'yum' | 'dnf';
}

/** Makes SELinux allow what a service needs. Undo restores the earlier settings. */
export interface SelinuxStep extends StepBase {
  readonly type: 'selinux';
  /** Templates for the booleans to turn on. Empty entries are ignored, also in `ports`. */
  readonly booleans?: readonly string[];
  /** Templates for the TCP ports that the service listens on, one port per line. */
  readonly ports?: readonly (number | string)[];
  /** A port with none of these types gets the first. Default: `http_port_t`, `http_cache_port_t`. */
  readonly portTypes?: readonly string[];
}

/** Downloads a file with this checksum. Undo restores the previous file. */
export interface DownloadStep extends StepBase, Permissions {
  readonly type: 'download';
  /** Template; http or https. Like `sha256`, it is required without `upload`. */
  readonly url?: string;
  /** Template; lines of `Name: value`, which only the origin of `url` gets. */
  readonly headers?: string;
  /** Template; the parameter `upload`. Unless it is empty, it replaces `url` and `sha256`. */
  readonly upload?: string;
  /** Template; SHA-256 of the file in hex. */
  readonly sha256?: string;
  /** Template; absolute. */
  readonly path: string;
  /** Maximum size. Default: `defaultDownloadBytes`. */
  readonly maxBytes?: number;
  readonly notify?: Notify;
}

/**
 * Unpacks an archive on the host into a directory that contains nothing else. Undo restores the previous
 * directory.
 */
export interface ArchiveStep extends StepBase {
  readonly type: 'archive';
  /** Template; absolute path of a `.tar`, `.tar.gz`, `.tgz` or `.zip`. */
  readonly source: string;
  /**
   * Template for an absolute path. The step owns the directory, so it must be empty unless this step created
   * it.
   */
  readonly path: string;
  /** Number of leading directories to remove from names in a tar archive. Default: 0. */
  readonly strip?: number;
  /** Template for a path below `path` that must exist afterwards. */
  readonly creates?: string;
  readonly owner?: string;
  readonly group?: string;
  /** Maximum total size of the files. Default: `defaultArchiveBytes`. */
  readonly maxBytes?: number;
  /** Maximum number of files, directories and links. Default: `defaultArchiveEntries`. */
  readonly maxEntries?: number;
  /** Undo the effects of the packer's umask, of a Mac, and of a fixed time. Default: false. */
  readonly normalize?: boolean;
  /** With `normalize`: files that others can't read stay so, unless most files are like that. Default: false. */
  readonly keepPrivate?: boolean;
  readonly notify?: Notify;
}

/**
 * Adds a line with an address and its names to `/etc/hosts`. Other lines are unchanged. Undo restores the
 * previous line.
 */
export interface HostsStep extends StepBase {
  readonly type: 'hosts';
  /** Template; an IPv4 or IPv6 address. */
  readonly address: string;
  /** Each a template. */
  readonly names: readonly string[];
}

/**
 * Waits until exactly one of `port`, `url` and `command` succeeds. It tries once per `interval`, until
 * `timeout`. There is nothing to undo.
 */
export interface WaitStep extends StepBase {
  readonly type: 'wait';
  /**
   * Template for `port` or `host:port`: succeeds if a TCP connection is accepted. Default host: 127.0.0.1.
   */
  readonly port?: number | string;
  /** Template: succeeds if GET returns 2xx or 3xx. */
  readonly url?: string;
  /** Each word is a template. Succeeds if the command exits with 0. */
  readonly command?: readonly string[];
  /** Default `1s`. */
  readonly interval?: Duration;
}

/**
 * Writes a drop-in for a systemd unit, `/etc/systemd/system/UNIT.d/NAME.conf`, and reloads systemd. Undo
 * restores the previous one.
 */
export interface DropinStep extends StepBase {
  readonly type: 'dropin';
  /** Template, e.g. `nginx.service`. */
  readonly unit: string;
  /** Without `.conf`. */
  readonly name: string;
  /** Exactly one of `content` and `template` is set, as for a file. */
  readonly content?: string;
  readonly template?: string | TemplateSource;
  /** Default `restart`. */
  readonly notify?: Notify | 'nothing';
}

/** Enables or disables, and starts or stops a systemd unit. Undo restores both. */
export interface UnitStep extends StepBase {
  readonly type: 'unit';
  /** Template, e.g. `nginx.service`. */
  readonly unit: string;
  readonly enabled?: boolean;
  readonly state?: 'started' | 'stopped';
}

/** Runs a command unless `check` exits with 0. */
export interface ExecStep extends StepBase {
  readonly type: 'exec';
  /** Each word is a template. No shell is used. */
  readonly command: readonly string[];
  /**
   * If it exits with 0, the command isn't needed. It runs again afterwards to verify the result. Without it,
   * the command runs whenever a new manifest is applied.
   */
  readonly check?: readonly string[];
  readonly undo?: readonly string[];
  readonly directory?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Starts, reloads or restarts the service's process, as its changed files require. This is the last step of a
 * service.
 */
export interface ServiceStep extends StepBase {
  readonly type: 'service';
  /** Command that must exit with 0 before a start, reload or restart. */
  readonly validate?: readonly string[];
}

/**
 * Manages the configuration files of a program that Shoal didn't install. Its process is taken over as it runs,
 * and keeps running when the service is removed. The templates render to JSON.
 */
export interface AdoptedStep extends StepBase {
  readonly type: 'adopted';
  readonly program: AdoptableProgram;
  /** Template for a `CarriedFile` by path. */
  readonly files: string;
  /** Template for the values of placeholders in the files. */
  readonly secrets: string;
  /** Template: whether the takeover may change files. */
  readonly overwrite: string;
}

export type Step =
  | AdoptedStep
  | ArchiveStep
  | DirectoryStep
  | DownloadStep
  | DropinStep
  | ExecStep
  | FileStep
  | GroupStep
  | HostsStep
  | LinkStep
  | PackageStep
  | SelinuxStep
  | ServiceStep
  | UnitStep
  | UserStep
  | WaitStep;
export type StepType = Step['type'];

/** Name and text of a Liquid template. */
export interface TemplateSource {
  readonly name: string;
  readonly text: string;
}

/** Default size limit of a download step, in bytes: 1 GiB. */
export const defaultDownloadBytes: number = 1024 ** 3;
/** Default size limit of an archive step, in bytes: 2 GiB. */
export const defaultArchiveBytes: number = 2 * 1024 ** 3;
/** Default entry limit of an archive step. */
export const defaultArchiveEntries: number = 100_000;

/** Default time limits of steps; null: as long as starting and stopping the process can take. */
export const defaultStepTimeout: Readonly<Record<StepType, Duration | null>> = {
  adopted: '1m',
  archive: '5m',
  directory: '1m',
  download: '10m',
  dropin: '1m',
  exec: '1m',
  file: '1m',
  group: '1m',
  hosts: '1m',
  link: '1m',
  package: '15m',
  selinux: '15m',
  service: null,
  unit: '2m',
  user: '1m',
  wait: '1m',
};

/** The name of a user or group. */
export const ownerPattern = '^[a-z_][a-z0-9_-]{0,31}\\$?$';

/** The name of a package. It can't be taken for an option. */
export const packagePattern = '^[A-Za-z0-9][A-Za-z0-9+._-]+$';
