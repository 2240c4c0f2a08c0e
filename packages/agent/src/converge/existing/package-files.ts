import { createHash } from 'node:crypto';
import { readFile, realpath } from 'node:fs/promises';
import type { RunCommand } from '../../host/command.js';
import { isRedHat } from '../../host/host-facts.js';

const askTimeoutMs = 10_000;

/** Whether a file is a package's unchanged configuration file. False without dpkg or rpm. */
export async function isAsPackaged(path: string, run: RunCommand): Promise<boolean> {
  const real = await realpath(path).catch(() => path);
  if (isRedHat()) return isAsInRpm(real, run);
  const owner = await run(['dpkg-query', '--search', real], { timeoutMs: askTimeoutMs });
  const name = /^([^\s,:]+)[^ ]*: /.exec(owner.code === 0 ? (owner.lines[0] ?? '') : '')?.[1];
  if (name === undefined) return false;
  const format = `--showformat=\${Conffiles}\\n`;
  const { lines } = await run(['dpkg-query', '--show', format, name], { timeoutMs: askTimeoutMs });
  const digest = packagedDigest(lines, real);
  if (digest === undefined) return false;
  const text = await readFile(real).catch(() => undefined);
  return text !== undefined && createHash('md5').update(text).digest('hex') === digest;
}

async function isAsInRpm(path: string, run: RunCommand): Promise<boolean> {
  const lines: string[] = [];
  const query = ['rpm', '--query', '--queryformat=[%{FILENAMES} %{FILEDIGESTS}\\n]', '--file', path];
  await run(query, { timeoutMs: askTimeoutMs, onLine: (line) => lines.push(line) });
  const text = await readFile(path).catch(() => undefined);
  return (
    text !== undefined && createHash('sha256').update(text).digest('hex') === packagedDigest(lines, path)
  );
}

/**
 * The digest of a configuration file, from lines such as ` /etc/nginx/nginx.conf
 * 8ecb1d4fa93c6d3b8e4b7f4b6b1ab7c6`.
 */
export function packagedDigest(lines: readonly string[], path: string): string | undefined {
  for (const line of lines) {
    const [file, digest] = line.trim().split(' ');
    if (file === path) return digest;
  }
  return undefined;
}
