import { type Notice, noticeText, ShoalError } from '@shoal/common';

/** Groups of operations that never change a node. */
const harmless = [
  'account.',
  'alert.',
  'api-token.',
  'audit.',
  'backup.',
  'console.',
  'controller.',
  'setting.',
  'user.',
];

/** A reason why this controller must not change any node. */
export interface PauseReason {
  /** What is wrong and what to do. Its code identifies the hold. */
  readonly notice: Notice;
  /** Operations that stay possible, such as those that end the hold. */
  readonly allows: readonly string[];
  /** Set if the data isn't in doubt and work only has to wait. Operations fail with it. */
  readonly pause?: ShoalError;
}

/**
 * While there is a hold, nodes get no manifests, drains or gossip keys, rollouts and key rotations wait, and
 * operations that change something are refused. Reports, logs and stats still arrive. Holds aren't stored:
 * their owners set them again after a restart.
 */
export class PauseReasons {
  readonly #byCode = new Map<string, PauseReason>();
  readonly #listeners: (() => void)[] = [];
  readonly #heldListeners: (() => void)[] = [];

  get isHeld(): boolean {
    return this.#byCode.size > 0;
  }

  /** Whether one of the holds is a pause. */
  get isPaused(): boolean {
    return [...this.#byCode.values()].some(({ pause }) => pause !== undefined);
  }

  /** Adds a hold, or replaces the one with the same code. */
  set(hold: PauseReason): void {
    const { isHeld: wasHeld } = this;
    this.#byCode.set(hold.notice.code, hold);
    if (!wasHeld) for (const listener of this.#heldListeners) listener();
  }

  /** Ends the hold with this code, if there is one. */
  release(code: string): void {
    if (!this.#byCode.delete(code) || this.isHeld) return;
    for (const listener of this.#listeners) listener();
  }

  /** Called when the first hold has begun. Listeners must not throw. */
  onHeld(listener: () => void): void {
    this.#heldListeners.push(listener);
  }

  /** Called when the last hold has ended. Listeners must not throw. */
  onReleased(listener: () => void): void {
    this.#listeners.push(listener);
  }

  notices(): Notice[] {
    return [...this.#byCode.values()].map(({ notice }) => notice);
  }

  /**
   * Checks an operation that changes something. Every hold must allow it.
   * @throws ShoalError `failed_precondition`
   */
  check(operation: string): void {
    const first = [...this.#byCode.values()].find(({ allows }) => !allows.includes(operation));
    if (first === undefined || harmless.some((group) => operation.startsWith(group))) return;
    const { text, actions } = first.notice;
    throw (
      first.pause ?? new ShoalError('controller-on-hold', text, { hint: noticeText({ text: '', actions }) })
    );
  }
}
