import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const mount = '/sys/fs/cgroup';
const hostTasks = 4_096;
const hostMemoryBytes = 2 * 1024 ** 3;
/** In the root cgroup, each session of the other labs has the weight 1,024. */
const runWeight = 8_192;

/**
 * Where a run's cgroup lies in each v1 hierarchy with controllers: below this process's own, whose limits then also
 * apply to the hosts. Empty on a machine with only v2.
 */
export function controllerCgroups(run: string): string[] {
  return [...readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:([a-z_,]+):(.*)$/gm)]
    .filter(([, controllers = '']) => existsSync(join(mount, controllers)))
    .map(([, controllers = '', own = '']) => join(mount, controllers, own, run));
}

/**
 * Lets a host's systemd use the controllers in the host's cgroups, and limits the host's processes and memory.
 * @param directories the host's cgroup in each hierarchy, directly below that of its run
 */
export function delegateControllers(directories: readonly string[]): void {
  for (const host of directories) {
    const run = dirname(host);
    if (existsSync(join(mount, 'cgroup.controllers'))) {
      for (const parent of [mount, run]) set(parent, 'cgroup.subtree_control', '+cpu +memory +pids');
    } else {
      for (const directory of [run, host]) inheritCpuset(directory);
    }
    set(run, 'cpu.shares', runWeight);
    set(host, 'pids.max', hostTasks);
    set(host, 'memory.max', hostMemoryBytes);
    set(host, 'memory.limit_in_bytes', hostMemoryBytes);
  }
}

/** A new cpuset of v1 has no processors, and no process can join it. */
function inheritCpuset(directory: string): void {
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    const parent = join(dirname(directory), file);
    if (existsSync(parent)) set(directory, file, readFileSync(parent, 'utf8'));
  }
}

/** Does nothing in a hierarchy without this file. */
function set(directory: string, file: string, value: string | number): void {
  if (existsSync(join(directory, file))) writeFileSync(join(directory, file), String(value));
}
