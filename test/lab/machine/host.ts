import { randomBytes } from 'node:crypto';
import { createReadStream, mkdirSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freezeCgroup } from './cgroup.js';
import { type CommandOptions, type CommandResult, run } from './command.js';
import type { Fabric } from './fabric.js';
import { bootMachine, consoleEnd, type Machine } from './machine.js';
import { diskMount, ownName, type RunRecord, runCgroup } from './run-record.js';
import { Volume } from './volume.js';
import { waitFor } from './wait-for.js';

/** Options of a host. */
export interface HostOptions {
  name: string;
  /** Its number in the lab, from 0. */
  index: number;
  /** Read-only mounts: path on the host → directory on this machine. */
  binds: Readonly<Record<string, string>>;
  /** Writable mounts. */
  shared: Readonly<Record<string, string>>;
  /** See `LabOptions`. */
  memoryDisks: boolean;
  /** Where it mounts a volume; undefined: it has none. */
  volumeAt: string | undefined;
}

const memoryDiskBytes = 4 * 2 ** 30;

/** podman's own default is above the hard limits of some machines, which a host can't raise. */
const containersConf = '[containers]\ndefault_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]\n';

/** A Debian host with its own systemd, address and disk. The disk survives a power cut. */
export class Host {
  readonly name: string;
  readonly address: string;
  /** Only behind NAT: the address of its network card. */
  privateAddress: string | undefined;
  /** Only with `LabOptions.volumes`. */
  readonly volume: Volume | undefined;
  readonly #record: RunRecord;
  readonly #fabric: Fabric;
  readonly #options: HostOptions;
  #machine: Machine | undefined;
  #isolated = false;

  constructor(record: RunRecord, fabric: Fabric, options: HostOptions) {
    this.name = options.name;
    this.address = fabric.hostAddress(options.index);
    this.volume = options.volumeAt === undefined ? undefined : new Volume(join(record.workDir, this.name));
    this.#record = record;
    this.#fabric = fabric;
    this.#options = options;
  }

  /** Whether it is running. */
  get running(): boolean {
    return this.#machine !== undefined;
  }

