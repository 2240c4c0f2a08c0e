import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { promisify } from 'node:util';
import { searches } from './searches.js';

const run = promisify(execFile);

/** Seconds, and the number of matching lines. */
export interface Found {
  readonly seconds: number;
  readonly lines: number;
}

/** What Shoal and its peer both do with a text. */
export interface Measured {
  readonly bytes: number;
  /** In the order of `searches`. */
  readonly found: readonly Found[];
}

/** Runs something, and measures its seconds. */
export async function timed<T>(work: () => Promise<T>): Promise<[seconds: number, result: T]> {
  const startedAt = performance.now();
  const result = await work();
  return [(performance.now() - startedAt) / 1000, result];
}

/** zstd compresses each file, and ripgrep searches them. Both use all cores. */
export async function measurePeer(files: readonly string[]): Promise<Measured> {
  await run('zstd', ['-q', '-T0', ...files]);
  const compressed = files.map((file) => `${file}.zst`);
  const found: Found[] = [];
  for (const { ripgrep } of searches) {
    const [seconds, { stdout }] = await timed(() =>
      run('rg', ['--search-zip', '--count', '--no-filename', ...ripgrep, ...compressed]).catch((error) => {
        // No line matches.
        if (error.code !== 1) throw error;
        return { stdout: '' };
      }),
    );
    found.push({ seconds, lines: stdout.split('\n').reduce((sum, count) => sum + Number(count), 0) });
  }
  const sizes = await Promise.all(compressed.map((file) => stat(file)));
  return { bytes: sizes.reduce((sum, { size }) => sum + size, 0), found };
}

/** How many times smaller gzip makes the first 20 MB of a file. */
export async function gzipFactor(file: string): Promise<number> {
  const bytes = Math.min(20e6, (await stat(file)).size);
  return bytes / Number((await run('sh', ['-c', `head -c ${bytes} "$0" | gzip | wc -c`, file])).stdout);
}

/** The number in a program's `--version`. */
export async function versionOf(program: string): Promise<string> {
  return /\d+\.\d+\.\d+/.exec((await run(program, ['--version'])).stdout)?.[0] ?? '';
}
