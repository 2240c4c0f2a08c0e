import { ShoalError } from '@shoal/common';

/** How gzip, bzip2, xz and zstd files begin. tar finds out by itself which one it has. */
const compressed = ['1f8b', '425a68', 'fd377a585a00', '28b52ffd'];

/**
 * Checks that an upload that is named like an archive begins like one. `start`: its first 512 bytes or more.
 * @throws ShoalError `upload-not-archive`
 */
export function checkArchive(name: string, start: Buffer): void {
  const ending = /\.(tar\.gz|tgz|tar|zip)$/.exec(name.toLowerCase())?.[1];
  if (ending === undefined) return;
  const [head, isZip] = [start.toString('hex', 0, 6), ending === 'zip'];
  const isTar =
    start.toString('latin1', 257, 262) === 'ustar' || compressed.some((one) => head.startsWith(one));
  if (isZip ? head.startsWith('504b') : isTar) return;
  throw new ShoalError(
    'upload-not-archive',
    `The upload's name ends with .${ending}, but it isn't a ${isZip ? 'zip' : 'tar'} archive`,
    {
      hint: `Check the file: ${isZip ? 'unzip -l' : 'tar -tf'} FILE. To upload a program, remove that ending from its name.`,
    },
  );
}
