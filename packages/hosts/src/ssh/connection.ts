import { randomUUID } from 'node:crypto';
import type { Writable } from 'node:stream';
import { ShoalError } from '@shoal/common';
import { connectionLost, loginFailure, sudoFailure, sudoPasswordFailure } from './failures.js';
import { type Limit, SshProcess, within } from './process.js';
import type { Remote, RunOptions, RunResult } from './remote.js';
import { ScriptOutput } from './script-output.js';
import { type Elevation, loginCommand, rootLine, scriptLine } from './shell.js';
import type { SudoGuard } from './sudo-guard.js';
import type { Target } from './target.js';

/** One login to a host. Each script is a session that shares it. */
export class Connection implements Remote {
  readonly target: Target;
  readonly prompted: boolean;
  readonly #args: readonly string[];
  readonly #master: SshProcess;
  #elevation: Elevation = 'none';
  #open = true;

  /** `args`: ssh's arguments, from the control socket to the host. `prompts`: ssh may ask on the terminal. */
  constructor(target: Target, args: readonly string[], prompts: boolean) {
    this.target = target;
    this.prompted = prompts;
    this.#args = [...args, loginCommand];
    const master = ['-oControlMaster=yes', `-oBatchMode=${prompts ? 'no' : 'yes'}`];
    this.#master = new SshProcess([...master, ...this.#args], prompts);
    this.#master.child.once('exit', () => {
      this.#open = false;
    });
  }

  /** Runs all further scripts through sudo. Throws if that doesn't work. */
  async useSudo(
    limit: Limit,
    guard: SudoGuard,
    sudoPassword: () => Promise<string | undefined>,
  ): Promise<void> {
    this.#elevation = 'sudo';
    try {
      await this.run(':', limit);
    } catch (error) {
      const password =
        ShoalError.from(error).reason === 'ssh-sudo-password' ? await sudoPassword() : undefined;
      if (password === undefined) throw error;
      // A second line would be read as a command.
      if (/[\r\n]/.test(password)) throw sudoPasswordFailure(this.target, 'needs a password of one line');
      this.#elevation = { password };
      await guard.attempt(this.target, () => this.run(':', limit));
    }
  }

  async run(script: string, options: RunOptions = {}): Promise<RunResult> {
    const { signal, timeoutMs = 30 * 60_000 } = options;
    signal?.throwIfAborted();
    if (!this.#open) throw connectionLost(this.target);
    const session = new SshProcess(['-oControlMaster=no', ...this.#args]);
    const result = this.#runIn(session, script, options);
    return await within(result, { name: this.target.name, timeoutMs, signal }).finally(() => session.stop());
  }

  async close(): Promise<void> {
    await this.#master.stop();
  }

  /** Waits for the login, and returns the user's id. */
  logIn(): Promise<number> {
    const { child, ended, output } = this.#master;
    // The session waits for the end of its input, so the connection ends even if this process is killed.
    child.stdin.write('echo "shoal-user:$(id -u):"; read -r line\n');
    return new Promise((resolve, reject) => {
      child.stdout.on('data', () => {
        const [, id] = /shoal-user:(\d+):/.exec(output.stdout) ?? [];
        if (id !== undefined) resolve(Number(id));
      });
      ended.then((ending) => reject(loginFailure(this.target, ending)), reject);
    });
  }

  #runIn({ child, ended, output }: SshProcess, script: string, options: RunOptions): Promise<RunResult> {
    const mark = randomUUID();
    const prompt = `${mark}:password`;
    const elevation = this.#elevation;
    const stdout = new ScriptOutput(mark, (line) => options.onLine?.(line, 'stdout'));
    const stderr = new ScriptOutput(mark, (line) => options.onLine?.(line, 'stderr'));
    let sent: 'nothing' | 'password' | 'script' = 'nothing';
    return new Promise((resolve, reject) => {
      const answer = (): void => {
        if (stdout.started) {
          sent = 'script';
          child.stdin.write(scriptLine(mark, script, options.args ?? []));
          send(options.input ?? '', child.stdin).catch(reject);
        } else if (typeof elevation === 'object') {
          const prompts = output.stderr.split(prompt).length - 1;
          if (prompts > 1 || /incorrect password attempt/.test(output.stderr))
            throw sudoPasswordFailure(this.target, 'refused the password');
          if (prompts === 0 || sent === 'password') return;
          sent = 'password';
          child.stdin.write(`${elevation.password}\n`);
        }
      };
      const receive = (stream: ScriptOutput) => (text: string) => {
        try {
          stream.add(text);
          if (sent !== 'script') answer();
          if (stdout.code !== undefined && stderr.code !== undefined)
            resolve({ code: stdout.code, stdout: stdout.text, stderr: stderr.text });
        } catch (error) {
          reject(error);
        }
      };
      child.stdout.on('data', receive(stdout));
      child.stderr.on('data', receive(stderr));
      child.stdin.write(rootLine(mark, elevation));
      ended.then((ending) => {
        // Codes above 128 are signals, as in a shutdown, and ssh's own 255.
        if (stdout.started || ending.code > 128 || elevation === 'none') reject(connectionLost(this.target));
        else reject(sudoFailure(this.target, { ...ending, stderr: ending.stderr.replaceAll(prompt, '') }));
      }, reject);
    });
  }
}

/** Rejects only with the input's own errors: a script may end without reading all of it. */
async function send(input: NonNullable<RunOptions['input']>, stdin: Writable): Promise<void> {
  for await (const part of typeof input === 'string' || input instanceof Uint8Array ? [input] : input) {
    const failure = await new Promise((resolve) => stdin.write(part, resolve));
    if (failure) return;
  }
  stdin.end();
}
