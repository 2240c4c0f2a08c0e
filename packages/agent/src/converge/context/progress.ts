import type { StepEvent } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import type { Encryption } from '../model/encryption.js';
import type { ConvergeListener } from './listener.js';

/** What the converger is doing now. */
export type Phase = 'converging' | 'gating' | 'undoing';

/** Reports what the converger is doing: the phase for the report, and events without secrets. */
export class Progress {
  readonly #clock: Clock;
  readonly #listener: ConvergeListener;
  readonly #secrets: Encryption;
  /** By attempt. A revision comes first. */
  #running = new Map<object, { phase: Phase; readonly hash: string }>();
  #hasRevision = false;

  constructor(options: { clock: Clock; listener: ConvergeListener; secrets: Encryption }) {
    this.#clock = options.clock;
    this.#listener = options.listener;
    this.#secrets = options.secrets;
  }

  /** The attempt that the node's report shows, with the content hash of its manifest. */
  get current(): { readonly phase: Phase; readonly hash: string } | undefined {
    return this.#running.values().next().value;
  }

  begin(attempt: object, phase: Phase, hash: string, isRevision: boolean): void {
    if (isRevision) this.#running = new Map();
    this.#hasRevision ||= isRevision;
    this.#running.set(attempt, { phase, hash });
    this.#listener.reportChanged();
  }

  enter(attempt: object, phase: Phase): void {
    const running = this.#running.get(attempt);
    if (running === undefined || running.phase === phase) return;
    running.phase = phase;
    this.#listener.reportChanged();
  }

  end(attempt: object): void {
    this.#running.delete(attempt);
    this.#listener.reportChanged();
  }

  /** The caller reports the revision's outcome. Changes that other services have begun don't hide it. */
  endRevision(): void {
    if (this.#hasRevision) this.#running.clear();
    this.#hasRevision = false;
  }

  event(event: Omit<StepEvent, 'atMs' | 'text'> & { readonly text: string }): void {
    const text = this.#secrets.redactor.text(event.text);
    this.#listener.stepEvent({ ...event, text, atMs: this.#clock.now() });
  }
}
