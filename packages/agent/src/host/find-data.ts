import { isAbsolute } from 'node:path';
import { failureOf, runCommand } from './command.js';

const timeoutMs = 4000;
/** An application's directory is also its home, where `prepare` leaves the downloads of npm, pip and others. */
const skipCaches: readonly string[] = ['(', '-name', '.cache', '-o', '-name', '.npm', ')', '-prune', '-o'];

/**
 * The first of these directories that has a file or a link, at any depth; undefined: none. Throws if one can't be read.
 * Another process looks, because a network file system can hang.
 */
export async function findData(directories: readonly string[]): Promise<string | undefined> {
  for (const directory of directories) {
    if (!isAbsolute(directory)) throw new Error(`${directory} isn't an absolute path`);
    const find = ['find', '-H', directory, ...skipCaches, '-type', 'f,l', '-print', '-quit'];
    const result = await runCommand(find, { timeoutMs });
    const failure = failureOf('find', result, timeoutMs);
    if (failure !== undefined) throw new Error(`${directory} can't be read (${failure})`);
    if (result.lines.length > 0) return directory;
  }
  return undefined;
}
