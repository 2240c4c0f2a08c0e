import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, open, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  diskError,
  fromServiceError,
  type LinkClient,
  packageFileName,
  ShoalError,
  type StagedPackage,
} from '@shoal/common';
import type { TaskContext } from '../maintenance/task-handler.js';

/** The next bytes of a package from `offset`; none at its end; undefined: the controller is unreachable. */
export type FetchPart = (sha256: string, offset: number) => Promise<Buffer | undefined>;

const partTimeoutMs = 60_000;
const retryMs = 1000;

/** Fetches over the link that is open at that moment. `forStep`: from the repository, not for an upgrade. */
export function overLink(client: () => LinkClient | undefined, forStep = false): FetchPart {
  return (sha256, offset) =>
    new Promise((resolve, reject) => {
      const link = client();
      if (link === undefined) return resolve(undefined);
      link.FetchPackage(
        { sha256, offset, forStep },
        { deadline: Date.now() + partTimeoutMs },
        (failure, part) => {
          const error = failure ? fromServiceError(failure) : undefined;
          if (error?.code === 'not_found') reject(error);
          else resolve(part?.data);
        },
      );
    });
}

/**
 * Fills a directory with these packages, and verifies them. Continues where it stopped if the link breaks.
 * After a failure, the directory is gone.
 */
export async function downloadPackages(
  packages: readonly StagedPackage[],
  directory: string,
  fetchPart: FetchPart,
  task: Pick<TaskContext, 'signal' | 'progress'>,
): Promise<void> {
  await rm(directory, { recursive: true, force: true });
  for (const one of packages) {
    const path = join(directory, basename(packageFileName(one)));
    task.progress(`downloading ${basename(path)}`);
    try {
      await mkdir(directory, { recursive: true, mode: 0o755 });
      if (!(await downloadFile(one, path, fetchPart, task.signal))) {
        throw new ShoalError('upgrade-package-invalid', `${basename(path)} doesn't match its checksum`, {
          hint: "Add it again on the controller's host: shoal upgrade add FILE",
        });
      }
    } catch (error) {
      await rm(directory, { recursive: true, force: true });
      throw diskError(error, path);
    }
  }
}

/** Downloads one file. Resolves with whether it matches its checksum. `resume`: keeps what the file already has. */
export async function downloadFile(
  { sha256, bytes }: Pick<StagedPackage, 'sha256' | 'bytes'>,
  path: string,
  fetchPart: FetchPart,
  signal: AbortSignal,
  { resume = false }: { readonly resume?: boolean } = {},
): Promise<boolean> {
  const hash = createHash('sha256');
  const file = await open(path, resume ? 'a' : 'w', 0o644);
  let offset = 0;
  try {
    for await (const part of createReadStream(path, { signal })) {
      hash.update(part);
      offset += part.length;
    }
    const had = offset;
    while (offset < bytes) {
      signal.throwIfAborted();
      const part = await fetchPart(sha256, offset);
      if (part === undefined) {
        await delay(retryMs, undefined, { signal });
        continue;
      }
      if (part.length === 0) break;
      await file.appendFile(part);
      hash.update(part);
      offset += part.length;
    }
    await file.sync();
    if (hash.digest('hex') === sha256) return true;
    if (had === 0) return false;
  } finally {
    await file.close();
  }
  // A power failure may have damaged the part from before.
  return downloadFile({ sha256, bytes }, path, fetchPart, signal);
}
