import { ShoalError } from '@shoal/common';
import { eachHost, mostIdle } from './each-host.js';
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

/** An operator's logins to a list of hosts. All questions are asked at the start. */
export class Logins {
  readonly #options: LoginsOptions;
  readonly #ssh: Ssh;
  // All by the host's name.
  readonly #unused = new Map<string, Remote>();
  readonly #failures = new Map<string, ShoalError>();
  readonly #passwords = new Map<string, string>();
  readonly #prompting = new Set<string>();
  /** The password that was given last. */
  #password: string | undefined;
  /** The one host that may try a password now. */
  #turn: Target | undefined;

  constructor(options: LoginsOptions) {
    this.#options = options;
    this.#password = options.sudoPassword;
    this.#ssh = new Ssh({ ...options, sudoPassword: (target) => this.#passwordFor(target) });
  }

  /** Logs in to all hosts. Rejects only if the operator cancels. */
  async open(targets: readonly Target[]): Promise<void> {
    const failed = (reason: string) =>
      targets.filter(({ name }) => this.#failures.get(name)?.reason === reason);
    await eachHost(targets, (target) => this.#attempt(target));
    await this.#settleKeys(failed('ssh-host-key-unknown'));
    const refused = this.#options.terminal === undefined ? [] : failed('ssh-login-refused');
    for (const { name } of refused) this.#prompting.add(name);
    for (const target of [...failed('ssh-sudo-password'), ...refused]) await this.#attemptAlone(target);
    this.#turn = undefined;
  }

  /** Throws the error of a host that failed in `open`. Otherwise returns a kept connection first, then new ones. */
  readonly connect: Connect = async (target, signal) => {
    const failure = this.#failures.get(target.name);
    if (failure !== undefined) throw failure;
    const opened = this.#unused.get(target.name);
    this.#unused.delete(target.name);
    if (opened !== undefined)
      return {
        target,
        prompted: opened.prompted === true,
        run: opened.run.bind(opened),
        close: () => opened.close(),
      };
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
      const remote = await this.connect(target, this.#options.signal);
      if (remote.prompted || this.#unused.size < mostIdle) this.#unused.set(target.name, remote);
      else await remote.close();
    } catch (error) {
      this.#fail(target, error);
    }
  }

  #fail({ name }: Target, error: unknown): undefined {
    if (this.#options.signal?.aborted) throw new ShoalError('cancelled', 'Cancelled. Nothing was changed');
    if (ShoalError.from(error).reason === 'cancelled') throw error;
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

  /** Logs in while no other host does, so that questions can be asked. */
  async #attemptAlone(target: Target): Promise<void> {
    this.#turn = target;
    await this.#attempt(target);
    if (this.#failures.get(target.name)?.reason !== 'ssh-sudo-password') return;
    if (this.#password === undefined) this.#advise(target, 'Use a terminal or --sudo-password-file.');
    else if (this.#ssh.mayTryPassword && this.#options.sudoPassword === undefined) {
      this.#password = await this.#options.terminal?.askPassword(target, true);
      await this.#attemptAlone(target);
    }
  }

  async #passwordFor(target: Target): Promise<string | undefined> {
    if (target === this.#turn) {
      this.#password ??= await this.#options.terminal?.askPassword(target, false);
      if (this.#password !== undefined) this.#passwords.set(target.name, this.#password);
    }
    return this.#passwords.get(target.name);
  }
}
