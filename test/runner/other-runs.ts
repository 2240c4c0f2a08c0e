// What lets several runs share a checkout and a machine.
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.js';

const { lock } = (await import(join(root, 'scripts/shared/lock.mjs'))) as {
  lock(name: string, options?: { signal: AbortSignal }): Promise<() => void>;
};

/** The folder for this run's logs, relative to the repository. Its name has the time and the process. */
export const logFolder: string = `.tap/logs/${new Date().toISOString().replaceAll(/[-:]|\..*/g, '')}-${process.pid}`;
const keptRuns = 10;

/** Makes this run known. Unless another one is in progress, it removes all fixtures, and the logs of older runs. */
export async function beginRun(checkout: string = root): Promise<void> {
  const release = await lock(`clean ${checkout}`);
  const logs = join(checkout, '.tap/logs');
  const names = existsSync(logs) ? readdirSync(logs) : [];
  const runs = names.filter((name) => /^\d+T\d+-\d+$/.test(name)).sort();
  if (!runs.some((name) => existsSync(`/proc/${name.split('-')[1]}`))) {
    const old = names.filter((name) => !runs.slice(-keptRuns).includes(name));
    for (const name of ['../fixtures', ...old]) rmSync(join(logs, name), { recursive: true, force: true });
  }
  mkdirSync(join(checkout, logFolder), { recursive: true });
  release();
}

/**
 * Calls `action` as soon as no other run on this machine runs one of these test files, unless `signal` aborts first.
 * Different files never share fixtures or ports, but a file would share them with itself.
 */
export async function withFilesLocked(
  paths: readonly string[],
  signal: AbortSignal,
  action: () => Promise<void>,
): Promise<void> {
  const releases: (() => void)[] = [];
  try {
    // In the same order everywhere, so that two runs can't wait for each other.
    for (const path of paths.toSorted()) releases.push(await lock(`test ${path}`, { signal }));
    if (!signal.aborted) await action();
  } finally {
    for (const release of releases) release();
  }
}
