import type { PackageView } from '@shoal/common';
import type { AddCluster } from './options.js';

/** Downloads each package once for all hosts. They are kept in memory: about 40 MiB per platform. */
export class Downloads {
  readonly #cluster: AddCluster;
  readonly #signal: AbortSignal;
  readonly #byChecksum = new Map<string, Promise<Buffer[]>>();

  constructor(cluster: AddCluster, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#signal = signal;
  }

  /** The file's parts. The host verifies the checksum. A failed download is repeated by the next call. */
  get({ sha256 }: PackageView): Promise<Buffer[]> {
    let parts = this.#byChecksum.get(sha256);
    if (parts === undefined) {
      parts = this.#download(sha256);
      this.#byChecksum.set(sha256, parts);
      parts.catch(() => this.#byChecksum.delete(sha256));
    }
    return parts;
  }

  async #download(sha256: string): Promise<Buffer[]> {
    const parts: Buffer[] = [];
    for await (const { data } of this.#cluster.watch('package.download', { sha256 }, this.#signal)) {
      parts.push(Buffer.from(data, 'base64'));
    }
    return parts;
  }
}
