import type { ImageArchive, StoredPackage } from '@shoal/common';

/** A package that the controller has for this host. */
export type OfferedPackage = Pick<StoredPackage, 'name' | 'version' | 'bytes' | 'sha256' | 'control'>;

/** The controller's repository. All functions reject with a TransientError if the controller is unreachable. */
export interface ControllerPackages {
  /** All packages for this host's platform, if one of them has this name; otherwise none. */
  find(name: string): Promise<readonly OfferedPackage[]>;
  /** Saves a package, and verifies its checksum. */
  download(one: OfferedPackage, path: string, signal: AbortSignal): Promise<void>;
  /** Saves the archive of an image, and verifies its checksum. Continues a file that already exists. */
  downloadImage(name: string, archive: ImageArchive, path: string, signal: AbortSignal): Promise<void>;
  /** The bytes of an upload from `offset`, none at its end, and its whole size. `name` is for errors. */
  readUpload(
    part: { name: string; sha256: string; offset: number },
    signal: AbortSignal,
  ): Promise<{ data: Buffer; bytes: number }>;
}
