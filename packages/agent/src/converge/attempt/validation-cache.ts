import type { Clock } from '../../host/clock.js';
import type { RenderedService } from '../model/rendered.js';
import type { Journal } from './journal.js';

/** How long the result of a preflight is valid, in milliseconds: others may change the host meanwhile. */
const freshMs = 2000;

/**
 * Files that the preflight has just validated. As long as the attempt hasn't changed the host, the first one
 * needn't be validated again before it is installed.
 */
export class ValidationCache {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #judgedAt = new Map<string, number>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Records the ids of a service's steps whose files are valid now. */
  good({ digest }: RenderedService, steps: readonly string[]): void {
    for (const step of steps) this.#judgedAt.set(`${digest}/${step}`, this.#clock.now());
  }

  /** Whether a started step can skip its validation. */
  isFresh({ name: service, digest }: RenderedService, step: string, journal: Journal): boolean {
    const judgedAt = this.#judgedAt.get(`${digest}/${step}`);
    if (judgedAt === undefined || this.#clock.now() - judgedAt > freshMs) return false;
    const isFirst = journal.begun().every((begun) => begun.service === service && begun.step === step);
    return isFirst && journal.removing().length === 0 && journal.timesResumed() === 0;
  }
}
