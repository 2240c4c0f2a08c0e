import type { GateRules, MetricSource, TrafficWindow } from '@shoal/common';
import { readServiceMetrics } from '../../observe/host/service-metrics.js';
import type { OpenTally } from '../../observe/traffic/window.js';
import { type OtherEvidence, provesAtOnce, provesWithinLimits } from '../gate/proof.js';
import type { RenderedService } from '../model/rendered.js';
import type { AttemptContext } from './attempt-context.js';

/** For this long after a reload, the old configuration may still answer, milliseconds: with `provedByTraffic`, and without. */
const oldAnswersMs = { brief: 100, usual: 2000 } as const;
/** How often to look for new evidence, milliseconds. */
const lookMs = 20;
/** Shortest time between two questions about open requests, milliseconds. */
const askMs = 50;

type Service = Pick<RenderedService, 'name' | 'health' | 'metrics'>;
type Deps = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'traffic'>;

/** The requests that a changed service answers, which can end the waiting of its gate. Must be closed. */
export class TrafficEvidence {
  readonly #service: Service;
  readonly #attempt: Deps;
  #tally: OpenTally | undefined;
  #since: number | undefined;
  #askedAt = Number.NEGATIVE_INFINITY;
  #conclusive: TrafficWindow | undefined;

  constructor(service: Service, attempt: Deps) {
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
    this.#conclusive = undefined;
    const { traffic, host } = this.#attempt;
    const oldMs = oldAnswersMs[this.#service.health?.provedByTraffic === true ? 'brief' : 'usual'];
    const inMs = Math.max(0, since + oldMs - host.clock.elapsed());
    this.#tally?.close();
    this.#tally = traffic.tally(this.#service.name, host.clock.now() + inMs);
  }

  /**
   * The collected requests, if they prove that the change is good. `isEarly`: they must also show that waiting for late
   * faults is needless.
   */
  async proof(rules: GateRules, isEarly = false): Promise<TrafficWindow | undefined> {
    const after = this.#since === undefined ? undefined : this.#tally?.counted();
    if (after === undefined) return undefined;
    const { journal } = this.#attempt;
    const before = journal.trafficBefore(this.#service.name);
    const { requests = 0, errors = 0 } =
      journal.begin.gate?.earlier?.find(({ service }) => service === this.#service.name) ?? {};
    const other: OtherEvidence = requests > 0 ? { earlier: { requests, errors } } : {};
    if (!isEarly && provesWithinLimits(before, after, rules, other)) return after;
    if (
      this.#conclusive === undefined &&
      before &&
      provesAtOnce(before, after, rules, { ...other, open: 0 })
    ) {
      const open = await this.#openRequests();
      if (open !== undefined && provesAtOnce(before, after, rules, { ...other, open }))
        this.#conclusive = after;
    }
    return this.#conclusive;
  }

  /** Waits for that many milliseconds, or until there is proof. */
  async wait(ms: number, rules: GateRules, isEarly = false): Promise<void> {
    const { host, signals } = this.#attempt;
    const end = host.clock.elapsed() + ms;
    const canProve = this.#since !== undefined && this.#tally !== undefined && (!isEarly || this.#statusPage);
    do {
      await host.clock.sleep(Math.min(canProve ? lookMs : ms, end - host.clock.elapsed()), signals.wakes);
    } while (host.clock.elapsed() < end && !signals.wakes.aborted && !(await this.proof(rules, isEarly)));
  }

  get #statusPage(): MetricSource | undefined {
    return this.#service.metrics.find(({ type }) => type === 'nginx-stub-status');
  }

  /** Undefined if the service doesn't report them, or was just asked. */
  async #openRequests(): Promise<number | undefined> {
    const [page, now] = [this.#statusPage, this.#attempt.host.clock.elapsed()];
    if (page === undefined || now - this.#askedAt < askMs) return undefined;
    this.#askedAt = now;
    const { writing } = (await readServiceMetrics(page, { timeoutMs: 200 })) ?? {};
    // One of them is this question.
    return writing === undefined ? undefined : Math.max(0, writing - 1);
  }

  close(): void {
    this.#tally?.close();
    this.#tally = undefined;
  }
}
