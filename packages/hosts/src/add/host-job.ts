import { setTimeout as pause } from 'node:timers/promises';
import { type AddHostStep, type AddHostStepState, formatDuration, ShoalError } from '@shoal/common';
import type { Remote, RunOptions, RunResult, Target } from '../ssh/index.js';
import type { HostProxy, InstallOptions } from './options.js';

/** Asks `HostJob.until` for another try, and reports why unless the text is empty. */
export class Retry {
  readonly text: string;

  constructor(text = '') {
    this.text = text;
  }
}

/** Whether the controller may answer the next try. */
function isTemporary(thrown: unknown): boolean {
  return ShoalError.is(thrown) && (thrown.code === 'unavailable' || thrown.code === 'deadline_exceeded');
}

/** The addition of one host: its connection, its present step, and its reports. */
export class HostJob {
  readonly target: Target;
  readonly signal: AbortSignal;
  readonly hasJoined: boolean;
  readonly proxy: HostProxy | undefined;
  step: AddHostStep = 'check';
  readonly #options: InstallOptions;
  #remote: Remote | undefined;

  constructor(target: Target, options: InstallOptions) {
    this.target = target;
    this.signal = options.signal ?? new AbortController().signal;
    this.hasJoined = options.joined?.includes(target.name) ?? false;
    this.proxy = options.proxy;
    this.#options = options;
  }

  report(step: AddHostStep, state: AddHostStepState, text = ''): void {
    this.step = step;
    this.#options.onEvent({ type: 'step', host: this.target.name, step, state, text });
  }

  output(line: string): void {
    if (line.trim() !== '')
      this.#options.onEvent({ type: 'output', host: this.target.name, step: this.step, line });
  }

  /** Runs a script, and resolves for every exit code. */
  async attempt(script: string, options: RunOptions = {}): Promise<RunResult> {
    this.signal.throwIfAborted();
    this.#remote ??= await this.#options.connect(this.target, this.signal);
    return await this.#remote.run(script, { ...options, signal: this.signal });
  }

  /** Runs a script that must succeed, and returns its standard output. */
  async run(script: string, options: RunOptions = {}): Promise<string> {
    const result = await this.attempt(script, options);
    if (result.code !== 0) await this.fail(result.stderr || `exit code ${result.code}`);
    return result.stdout;
  }

  /** Throws the error for a command that failed with this output. */
  async fail(output: string): Promise<never> {
    // A shutdown makes commands fail before it ends the connection.
    await this.#requireRunning();
    const lines = output
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean);
    const full = lines.find((line) =>
      /No space left|quota exceeded|enough free space|needs .* space on/.test(line),
    );
    if (full !== undefined) {
      throw new ShoalError('host-disk-full', `The disk is full: ${full}`, {
        hint: 'Free 300 MiB for /usr and /var, then add the host again.',
      });
    }
    const first = lines.findIndex((line) => /^(E:|Error|dpkg.*error)/.test(line));
    const cause = first < 0 ? lines.slice(-3) : lines.slice(first, first + 3);
    throw new ShoalError('host-setup-failed', cause.join(' '), {
      hint: 'Fix this on the host, then add it again.',
    });
  }

  /**
   * Repeats `look` while it returns `Retry`.
   * @param wake resolves when another try is worthwhile before the interval has passed
   * @throws ShoalError `host-wait-timeout`, with this hint
   */
  async until<T>(
    what: string,
    hint: string,
    look: () => Promise<T | Retry>,
    wake?: () => Promise<void>,
  ): Promise<T> {
    const { timeoutMs = 600_000, intervalMs = 1000 } = this.#options;
    const deadline = performance.now() + timeoutMs;
    let reason = '';
    for (;;) {
      const woken = wake === undefined ? [] : [wake()];
      const found = await look();
      if (!(found instanceof Retry)) return found;
      this.signal.throwIfAborted();
      if (found.text !== reason)
        this.report(this.step, found.text === '' ? 'running' : 'waiting', found.text);
      reason = found.text;
      if (performance.now() >= deadline) {
        const message = `Waited ${formatDuration(timeoutMs)} for ${what}${reason && `: ${reason}`}`;
        throw new ShoalError('host-wait-timeout', message, { hint });
      }
      const over = new AbortController();
      const signal = AbortSignal.any([this.signal, over.signal]);
      await Promise.race([pause(intervalMs, undefined, { signal }), ...woken]);
      over.abort();
    }
  }

  /** Calls the controller, and waits for it if it restarts or another one takes over. */
  ask<T>(call: () => Promise<T>): Promise<T> {
    return this.until('the controller', 'Check it with "shoal doctor", then add the host again.', () =>
      call().catch((thrown: unknown) => {
        if (isTemporary(thrown)) return new Retry("the controller doesn't answer");
        throw thrown;
      }),
    );
  }

  /** Waits until the host accepts a new connection. */
  async reconnect(): Promise<void> {
    this.report(this.step, 'waiting', 'the connection was lost; waiting for the host');
    await this.until('the host', 'Add it again when it is back.', async () => {
      await this.close();
      return await this.#requireRunning().catch((thrown: unknown) => {
        if (!ShoalError.is(thrown) || thrown.reason === 'ssh-host-key-changed') throw thrown;
        // This includes refused logins: a host that boots admits only root.
        return new Retry(thrown.message);
      });
    });
  }

  async close(): Promise<void> {
    await this.#remote?.close();
    this.#remote = undefined;
  }

  async #requireRunning(): Promise<void> {
    const { stdout } = await this.attempt('systemctl is-system-running');
    if (stdout.trim() === 'stopping')
      throw new ShoalError('ssh-connection-lost', 'The host is shutting down');
  }
}
