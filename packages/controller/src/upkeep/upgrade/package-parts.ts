import { join } from 'node:path';
import {
  firstPart,
  messageOf,
  packageFileName,
  readParts,
  readStagedPackages,
  ShoalError,
} from '@shoal/common';

/**
 * A part of a staged package, for an agent; empty at its end.
 * @throws ShoalError `not_found` if the package is gone or unreadable
 */
export async function readPackagePart(directory: string, sha256: string, offset: number): Promise<Buffer> {
  try {
    const found = (await readStagedPackages(directory)).find((one) => one.sha256 === sha256);
    if (found === undefined) throw new Error('it is no longer staged');
    return await firstPart(readParts(join(directory, packageFileName(found)), offset));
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
