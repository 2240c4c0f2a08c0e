import { SerialQueue, ShoalError } from '@shoal/common';
import { sudoPasswordFailure } from './failures.js';
import type { Target } from './target.js';

/** Hosts may share an account that is locked after three wrong passwords. */
const mostRefusals = 2;

/** Lets one host at a time try a password for sudo, until it is refused twice in a row. */
export class SudoGuard {
  /** The names of the hosts that accepted their password. They can always log in again. */
  readonly #accepted = new Set<string>();
  #refusals = 0;
  readonly #queue = new SerialQueue();

  /** Whether more hosts may try a password. */
  get mayTry(): boolean {
    return this.#refusals < mostRefusals;
  }

  /**
   * Calls `send`, which gives the password to this host's sudo.
   * @throws ShoalError `ssh-sudo-password`, and the errors of `send`
   */
  attempt(target: Target, send: () => Promise<unknown>): Promise<void> {
    if (this.#accepted.has(target.name)) return this.#record(target, send);
    return this.#queue.run(async () => {
      if (!this.mayTry)
        throw sudoPasswordFailure(
          target,
          "needs a password. It wasn't tried here, because it was refused twice",
        );
      await this.#record(target, send);
      this.#refusals = 0;
    });
  }

  async #record({ name }: Target, send: () => Promise<unknown>): Promise<void> {
    try {
      await send();
      this.#accepted.add(name);
    } catch (error) {
      if (ShoalError.from(error).reason === 'ssh-sudo-password') {
        this.#accepted.delete(name);
        this.#refusals += 1;
      }
      throw error;
    }
  }
}
