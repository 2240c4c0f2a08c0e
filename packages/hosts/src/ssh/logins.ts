import { ShoalError } from '@shoal/common';
import { eachHost } from './each-host.js';
import type { HostKey } from './host-key.js';
import type { Connect, Remote } from './remote.js';
import type { SshSettings } from './settings.js';
import { Ssh } from './ssh.js';
import type { Target } from './target.js';

/** The questions for an operator. Both reject to cancel. */
export interface Terminal {
  confirmKeys(keys: readonly (readonly [Target, HostKey])[]): Promise<void>;
  /** `again`: this host refused the last password. */
  askPassword(target: Target, again: boolean): Promise<string>;
}

/** The answers that were given in advance, and where to ask for others. */
export interface LoginsOptions extends SshSettings {
  readonly fingerprints: readonly string[];
  readonly sudoPassword?: string | undefined;
  readonly terminal?: Terminal | undefined;
  readonly signal?: AbortSignal;
}

/** Hosts may share an account that is locked after three wrong passwords. */
const mostRefusals = 2;

/** An operator's logins to a list of hosts. All questions are asked at the start. */
export class Logins {
  readonly #options: LoginsOptions;
  readonly #ssh: Ssh;
  // All by the host's name.
  readonly #unused = new Map<string, Remote>();
  readonly #failures = new Map<string, ShoalError>();
  readonly #passwords = new Map<string, string>();
  readonly #prompting = new Set<string>();

  constructor(options: LoginsOptions) {
    this.#options = options;
    this.#ssh = new Ssh({ ...options, sudoPassword: async ({ name }) => this.#passwords.get(name) });
  }

  /** Logs in to all hosts. Rejects only if the operator cancels. */
  async open(targets: readonly Target[]): Promise<void> {
    const failed = (reason: string) =>
      targets.filter(({ name }) => this.#failures.get(name)?.reason === reason);
    await eachHost(targets, (target) => this.#attempt(target));
    await this.#settleKeys(failed('ssh-host-key-unknown'));
    for (const target of this.#options.terminal === undefined ? [] : failed('ssh-login-refused')) {
      this.#prompting.add(target.name);
      await this.#attempt(target);
    }
    await this.#settleSudo(failed('ssh-sudo-password'));
  }

  /** Throws the error of a host that failed in `open`. Otherwise returns that connection first, then new ones. */
  readonly connect: Connect = async (target, signal) => {
    const failure = this.#failures.get(target.name);
    if (failure !== undefined) throw failure;
    const opened = this.#unused.get(target.name);
    this.#unused.delete(target.name);
    if (opened !== undefined) return { target, run: opened.run.bind(opened), close: () => opened.close() };
    return await (this.#prompting.has(target.name) ? this.#ssh.connectWithPrompts : this.#ssh.connect)(
      target,
      signal,
    );
  };

  close(): Promise<void> {
    return this.#ssh.close();
  }

  async #attempt(target: Target): Promise<void> {
    this.#failures.delete(target.name);
    try {
      this.#unused.set(target.name, await this.connect(target, this.#options.signal));
    } catch (error) {
      this.#fail(target, error);
    }
  }

  #fail({ name }: Target, error: unknown): undefined {
    if (this.#options.signal?.aborted) throw new ShoalError('cancelled', 'Cancelled. Nothing was changed');
    this.#failures.set(name, ShoalError.from(error));
  }

  #advise({ name }: Target, advice: string): void {
    const failure = this.#failures.get(name)?.toJSON();
    if (failure !== undefined)
      this.#failures.set(name, ShoalError.fromJson({ ...failure, hint: `${advice} ${failure.hint}` }));
  }

  async #settleKeys(targets: readonly Target[]): Promise<void> {
    const { fingerprints, terminal, signal } = this.#options;
    const found = await eachHost(targets, async (target) => {
      const key = await this.#ssh.unknownKey(target, signal).catch((error) => this.#fail(target, error));
      return key === undefined ? [] : [[target, key] as const];
    });
    const keys = found.flat();
    // With fingerprints given, any other key is a mismatch, and isn't offered for a quick yes.
    const asks = terminal !== undefined && fingerprints.length === 0 && keys.length > 0;
    if (asks) await terminal.confirmKeys(keys);
    await eachHost(keys, async ([target, key]) => {
      if (asks || fingerprints.includes(key.fingerprint)) {
        await this.#ssh.trust(target, key);
        await this.#attempt(target);
      } else
        this.#advise(
          target,
          fingerprints.length > 0
            ? 'It matches no --fingerprint.'
            : 'Confirm it on a terminal, or with --fingerprint.',
        );
    });
  }

  /** One host after another, each with the password that was given last. */
  async #settleSudo(targets: readonly Target[]): Promise<void> {
    let password = this.#options.sudoPassword;
    const terminal = password === undefined ? this.#options.terminal : undefined;
    let refusals = 0;
    for (const target of targets) {
      password ??= await terminal?.askPassword(target, false);
      if (password === undefined) this.#advise(target, 'Use a terminal or --sudo-password-file.');
      else if (refusals >= mostRefusals)
        this.#advise(target, "The password wasn't tried here, because it was refused twice.");
      else {
        refusals = (await this.#refuses(target, password)) ? refusals + 1 : 0;
        if (refusals === 0 || terminal === undefined) continue;
        password = await terminal.askPassword(target, true);
        refusals = (await this.#refuses(target, password)) ? refusals + 1 : 0;
      }
    }
  }

  async #refuses(target: Target, password: string): Promise<boolean> {
    this.#passwords.set(target.name, password);
    await this.#attempt(target);
    return this.#failures.get(target.name)?.reason === 'ssh-sudo-password';
  }
}
