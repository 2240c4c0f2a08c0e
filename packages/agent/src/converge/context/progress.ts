import type { StepEvent } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import type { Encryption } from '../model/encryption.js';
import type { ConvergeListener } from './listener.js';

/** What the converger is doing now. */
export type Phase = 'idle' | 'converging' | 'gating' | 'undoing';

/** Reports what the converger is doing: the phase for the report, and events without secrets. */
export class Progress {
  readonly #clock: Clock;
  readonly #listener: ConvergeListener;
  readonly #secrets: Encryption;
  #phase: Phase = 'idle';
  #hash = '';

  constructor(options: { clock: Clock; listener: ConvergeListener; secrets: Encryption }) {
    this.#clock = options.clock;
    this.#listener = options.listener;
    this.#secrets = options.secrets;
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Content hash of the last manifest that was worked on; empty: none. */
  get hash(): string {
    return this.#hash;
  }

  /** The attempt for the manifest with this content hash enters a phase. */
  enter(phase: Phase, hash: string): void {
    this.#hash = hash;
    if (this.#phase === phase) return;
    this.#phase = phase;
    this.#listener.reportChanged();
  }

  /** No attempt is running. The caller reports that together with its outcome. */
  end(): void {
    this.#phase = 'idle';
  }

  event(event: Omit<StepEvent, 'atMs' | 'text'> & { readonly text: string }): void {
    const text = this.#secrets.redactor.text(event.text);
    this.#listener.stepEvent({ ...event, text, atMs: this.#clock.now() });
  }
}
