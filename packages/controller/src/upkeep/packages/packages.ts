import { hostname } from 'node:os';
import {
  firstPart,
  type HostPackages,
  messageOf,
  type OperationInput,
  type OperationOutput,
  type Platform,
  readParts,
  ShoalError,
  type StoredPackage,
  version,
} from '@shoal/common';
import { Catalog, type PackageDirectories } from './catalog.js';
import { hostPackages } from './host-packages.js';

/** Serves the packages on this controller's host. It never changes them. */
export class Packages {
  readonly #catalog: Catalog;
  /** By checksum, as found when the last download started. */
  #paths = new Map<string, string>();

  constructor(directories: Partial<PackageDirectories> = {}) {
    this.#catalog = new Catalog(directories);
  }

  async list(): Promise<OperationOutput<'package.list'>> {
    return { version, hostname: hostname(), packages: (await this.#catalog.all()).map(({ view }) => view) };
  }

  /** What a new host needs. Rejects with `package-missing` and its remedy. */
  async forHost(host: OperationInput<'package.get'>): Promise<HostPackages> {
    return hostPackages((await this.list()).packages, host, version);
  }

  /** All added packages of a platform, if one of them has this name; otherwise none. */
  async forStep({
    name,
    system,
    architecture,
  }: Platform & { readonly name: string }): Promise<StoredPackage[]> {
    const fitting = (await this.#catalog.added())
      .map(({ view, control = '' }) => ({ ...view, control }))
      .filter((one) => one.system === system && one.architecture === architecture);
    return fitting.some((one) => one.name === name) ? fitting : [];
  }

  /** The next bytes of a package; none at its end. */
  part(sha256: string, offset: number): Promise<Buffer> {
    return firstPart(this.read(sha256, offset));
  }

  /** A package's bytes. The receiver must verify the checksum. Throws `package-missing`. */
  async *read(sha256: string, start = 0): AsyncIterable<Buffer> {
    if (start === 0 || !this.#paths.has(sha256)) {
      // Several platforms can have the same file. The newest copy counts, so that adding it again repairs it.
      this.#paths = new Map((await this.#catalog.all()).map(({ view, path }) => [view.sha256, path]));
    }
    const path = this.#paths.get(sha256);
    if (path === undefined) {
      throw new ShoalError('package-missing', 'The controller has no package with this checksum', {
        hint: 'To list its packages: shoal package ls',
      });
    }
    try {
      yield* readParts(path, start);
    } catch (error) {
      throw new ShoalError('package-missing', `The controller can't read a package: ${messageOf(error)}`, {
        hint: "Add it again on the controller's host: sudo shoal package add FILE",
      });
    }
  }
}
