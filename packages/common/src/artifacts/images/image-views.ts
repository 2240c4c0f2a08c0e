import type { Timestamp } from '../../base/numbers.js';

/** An image for one architecture in the controller's repository. */
export interface StoredImage {
  /** The full name: `docker.io/library/nginx:1.27`. */
  readonly name: string;
  /** As in images: `amd64`, `arm64`. */
  readonly architecture: string;
  /** The digest of the image's configuration, by which podman knows it. */
  readonly id: string;
  /** Of the stored archive, in hex. */
  readonly sha256: string;
  /** The size of the stored archive. */
  readonly bytes: number;
  /** The size of its layers without compression. */
  readonly unpackedBytes: number;
  /** Milliseconds since the epoch. */
  readonly addedAt: Timestamp;
}

/** An archive that the controller serves, and who needs it. */
export interface ImageView extends StoredImage {
  /** False: a newer archive has the same name and architecture, and new revisions use that one. */
  readonly current: boolean;
  /** The services of the newest revision that use it. */
  readonly usedBy: readonly string[];
  /** The revisions that use it, among the newest, the active one, and those that nodes should run. */
  readonly revisions: readonly number[];
}
