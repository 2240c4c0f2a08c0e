import { type Drift, type DriftPolicy, doubledWait, formatDuration } from '@shoal/common';
import { type FoundDrift, keyOf, type StepName } from './drift-finder.js';

/** A step that was repaired this often within `flappingMs` and drifted again isn't repaired any more. */
const mostRepairs = 3;
const flappingMs = 600_000;
/** Wait after a failed repair; doubles each time. */
const retry = { firstMs: 60_000, mostMs: 1_800_000 };
/** Longest reported differences in characters: of one step, and of all together. */
const shown = { each: 4000, all: 16_000 };

/** A drifted step, and since when. */
export interface KnownDrift extends FoundDrift {
  readonly since: number;
}

/** A drifted step, and whether the drift is confirmed. */
export interface TrackedDrift extends KnownDrift {
  readonly confirmed: boolean;
}

interface History {
  /** Times of repairs by policy within the last `flappingMs`. */
  repairs: readonly number[];
  /** The step drifted too often. Cleared after `flappingMs` without drift, or by an operator's repair. */
  flapping: boolean;
  /** When drift was last seen. */
  lastSeen: number;
  failures: number;
  retryAt: number;
  detail: string;
}

/**
 * Tracks what has drifted since when, and decides what to repair and when. It only makes decisions and has no
 * side effects. Times are milliseconds since the epoch.
 */
export class DriftLedger {
  #tracked: readonly TrackedDrift[] = [];
  readonly #histories = new Map<string, History>();
  readonly #repairing = new Set<string>();
  readonly #confirmMs: number;

  /** `confirmMs`: how long drift must last before it is reported. */
  constructor(confirmMs: number) {
    this.#confirmMs = confirmMs;
  }

  /** Restores the drift that an earlier agent found, until the next check. */
  restore(found: readonly KnownDrift[]): void {
    this.#tracked = found.map((drift) => ({ ...drift, confirmed: true }));
  }

  /** Confirmed drift, for the next agent to restore. */
  get known(): readonly KnownDrift[] {
    return this.#tracked
      .filter(({ confirmed }) => confirmed)
      .map(({ service, step, difference, since }) => ({ service, step, difference, since }));
  }

  /** Records the result of a check. Services that weren't checked keep their known drift. */
  saw(found: readonly FoundDrift[], now: number, lookedAt: ReadonlySet<string>): void {
    const before = new Map(this.#tracked.map((drift) => [keyOf(drift), drift]));
    const seen = found.map((drift) => {
      const since = before.get(keyOf(drift))?.since ?? now;
      const confirmed = before.get(keyOf(drift))?.confirmed === true || now - since >= this.#confirmMs;
      return { ...drift, since, confirmed };
    });
    this.#tracked = [...this.#tracked.filter(({ service }) => !lookedAt.has(service)), ...seen];
    for (const drift of this.#tracked) {
      const history = this.#histories.get(keyOf(drift));
      if (history === undefined) continue;
      history.lastSeen = now;
      if (!drift.confirmed) continue;
      history.repairs = history.repairs.filter((at) => now - at < flappingMs);
      if (history.repairs.length >= mostRepairs) history.flapping = true;
    }
    this.#forgetOld(now);
  }

  /** Drift that was seen once and has to be confirmed. */
  get suspected(): readonly FoundDrift[] {
    return this.#tracked.filter(({ confirmed }) => !confirmed);
  }

  /** Drift to repair now according to the services' policies. */
  due(policyOf: (service: string) => DriftPolicy, now: number): readonly TrackedDrift[] {
    return this.#tracked.filter((drift) => {
      const history = this.#histories.get(keyOf(drift));
      const mayBe = history === undefined || (!history.flapping && now >= history.retryAt);
      return drift.confirmed && mayBe && policyOf(drift.service) === 'repair';
    });
  }

  /** A repair of these steps is waiting or running. */
  repairing(steps: readonly StepName[], isRunning: boolean): void {
    for (const step of steps) this.#repairing[isRunning ? 'add' : 'delete'](keyOf(step));
  }

  /** The steps were repaired. A repair by an operator isn't counted and resets the step's history. */
  repaired(steps: readonly StepName[], by: 'policy' | 'operator', now: number): void {
    const keys = new Set(steps.map(keyOf));
    this.#tracked = this.#tracked.filter((drift) => !keys.has(keyOf(drift)));
    for (const key of keys) {
      if (by === 'operator') {
        this.#histories.delete(key);
        continue;
      }
      const history = this.#historyOf(key, now);
      Object.assign(history, { repairs: [...history.repairs, now], failures: 0, retryAt: 0, detail: '' });
    }
  }

  /** The repair of these steps failed and was rolled back. */
  failed(steps: readonly StepName[], message: string, now: number): void {
    for (const step of steps) {
      const history = this.#historyOf(keyOf(step), now);
      history.failures += 1;
      history.retryAt = now + doubledWait(retry.firstMs, history.failures - 1, retry.mostMs);
      history.detail = message;
    }
  }

  /** A new manifest was applied to these services, so they have no drift and no history. */
  clear(isApplied: (service: string) => boolean = () => true): void {
    this.#tracked = this.#tracked.filter(({ service }) => !isApplied(service));
    for (const key of this.#histories.keys())
      if (isApplied(key.split('/')[0] ?? '')) this.#histories.delete(key);
  }

  /** Confirmed drift, for the report. */
  report(policyOf: (service: string) => DriftPolicy): Drift[] {
    let left = shown.all;
    return this.#tracked
      .filter(({ confirmed }) => confirmed)
      .map((drift) => {
        const difference = cut(drift.difference, Math.min(shown.each, left));
        left = Math.max(0, left - difference.length);
        const { service, step, since } = drift;
        const policy = policyOf(service);
        return { service, step, sinceMs: since, difference, policy, ...this.#stateOf(drift, policy) };
      });
  }

  #stateOf(drift: StepName, policy: DriftPolicy): Pick<Drift, 'state' | 'detail' | 'retryAtMs'> {
    const history = this.#histories.get(keyOf(drift));
    if (this.#repairing.has(keyOf(drift))) return { state: 'repairing', detail: '', retryAtMs: 0 };
    if (policy === 'report') return { state: 'left', detail: history?.detail ?? '', retryAtMs: 0 };
    if (history?.flapping === true) {
      const times = `repaired ${mostRepairs} times within ${formatDuration(flappingMs)}`;
      return { state: 'flapping', detail: `${times}, but it drifted again each time`, retryAtMs: 0 };
    }
    if (history !== undefined && history.failures > 0) {
      return { state: 'failed', detail: history.detail, retryAtMs: history.retryAt };
    }
    return { state: 'repairing', detail: '', retryAtMs: 0 };
  }

  #historyOf(key: string, now: number): History {
    const known = this.#histories.get(key);
    if (known !== undefined) return known;
    const fresh = { repairs: [], flapping: false, lastSeen: now, failures: 0, retryAt: 0, detail: '' };
    this.#histories.set(key, fresh);
    return fresh;
  }

  #forgetOld(now: number): void {
    for (const [key, history] of this.#histories) {
      if (now - history.lastSeen >= flappingMs) this.#histories.delete(key);
    }
  }
}

function cut(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most)}\n[truncated]`;
}
