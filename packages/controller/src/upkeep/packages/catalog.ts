import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  fileSha256,
  installedFiles,
  listIfExists,
  type PackageView,
  parsePackageFileName,
  readRepository,
  repositoryDirectory,
  stagedDirectory,
  storedPath,
} from '@shoal/common';

/** Where packages are. Only root writes to these directories. */
export interface PackageDirectories {
  /** Shoal's own, from the controller's package. */
  readonly bundled: string;
  /** Libraries of this host, packed when the controller was installed. It has a folder for each system. */
  readonly libraries: string;
  readonly staged: string;
  readonly repository: string;
}

/** A package on this host's disk. */
export interface CatalogEntry {
  readonly view: PackageView;
  readonly path: string;
  /** Only added packages have it. */
  readonly control?: string;
}

/** Finds the packages on this host. It reads the directories each time, because root changes them. */
export class Catalog {
  readonly #directories: PackageDirectories;
  readonly #checksums = new Map<string, { readonly stamp: string; readonly sha256: string }>();

  constructor(directories: Partial<PackageDirectories>) {
    this.#directories = {
      bundled: join(installedFiles(), 'packages'),
      libraries: '/var/lib/shoal/libraries',
      staged: stagedDirectory,
      repository: repositoryDirectory,
      ...directories,
    };
  }

  /** All packages, the built-in ones first. */
  async all(): Promise<CatalogEntry[]> {
    const { bundled, libraries, staged } = this.#directories;
    const systems = await listIfExists(libraries);
    const found = await Promise.all([
      this.#scan(bundled, 'built-in', null),
      ...systems.map((system) => this.#scan(join(libraries, system), 'built-in', system)),
      this.#scan(staged, 'staged', null),
      this.added(),
    ]);
    return found.flat();
  }

  /** The packages that `shoal package` added. */
  async added(): Promise<CatalogEntry[]> {
    const { repository } = this.#directories;
    return (await readRepository(repository)).map((stored) => {
      const { control, ...view } = stored;
      return { view: { ...view, origin: 'added' }, path: storedPath(repository, stored), control };
    });
  }

  async #scan(
    directory: string,
    origin: PackageView['origin'],
    system: string | null,
  ): Promise<CatalogEntry[]> {
    const entries: CatalogEntry[] = [];
    for (const file of await listIfExists(directory)) {
      const named = parsePackageFileName(file);
      if (named === undefined) continue;
      const path = join(directory, file);
      const { size: bytes, ino, ctimeMs } = await stat(path);
      const stamp = `${ino} ${bytes} ${ctimeMs}`;
      const known = this.#checksums.get(path);
      const sha256 = known?.stamp === stamp ? known.sha256 : await fileSha256(path);
      this.#checksums.set(path, { stamp, sha256 });
      entries.push({ view: { ...named, system, file, bytes, sha256, origin }, path });
    }
    return entries;
  }
}
