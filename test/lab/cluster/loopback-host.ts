import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { ended, run } from '../../demo.js';

const packaged = join(import.meta.dirname, '../../../../deploy/config/controller.yaml');

/** A controller's host without systemd: a directory, a loopback address and a process. */
export class LoopbackHost {
  readonly name: string;
  readonly address: string;
  readonly directory: string;
  readonly configFile: string;
  readonly dataDir: string;
  readonly #t: Test;
  #process: ReturnType<typeof run> | undefined;

  constructor(t: Test, parent: string, name: string, address: string) {
    this.#t = t;
    this.name = name;
    this.address = address;
    this.directory = join(parent, name);
    this.configFile = join(this.directory, 'controller.yaml');
    this.dataDir = join(this.directory, 'controller');
  }

  /** What the newest process has logged. */
  get log(): string {
    return this.#process?.output() ?? '';
  }

  /** Writes the package's configuration, with this host's addresses and `more`. */
  async install(more = ''): Promise<void> {
    const ports = Object.entries({ gossip: 9896, http: 9897, grpc: 9898 });
    const listen = ports.map(([key, port]) => `${key}:\n  listen: ${this.address}:${port}\n`).join('');
    await mkdir(this.directory);
    await writeFile(
      this.configFile,
      `${await readFile(packaged, 'utf8')}name: ${this.name}\ndataDir: ${this.dataDir}\n${listen}${more}`,
    );
  }

  async start(): Promise<void> {
    this.#process = run(this.#t, this.directory, 'controller', 'run', '--config', this.configFile);
    await until(`${this.name} to start`, () => {
      if (this.#process?.child.exitCode !== null) throw new Error(this.log);
      return (
        this.log.includes('"controller started"') && existsSync(join(this.dataDir, 'admin-credentials.json'))
      );
    });
  }

  async stop(): Promise<void> {
    if (this.#process?.child.kill('SIGTERM')) await ended(this.#process.child);
  }

  /** Runs lines of `shoal` and `systemctl` commands, and returns their standard output. Throws if one fails. */
  async run(script: string, input = ''): Promise<string> {
    let output = '';
    for (const line of script.trim().split('\n')) {
      if (line === 'systemctl stop shoal-controller') await this.stop();
      else if (line === 'systemctl start shoal-controller') await this.start();
      else if (line !== 'set -e') output += await this.#shoal(line, input);
    }
    return output;
  }

  #shoal(line: string, input: string): Promise<string> {
    const local = /^shoal controller (migrate|add) /.test(line) ? ['--config', this.configFile] : [];
    const env = {
      PATH: process.env['PATH'],
      HOME: this.directory,
      SHOAL_VERBOSE: '1',
      SHOAL_CREDENTIALS: join(this.dataDir, 'admin-credentials.json'),
    };
    return new Promise((resolve, reject) => {
      execFile(
        process.execPath,
        [programFile(), ...line.split(' ').slice(1), ...local],
        { env },
        (error, stdout, stderr) =>
          error === null
            ? resolve(stdout)
            : reject(new Error(`${line}\n${stdout}${stderr}\n${this.log.slice(-3000)}`)),
      ).stdin?.end(input);
    });
  }
}
