import { redactTexts, type StepEvent } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import type { Encryption } from '../model/encryption.js';
import type { ConvergeListener } from './listener.js';

/** What the converger is doing now. */
export type Phase = 'converging' | 'gating' | 'undoing';

type Changes = readonly string[];

/** Reports what the converger is doing: the phase for the report, and events without secrets. */
export class Progress {
  readonly #clock: Clock;
  readonly #listener: ConvergeListener;
  readonly #secrets: Encryption;
  /** By attempt. Only a revision has `changes`. Revisions come first. */
  readonly #running = new Map<
    object,
    { phase: Phase; readonly hash: string; readonly changes: Changes | undefined }
  >();

  constructor(options: { clock: Clock; listener: ConvergeListener; secrets: Encryption }) {
    this.#clock = options.clock;
    this.#listener = options.listener;
    this.#secrets = options.secrets;
  }

  /** The attempt that the node's report shows, with the content hash of its manifest. */
  get current(): { readonly phase: Phase; readonly hash: string } | undefined {
    return this.#running.values().next().value;
  }

  /** The phase of the revision that changes the service. */
  phaseOf(service: string): Phase | undefined {
    return [...this.#running.values()].find(({ changes }) => changes?.includes(service))?.phase;
  }

  begin(attempt: object, phase: Phase, hash: string, changes: Changes | undefined): void {
    if (changes) this.#forget(undefined);
    this.#running.set(attempt, { phase, hash, changes });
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
  endRevision(changes: Changes): void {
    this.#forget(changes);
    this.#forget(undefined);
  }

  #forget(changes: Changes | undefined): void {
    for (const [attempt, one] of this.#running) if (one.changes === changes) this.#running.delete(attempt);
  }

  event(event: Omit<StepEvent, 'atMs' | 'text'> & { readonly text: string }): void {
    const { redactor } = this.#secrets;
    const text = redactor.text(event.text);
    const parts = event.parts && { parts: redactTexts(event.parts, redactor) };
    this.#listener.stepEvent({ ...event, text, ...parts, atMs: this.#clock.now() });
  }
}
