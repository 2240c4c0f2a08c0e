import type { GateRules, TrafficWindow } from '@shoal/common';
import type { OpenTally } from '../../observe/traffic/window.js';
import { provesWithinLimits } from '../gate/proof.js';
import type { RenderedService } from '../model/rendered.js';
import type { AttemptContext } from './attempt-context.js';

/** For this long after a reload, the old configuration may still answer, milliseconds: with `provedByTraffic`, and without. */
const oldAnswersMs = { brief: 100, usual: 2000 } as const;
/** How often to look for new evidence, milliseconds. */
const lookMs = 20;

type Deps = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'traffic'>;

/** The requests that a changed service answers, which can end the waiting of its gate. Must be closed. */
export class TrafficEvidence {
  readonly #service: Pick<RenderedService, 'name' | 'health'>;
  readonly #attempt: Deps;
  #tally: OpenTally | undefined;
  #since: number | undefined;

  constructor(service: Pick<RenderedService, 'name' | 'health'>, attempt: Deps) {
    this.#service = service;
    this.#attempt = attempt;
  }

  /** Evidence is needed soon. From now on the service's log is read without delay. */
  expect(): void {
    this.#tally ??= this.#attempt.traffic.tally(this.#service.name, Number.POSITIVE_INFINITY);
  }

  /**
   * The service has been healthy and in use since then, by `Clock.elapsed`. If that is news, counting starts anew.
   */
  collect(since: number): void {
    if (since === this.#since) return;
    this.#since = since;
    const { traffic, host } = this.#attempt;
    const oldMs = oldAnswersMs[this.#service.health?.provedByTraffic === true ? 'brief' : 'usual'];
    const inMs = Math.max(0, since + oldMs - host.clock.elapsed());
    this.#tally?.close();
    this.#tally = traffic.tally(this.#service.name, host.clock.now() + inMs);
  }

  /** The collected requests, if they prove that the change is good. */
  proof(rules: GateRules): TrafficWindow | undefined {
    const after = this.#since === undefined ? undefined : this.#tally?.counted();
    const before = this.#attempt.journal.trafficBefore(this.#service.name);
    return after !== undefined && provesWithinLimits(before, after, rules) ? after : undefined;
  }

  /** Waits for that many milliseconds, or until there is proof. */
  async wait(ms: number, rules: GateRules): Promise<void> {
    const { host, signals } = this.#attempt;
    const end = host.clock.elapsed() + ms;
    const stepMs = this.#since === undefined || this.#tally === undefined ? ms : lookMs;
    do {
      await host.clock.sleep(Math.min(stepMs, end - host.clock.elapsed()), signals.wakes);
    } while (host.clock.elapsed() < end && !signals.wakes.aborted && this.proof(rules) === undefined);
  }

  close(): void {
    this.#tally?.close();
    this.#tally = undefined;
  }
}
