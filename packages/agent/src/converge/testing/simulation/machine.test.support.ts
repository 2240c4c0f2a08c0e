import { MemoryDisk } from './memory-disk.test.support.js';

export const dataDir = '/data';

interface Unit {
  state: 'active' | 'inactive' | 'failed';
  /** Milliseconds since the boot. It is also the id of the process. */
  readonly since: number;
  /** The files that the process has read. */
  version: string | undefined;
  conf: string | undefined;
  /** Undefined until the first check after a start or reload. */
  isHealthy: boolean | undefined;
}

/** A command that only reads, with its exit code and output; or one that changes the machine. */
export type Command =
  | { readonly code: number; readonly lines?: string[] }
  | { readonly action: string; readonly apply?: () => unknown; readonly fail?: () => unknown };

const taskMs = 600;

/** What outlives an agent: the disk, systemd, packages, and the application's data. */
export class Machine {
  disk: MemoryDisk = new MemoryDisk();
  readonly units: Map<string, Unit> = new Map();
  readonly packages: Map<string, string> = new Map();
  /** As `service version`. */
  readonly builds: Set<string> = new Set();
  /** Each start of a migration. */
  readonly migrations: { id: string; schema: string; endsAt: number; result: string; hasEnded: boolean }[] =
    [];

  constructor() {
    for (const path of ['/srv', '/etc/systemd/system', '/etc/ssl', dataDir])
      this.disk.mkdir(path, { recursive: true });
  }

  copy(): Machine {
    return Object.assign(new Machine(), structuredClone({ ...this }), { disk: this.disk.copy() });
  }

  /** What the application's data has been migrated to. */
  get schema(): string | undefined {
    return this.migrations.findLast(({ hasEnded, result }) => hasEnded && result === 'success')?.schema;
  }

  filesOf(service: string): Pick<Unit, 'version' | 'conf'> {
    return {
      version: this.disk.text(`/srv/${service}.version`),
      conf: this.disk.text(`/srv/${service}.conf`),
    };
  }

  /** Ends the migrations whose time is over, as their recorder would. */
  endTasks(): void {
    for (const run of this.migrations) {
      if (run.hasEnded || run.endsAt > performance.now()) continue;
      run.hasEnded = true;
      const record = `Result=${run.result}\nExecMainStatus=1\nended=${Date.now()}\n`;
      this.disk.appendFile(`${dataDir}/task-runs/app_migrate.${run.id}.run`, record);
    }
  }

  interpret(words: readonly string[]): Command {
    const [program, ...args] = words;
    const [action, last] = [words.join(' '), words.at(-1) ?? ''];
    switch (program) {
      case 'systemctl':
        return this.#systemctl(args[0] ?? '', last.replace('.service', ''));
      case 'apt-get':
        return this.#apt(args, last);
      case 'apt-cache':
        return {
          code: 0,
          lines: args.flatMap((name) => [
            `${name}:`,
            '  Candidate: 2',
            '     2 500',
            '     1 500',
            '     bad 500',
          ]),
        };
      case 'dpkg-query':
        return { code: this.packages.has(last) ? 0 : 1, lines: [`installed ${this.packages.get(last)}`] };
      case 'is-built':
        return { code: this.builds.has(args.join(' ')) ? 0 : 1 };
      case 'build':
        return { action, apply: () => this.builds.add(args.join(' ')) };
      case 'unbuild':
        return { action, apply: () => this.builds.delete(args.join(' ')) };
      case 'hand-over':
        return { action };
      default:
        return { code: 1 };
    }
  }

  #apt(args: readonly string[], last: string): Command {
    const [name = '', version = ''] = last.split('=');
    if (args.includes('--simulate')) return { code: 0 };
    if (args.includes('remove')) return { action: `apt ${name}`, apply: () => this.packages.delete(name) };
    return { action: `apt ${name} ${version}`, apply: () => this.packages.set(name, version) };
  }

  #systemctl(verb: string, name: string): Command {
    const unit = this.units.get(name);
    const [, run] = name.split('@');
    if (verb === 'show') return { code: 0, lines: this.#show(unit, run) };
    if (verb === 'start' && run) {
      const migrate = (result: string) => () => this.#migrate(run, result);
      return { action: 'migrate app', apply: migrate('success'), fail: migrate('exit-code') };
    }
    const files = () => ({ ...this.filesOf(name.replace('-copy', '')), isHealthy: undefined });
    const become = (state: Unit['state']) => () =>
      this.units.set(name, { state, since: performance.now(), ...files() });
    if (verb === 'stop') return { action: `stop ${name}`, apply: become('inactive') };
    if (!verb.endsWith('start') || (verb === 'start' && unit?.state === 'active')) return { code: 0 };
    if (verb === 'reload-or-restart' && unit?.state === 'active')
      return { action: `reload ${name}`, apply: () => Object.assign(unit, files()) };
    const action = `${unit?.state === 'active' ? 'restart' : 'start'} ${name}`;
    return { action, apply: become('active'), fail: become('failed') };
  }

  #show(unit: Unit | undefined, run: string | undefined): string[] {
    if (this.migrations.some(({ id, hasEnded }) => id === run && !hasEnded))
      return ['ActiveState=activating'];
    const { state = 'inactive', since = 0 } = unit ?? {};
    const pid = state === 'active' ? since : 0;
    return [`ActiveState=${state}`, `MainPID=${pid}`, `ActiveEnterTimestampMonotonic=${since * 1000}`];
  }

  #migrate(id: string, result: string): void {
    const unit = this.disk.text('/etc/systemd/system/shoal-task-app_migrate.service') ?? '';
    const [, schema = ''] = /schema-(\w+)/.exec(unit) ?? [];
    this.migrations.push({ id, schema, result, endsAt: performance.now() + taskMs, hasEnded: false });
  }
}