  /** Name of its network namespace. */
  get namespace(): string {
    return ownName(this.#record, this.name);
  }

  /** Creates the disk (a layer above the base) and connects the network. `etcHosts` becomes /etc/hosts. */
  async create(base: string, etcHosts: string): Promise<void> {
    const disk = join(this.#record.workDir, this.name);
    if (this.#options.memoryDisks)
      await run(['mount', '--mkdir', '-t', 'tmpfs', '-o', `size=${memoryDiskBytes}`, 'tmpfs', disk]);
    const [upper, work, root] = [join(disk, 'upper'), join(disk, 'work'), diskMount(this.#record, this.name)];
    for (const directory of [upper, work, root]) mkdirSync(directory, { recursive: true });
    const layers = `lowerdir=${base},upperdir=${upper},workdir=${work}`;
    await run(['mount', '-t', 'overlay', 'overlay', '-o', layers, root]);
    writeFileSync(join(root, 'etc/hosts'), etcHosts);
    writeFileSync(join(root, 'etc/hostname'), `${this.name}\n`);
    writeFileSync(join(root, 'etc/machine-id'), `${randomBytes(16).toString('hex')}\n`);
    if (this.#record.controllers !== undefined) {
      for (const directory of [join(disk, 'containers'), join(root, 'etc/containers')])
        mkdirSync(directory, { recursive: true });
      writeFileSync(join(root, 'etc/containers/containers.conf'), containersConf);
    }
    await this.volume?.create();
    await this.#fabric.attach(ownName(this.#record, this.name), this.#options.index);
  }

  /**
   * Starts the host and waits until systemd has finished starting (`running`, or `degraded`: a unit failed).
   * @throws Error if it is already running, or doesn't start within 60 s
   */
  async boot(): Promise<void> {
    if (this.#machine !== undefined) throw new Error(`${this.name} is running already`);
    await this.#fabric.setPort(this.#options.index, !this.#isolated);
    const machine = ownName(this.#record, this.name);
    await this.#fabric.passFirewall(machine);
    const console = join(this.#record.workDir, this.name, 'console');
    const controllers = this.#record.controllers?.map((run) => join(run, this.name));
    // podman's storage is an overlay, which can't write to the overlay that is the host's disk.
    const storage = controllers && {
      '/var/lib/containers': join(this.#record.workDir, this.name, 'containers'),
    };
    const { volumeAt = '' } = this.#options;
    this.#machine = await bootMachine({
      machine,
      hostname: this.name,
      root: diskMount(this.#record, this.name),
      namespace: machine,
      cgroup: `${runCgroup(this.#record)}/${this.name}`,
      controllers,
      console,
      binds: this.#options.binds,
      shared: { ...storage, ...(this.volume && { [volumeAt]: this.volume.path }), ...this.#options.shared },
    });
    await waitFor(async () => /^(running|degraded)$/.test(await this.state()), {
      what: `${this.name} to finish booting`,
      timeoutMs: 60_000,
      intervalMs: 100,
    }).catch((error: Error) => {
      throw new Error(`${error.message}\n${consoleEnd(console)}`);
    });
  }

  /** systemd's state of the whole host: `starting`, `running`, `degraded`, … */
  async state(): Promise<string> {
    const { stdout, stderr } = await this.exec(['systemctl', 'is-system-running'], { check: false });
    return (stdout || stderr).trim();
  }

  /**
   * Cuts the power: first the network is disconnected without closing connections, then all processes are
   * killed. Data that was written to the disk is kept.
   */
  async powerCut(): Promise<void> {
    const machine = this.#require();
    await this.#fabric.setPort(this.#options.index, false);
    this.#machine = undefined;
    this.volume?.resume();
    await machine.kill();
  }

  /** Waits until the host ends. True: it shut down in order to reboot, and stays off until `boot`. */
  async shutsDownToReboot(): Promise<boolean> {
    const wantsReboot = await this.#require().wantsReboot;
    if (wantsReboot) await this.powerCut();
    return wantsReboot;
  }

  /** Shuts down in order, and starts again. */
  async reboot(): Promise<void> {
    const ended = this.shutsDownToReboot();
    await this.exec('systemctl reboot', { check: false });
    if (!(await ended)) throw new Error(`${this.name} shut down without rebooting`);
    await this.boot();
  }

  /** Copies these directories while the host is off. Returns what restores them, also while it is off. */
  async snapshot(...directories: string[]): Promise<() => Promise<void>> {
    const root = diskMount(this.#record, this.name);
    const archive = join(this.#record.workDir, this.name, `${randomBytes(4).toString('hex')}.tar`);
    const tar = ['tar', '--numeric-owner', '-C', root, '-f', archive];
    await run([...tar, '-c', ...directories.map((path) => `.${path}`)]);
    return async () => {
      await run(['rm', '-r', ...directories.map((path) => join(root, path))]);
      await run([...tar, '-x']);
    };
  }

  /** Takes away the disk's free space, or (false) gives it back. Needs `memoryDisks`. */
  async fillDisk(isFull: boolean): Promise<void> {
    const disk = join(this.#record.workDir, this.name);
    const resize = (): Promise<CommandResult> => {
      const { blocks, bfree, bsize } = statfsSync(disk);
      const size = isFull ? (blocks - bfree) * bsize : memoryDiskBytes;
      return run(['mount', '-o', `remount,size=${size}`, disk]);
    };
    // It fails if a file has grown meanwhile.
    await waitFor(resize, { what: `the new size of ${this.name}'s disk` });
    await this.volume?.fill(isFull);
  }

  /** Disconnects the network, or (false) connects it again. */
  async isolate(isolated: boolean): Promise<void> {
    this.#isolated = isolated;
    if (this.running) await this.#fabric.setPort(this.#options.index, !isolated);
  }

  /** Stops the whole host and its network, as a snapshot does, or (false) lets it continue. Its clocks keep running. */
  async pause(isPaused: boolean): Promise<void> {
    await this.isolate(isPaused);
    freezeCgroup(`${runCgroup(this.#record)}/${this.name}`, isPaused);
  }

  /** Runs a command on the host as root; a string goes to `sh -c`. Options as for a local command. */
  async exec(command: string | readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const argv = typeof command === 'string' ? ['sh', '-c', command] : command;
    return await run([...this.enter(), ...argv], { env: {}, ...options });
  }

  /** Where this machine sees the host's files, while it runs. */
  get root(): string {
    return `/proc/${this.#require().leader}/root`;
  }

  /** The start of a command line that runs a command on the host. */
  enter(): string[] {
    const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
    const env = ['env', '-i', path, 'HOME=/root', 'LANG=C.UTF-8', 'DEBIAN_FRONTEND=noninteractive'];
    // Tests check the single steps of rollouts, which `shoal` prints only when it is verbose.
    return [
      '/usr/bin/nsenter',
      '--all',
      `--target=${this.#require().leader}`,
      '--',
      ...env,
      'SHOAL_VERBOSE=1',
    ];
  }

  /**
   * Writes a file, making its directory; `mode` defaults to 0644. The file is never readable by more than
   * that.
   */
  async write(path: string, content: string | Buffer, mode = 0o644): Promise<void> {
    await this.#store(path, mode, content);
  }

  /** The text of a file. */
  async read(path: string): Promise<string> {
    return (await this.exec(['cat', path])).stdout;
  }

  /** Copies a file of this machine to the host, with its mode. */
  async copyIn(file: string, path: string): Promise<void> {
    await this.#store(path, statSync(file).mode & 0o777, createReadStream(file));
  }

  /** The main process id of a unit, as the host counts; 0 when it has none. */
  async mainPid(unit: string): Promise<number> {
    return Number((await this.exec(['systemctl', 'show', '--property=MainPID', '--value', unit])).stdout);
  }

  /** Sends a signal (`KILL`, `TERM`, …) to a process of the host. */
  async kill(pid: number, signal: string): Promise<void> {
    await this.exec(['kill', `-${signal}`, String(pid)]);
  }

  /** Freezes a process: its sockets stay open, but it doesn't answer. */
  freeze(pid: number): Promise<void> {
    return this.kill(pid, 'STOP');
  }

  /** Resumes a frozen process. */
  thaw(pid: number): Promise<void> {
    return this.kill(pid, 'CONT');
  }

  /** Installs packages, from the host's own repository or by path (`/opt/shoal/shoal_0.1.0_amd64.deb`). */
  async install(...packages: string[]): Promise<CommandResult> {
    return await this.exec(['apt-get', '-q', '-y', 'install', ...packages], { timeoutMs: 600_000 });
  }

  async #store(path: string, mode: number, input: NonNullable<CommandOptions['input']>): Promise<void> {
    const script = 'mkdir -p "$(dirname "$1")" && umask 077 && cat > "$1" && chmod "$2" "$1"';
    await this.exec(['sh', '-c', script, 'sh', path, mode.toString(8)], { input, timeoutMs: 60_000 });
  }

  #require(): Machine {
    if (this.#machine === undefined) throw new Error(`${this.name} is switched off`);
    return this.#machine;
  }
}
