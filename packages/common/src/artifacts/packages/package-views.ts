import type { Integer } from '../../base/numbers.js';

/** A package file that the controller serves. */
export interface PackageView {
  readonly name: string;
  /** As the package manager writes it: `1.2.0~rc.1`. */
  readonly version: string;
  readonly format: 'deb' | 'rpm';
  /** The processor of the hosts that it is for, as Debian names it: `amd64`. */
  readonly architecture: string;
  /** Distribution and release of those hosts: `debian-12`. Null for Shoal's own packages, which fit all. */
  readonly system: string | null;
  /** The file's name, without a directory. */
  readonly file: string;
  readonly bytes: Integer;
  readonly sha256: string;
  /** Installed with the controller, staged for an upgrade, or added by `shoal package`. */
  readonly origin: 'built-in' | 'staged' | 'added';
}

/** What a new host needs to run the agent. */
export interface HostPackages {
  /** Of the controller. */
  readonly version: string;
  /** `shoal` and `shoal-agent`. */
  readonly packages: readonly PackageView[];
  /** Libraries that a minimal system lacks, if the controller has them. Install only those that are missing. */
  readonly dependencies: readonly PackageView[];
}
