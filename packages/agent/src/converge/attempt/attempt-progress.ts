import type { StepEvent } from '@shoal/common';
import type { Phase, Progress } from '../context/progress.js';
import type { AttemptBegin } from './journal.js';

export type StepEventKind = 'started' | 'output' | 'warning' | 'unchanged' | 'done' | 'failed' | 'undone';

/** Reports the progress of one attempt. */
export class AttemptProgress {
  readonly #progress: Progress;
  readonly #manifest: Pick<AttemptBegin, 'revision' | 'hash'>;

  constructor(progress: Progress, { revision, hash }: Pick<AttemptBegin, 'revision' | 'hash'>) {
    this.#progress = progress;
    this.#manifest = { revision, hash };
  }

  enter(phase: Phase): void {
    this.#progress.enter(this, phase);
  }

  event(
    service: string,
    step: string,
    kind: StepEventKind,
    text: string,
    codes: Pick<StepEvent, 'code' | 'parts'> = {},
  ): void {
    this.#progress.event({ ...this.#manifest, service, step, kind, text, ...codes });
  }
}
