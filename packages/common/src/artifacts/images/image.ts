/** What an image's name meant when a revision was committed. */
export interface PinnedImage {
  /**
   * `sha256:` and 64 hex digits. From a registry: of the manifest, or of the index of several architectures. From
   * archives: the image's id, or a digest of the ids of several architectures.
   */
  readonly digest: string;
  /** The controller's archives of the image, one for each architecture. Absent: nodes pull it from its registry. */
  readonly archives?: readonly ImageArchive[];
}

/** An archive in the controller's repository. */
export interface ImageArchive {
  /** As in images: `amd64`, `arm64`. */
  readonly architecture: string;
  /** The digest of the image's configuration, by which podman knows it. */
  readonly id: string;
  /** Of the file, in hex. */
  readonly sha256: string;
  readonly bytes: number;
  /** The size of its layers without compression. Default: `bytes`. */
  readonly unpackedBytes?: number;
}

/** Pinned images by their full names; see `formatImageReference`. */
export type PinnedImages = Readonly<Record<string, PinnedImage>>;

/** The pinned images of each service with a container. */
export type RevisionImages = Readonly<Record<string, PinnedImages>>;

/** How to connect to a registry. */
export interface RegistryAccess {
  readonly username?: string;
  readonly password?: string;
  /** Certificates (PEM) of further authorities. */
  readonly ca?: string;
  /** Allows HTTP, and certificates that can't be verified. Default: false. */
  readonly insecure?: boolean;
}
