import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createCgroup, killCgroup } from './cgroup.js';
import { waitFor } from './wait-for.js';

/** Options of a machine. */
export interface MachineOptions {
  /** Unique on this computer, at most 64 characters. */
  machine: string;
  hostname: string;
  /** The root directory: its disk. */
  root: string;
  /** A network namespace that exists. */
  namespace: string;
  /** The cgroup for all its processes. */
  cgroup: string;
  /** Only for a host with containers: see `createCgroup`. */
  controllers: readonly string[] | undefined;
  /** The file that its console is written to. */
  console: string;
  /** Read-only mounts: path on the host → directory here. */
  binds: Readonly<Record<string, string>>;
  /** Writable mounts. */
  shared: Readonly<Record<string, string>>;
}

/** A running host: systemd in a container. */
export interface Machine {
  /** Its systemd's process id, as seen from here. */
  readonly leader: number;
  /** Resolves when it has ended: true if it shut down in order to reboot. */
  readonly wantsReboot: Promise<boolean>;
  /** Kills all its processes, like a power cut. */
  kill(): Promise<void>;
}

// Cgroups first: see createCgroup. $1 is a list, separated by colons.
const enterThenExec =
  'IFS=:; for procs in $1; do echo $$ > "$procs" || exit 125; done; unset IFS; shift; exec "$@"';

// nspawn mounts the v1 controllers read-only. In the host's cgroup namespace, they only show its own subtree.
const remountThenBoot = `for path in $(findmnt -nlt cgroup -o target); do mount -o remount,bind,rw "$path"; done
exec /lib/systemd/systemd`;
/** runc needs these system calls for a container's keyring and devices. */
const bootWithContainers = ['--system-call-filter=@keyring bpf', 'sh', '-c', remountThenBoot];

/**
 * Starts systemd on `root`, and returns as soon as it is process 1 of its container.
 * @throws Error if that doesn't happen within 30 s. The message ends with the console's last lines.
 */
export async function bootMachine(options: MachineOptions): Promise<Machine> {
  const procs = createCgroup(options.cgroup, options.controllers);
  const console = openSync(options.console, 'a');
  const argv = ['-c', enterThenExec, 'sh', procs.join(':'), 'systemd-nspawn', ...nspawnArguments(options)];
  // A host can set the kernel parameters of its own network.
  const env = { ...process.env, SYSTEMD_NSPAWN_API_VFS_WRITABLE: 'network' };
  const child = spawn('sh', argv, { stdio: ['ignore', console, console], detached: true, env });
  closeSync(console);
  const leader = await waitFor(() => findLeader(child), {
    what: `${options.machine} to start`,
    intervalMs: 50,
  }).catch((error: Error) => {
    killCgroup(options.cgroup, options.controllers);
    throw new Error(`${error.message}\n${consoleEnd(options.console)}`);
  });
  return {
    leader,
    // With --keep-unit, nspawn leaves the next boot to its caller.
    wantsReboot: new Promise((resolve) => child.once('exit', (code) => resolve(code === 133))),
    async kill() {
      killCgroup(options.cgroup, options.controllers);
      if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
    },
  };
}

/** The last lines of a console file, for an error message. */
export function consoleEnd(path: string): string {
  return readFileSync(path, 'utf8').split('\n').slice(-30).join('\n');
}

function nspawnArguments(options: MachineOptions): string[] {
  const binds = Object.entries(options.binds).map(([there, here]) => `--bind-ro=${here}:${there}`);
  return [
    '--quiet',
    // This machine may not have a systemd for registration or a scope.
    '--register=no',
    '--keep-unit',
    `--machine=${options.machine}`,
    `--hostname=${options.hostname}`,
    `--network-namespace-path=/run/netns/${options.namespace}`,
    // For keepalived and nftables, in the host's own network namespace.
    '--capability=CAP_NET_ADMIN',
    '--resolv-conf=off',
    '--timezone=off',
    '--link-journal=no',
    '--console=read-only',
    ...binds,
    ...Object.entries(options.shared).map(([there, here]) => `--bind=${here}:${there}`),
    `--directory=${options.root}`,
    ...(options.controllers === undefined ? ['--boot'] : bootWithContainers),
  ];
}

/** The child of nspawn that is process 1 in its own namespace. */
function findLeader(child: ChildProcess): number | undefined {
  const { pid } = child;
  if (pid === undefined || child.exitCode !== null)
    throw new Error(`systemd-nspawn ended: ${child.exitCode}`);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
    .split(' ')
    .filter(Boolean)
    .map(Number);
  return children.find((candidate) => {
    const status = readFileSync(`/proc/${candidate}/status`, 'utf8');
    return /^Name:\tsystemd$/m.test(status) && /^NSpid:\t\d+\t1$/m.test(status);
  });
}
