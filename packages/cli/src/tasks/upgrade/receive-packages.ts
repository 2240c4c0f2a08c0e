import { createReadStream, type ReadStream } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { json } from 'node:stream/consumers';
import {
  changedAfterSigning,
  checkPackageUpload,
  diskError,
  fileSha256,
  formatBytes,
  type PackageUpload,
  type ReceivingHost,
  ShoalError,
  type StagedPackage,
  spareBytes,
} from '@shoal/common';
import { signatureFile } from './signature-files.js';
import { stagePackages } from './stage-packages.js';

/**
 * Stages, as root, what the controller sends: a JSON list of `PackageUpload`, then the content of each. The controller
 * isn't trusted. It names no path, and dpkg only sees copies that match their signatures.
 *
 * @param fd - a blocking socket, or a file
 * @returns all staged packages
 */
export async function receivePackages(
  fd: number,
  listBytes: number,
  directory: string,
  host: ReceivingHost,
): Promise<readonly StagedPackage[]> {
  const next = (bytes: number): ReadStream => createReadStream('', { fd, end: bytes - 1, autoClose: false });
  const list = (await json(next(listBytes))) as readonly PackageUpload[];
  const uploads = list.map((upload) => ({ ...upload, ...checkPackageUpload(upload, host) }));
  if (uploads.length === 0) throw new ShoalError('upgrade-package-missing', 'No packages were sent');
  const received = join(directory, 'received');
  try {
    await mkdir(directory, { recursive: true });
    await mkdir(received, { recursive: true, mode: 0o700 });
    // Staging copies them once more.
    requireSpace(directory, 2 * uploads.reduce((sum, { bytes }) => sum + bytes, 0));
    const copies: string[] = [];
    for (const { name, bytes, signature, file, sha256 } of uploads) {
      const copy = join(received, basename(file));
      await writeFile(copy, next(bytes));
      if ((await fileSha256(copy)) !== sha256) throw changedAfterSigning(name);
      await writeFile(signatureFile(copy), signature);
      copies.push(copy);
    }
    return await stagePackages(copies, directory, host.trusted);
  } catch (error) {
    throw diskError(error, received);
  } finally {
    await rm(received, { recursive: true, force: true });
  }
}

function requireSpace(directory: string, bytes: number): void {
  const spare = spareBytes(directory);
  if (bytes <= spare) return;
  throw new ShoalError(
    'upload-no-space',
    `The controller's disk is too full: the packages need ${formatBytes(bytes)}, and ${directory} can take ${formatBytes(spare)}`,
  );
}
