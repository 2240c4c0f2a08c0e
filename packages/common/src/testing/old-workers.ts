import { readFileSync } from 'node:fs';
import { until } from './until.js';

/**
 * Waits until the old worker of each reloaded nginx accepts no more connections. nginx stops it 100 ms after starting
 * the new one, and until then either may answer. Only for an nginx that this process started, with `worker_processes 1`.
 */
export async function untilOldWorkersStop(): Promise<void> {
  await until("nginx's old worker", () => !childrenOf(process.pid).some(hasOldWorker));
}

/** A worker changes its title when it stops accepting. */
function hasOldWorker(pid: number): boolean {
  const [, config] = /^nginx: master process .* -c (\S+)/.exec(titleOf(pid)) ?? [];
  if (config === undefined || !/^worker_processes 1;/m.test(read(config))) return false;
  return childrenOf(pid).filter((child) => titleOf(child) === 'nginx: worker process').length > 1;
}

function childrenOf(pid: number): number[] {
  return read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean).map(Number);
}

function titleOf(pid: number): string {
  return read(`/proc/${pid}/cmdline`).replaceAll('\0', ' ').trim();
}

/** Empty if the process or file is gone. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
