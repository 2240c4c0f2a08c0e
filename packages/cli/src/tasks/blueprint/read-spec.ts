import { readStandardInput, readTextFile, ShoalError, withPlainLineEnds } from '@shoal/common';

const largestSpec = 4 * 1024 * 1024;
/** Size of the largest spec if it is encoded as UTF-16. */
const largestInput = 2 * largestSpec;

/** Reads a spec from a file, or from standard input for `-`. */
export async function readSpec(file: string): Promise<{ spec: string; file: string }> {
  try {
    const text = file === '-' ? await readStandardInput(largestInput) : await readTextFile(file);
    // Ignore differences in line endings between operating systems.
    const spec = withPlainLineEnds(text);
    if (Buffer.byteLength(spec) > largestSpec)
      throw new ShoalError('file-too-large', `${file} is larger than 4 MiB`);
    return { spec, file: file === '-' ? 'standard input' : file };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      throw new ShoalError('file-not-found', `${file} doesn't exist`, {
        hint: 'Name the file with the spec, e.g. shoal apply cluster.yaml',
      });
    }
    if ((error as NodeJS.ErrnoException).code === 'EISDIR') {
      throw new ShoalError('spec-unreadable', `${file} is a directory; expected a file with the spec`);
    }
    throw ShoalError.from(error, 'spec-unreadable');
  }
}
