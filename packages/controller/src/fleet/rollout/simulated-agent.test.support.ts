import { type MeasuredState, needsOffer } from '../nodes/report.js';
import { failure } from './world.test.support.js';

/** How a simulated agent handles new content: one behavior per kind of problem. */
export type Behavior = 'converges' | 'fails' | 'fails-once' | 'lies-still' | 'vanishes';

export interface AgentOffer {
  readonly hash: string;
  readonly revision: number;
  readonly attempt: number;
}

/** Hash of the content that causes problems. */
export const newContent = 'h2';

/**
 * One host with its agent, which survives the controller. Like the real one, it handles one offer at a time,
 * then the latest.
 */
export class SimulatedAgent {
  readonly name: string;
  behavior: Behavior;
  running = 'h1';
  failed: MeasuredState['failed'] = null;
  dealtWith = 0;
  working: AgentOffer | null = null;
  pending: AgentOffer | null = null;
  /** Ticks until the current work is done. */
  left = 0;
  /** Ticks for which it stays offline. */
  gone = 0;
  readonly #ticks: number;
  isGivenUp = false;
  /** Number of attempts with the new content. */
  tries = 0;

  constructor(name: string, behavior: Behavior, ticks: number) {
    this.name = name;
    this.behavior = behavior;
    this.#ticks = ticks;
  }

  get isBusy(): boolean {
    return this.working !== null || this.pending !== null;
  }

  /** It drops the current work for other content. */
  offered(offer: AgentOffer): void {
    if (this.working === null && this.#hasFailed(offer)) return;
    this.pending = offer;
    if (this.working === null || this.working.hash === offer.hash || this.#hasFailed(offer)) return;
    this.isGivenUp = true;
    this.left = 1;
  }

  #hasFailed({ hash, attempt }: AgentOffer): boolean {
    return this.failed?.hash === hash && attempt <= (this.failed.attempt ?? 0);
  }

  report(): MeasuredState {
    return {
      runningHash: this.running,
      runningRevision: 1,
      failed: this.failed,
      state: this.isBusy ? 'converging' : 'idle',
      convergingHash: (this.pending ?? this.working)?.hash ?? '',
      attempt: this.dealtWith,
      services: [],
      gossipKeys: null,
      draining: [],
      drifts: [],
      lease: null,
    };
  }

  /** Advances by one second. Returns whether it has something new to report. */
  tick(): boolean {
    if (this.gone > 0) {
      this.gone -= 1;
      return false;
    }
    if (this.working === null) return this.#take();
    this.left -= 1;
    if (this.left > 0 || (this.behavior === 'lies-still' && this.working.hash === newContent)) return false;
    this.#end(this.working);
    return true;
  }

  #take(): boolean {
    const offer = this.pending;
    if (offer === null) return false;
    this.pending = null;
    if (offer.hash === this.running || this.#hasFailed(offer)) {
      this.dealtWith = offer.attempt;
      return true;
    }
    this.working = offer;
    this.isGivenUp = false;
    this.left = this.#ticks;
    if (offer.hash === newContent) this.tries += 1;
    if (this.behavior === 'vanishes' && offer.hash === newContent && this.tries === 1) this.gone = 15;
    return true;
  }

  #end(offer: AgentOffer): void {
    this.working = null;
    this.dealtWith = offer.attempt;
    if (this.isGivenUp) return;
    const fails = this.behavior === 'fails' || (this.behavior === 'fails-once' && this.tries === 1);
    if (fails && offer.hash === newContent) {
      const { hash, revision, attempt } = offer;
      this.failed = { hash, revision, attempt, failure };
      return;
    }
    this.running = offer.hash;
    if (this.failed?.hash === offer.hash) this.failed = null;
  }

  /** From now on, it works normally. */
  heal(): void {
    this.gone = 0;
    if (this.behavior === 'lies-still') this.behavior = 'converges';
  }
}

/** The controller's end of a connection. It decides about offers like the real one. */
export class SimulatedLink {
  readonly agent: SimulatedAgent;
  measured: MeasuredState;
  #offered = '';
  offeredAttempt = 0;

  constructor(agent: SimulatedAgent) {
    this.agent = agent;
    this.measured = agent.report();
  }

  get isOutstanding(): boolean {
    return (this.measured.attempt ?? 0) < this.offeredAttempt;
  }

  reconcile(offer: AgentOffer): void {
    const key = JSON.stringify(offer);
    if (!needsOffer(offer, this.measured, this.isOutstanding) || key === this.#offered) return;
    this.#offered = key;
    this.offeredAttempt = offer.attempt;
    this.agent.offered(offer);
  }
}
