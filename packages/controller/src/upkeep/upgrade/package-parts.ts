import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { messageOf, packageFileName, readStagedPackages, ShoalError } from '@shoal/common';

/** Small, so that other messages on the link don't wait for long. */
const partBytes = 256 * 1024;

/**
 * A part of a staged package, for an agent; empty at its end.
 * @throws ShoalError `not_found` if the package is gone or unreadable
 */
export async function readPackagePart(directory: string, sha256: string, offset: number): Promise<Buffer> {
  try {
    const found = (await readStagedPackages(directory)).find((one) => one.sha256 === sha256);
    if (found === undefined) throw new Error('it is no longer staged');
    const range = { start: offset, end: offset + partBytes - 1, highWaterMark: partBytes };
    return await buffer(createReadStream(join(directory, packageFileName(found)), range));
  } catch (error) {
    throw new ShoalError(
      'upgrade-package-missing',
      `The controller can't read a package: ${messageOf(error)}`,
      {
        hint: "Add it again on the controller's host: shoal upgrade add FILE",
      },
    );
  }
}
