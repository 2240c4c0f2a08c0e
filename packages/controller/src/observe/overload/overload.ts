import { createNotice, type Logger, type Notice } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { reconnectWindowMs } from '../../fleet/nodes/presence.js';
import type { Session } from '../../fleet/nodes/session.js';
import { nextSaturation, unsaturated } from './saturation.js';

/** No longer than the periods that alerts judge, so that they still see every request. */
const lengthenedMs = 30_000;
/** The load is the mean over this time. */
const periodMs = 10_000;
const checkMs = 2000;
/** How many agents get a new pace with each check: about 0.1 s of work. */
const agentsAtOnce = 1000;
/** What an agent assumes on a new connection. */
const usualPace = { minSampleIntervalMs: 0, reconnectWindowMs: 0 };

export interface OverloadDeps {
  readonly nodes: Pick<Nodes, 'sessions' | 'connection' | 'places' | 'onChange'>;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** Measures the controller's load, and sets the pace at which agents send samples and reconnect. */
export class Overload {
  readonly #deps: OverloadDeps;
  readonly #sent = new WeakMap<Session, typeof usualPace>();
  #periodStart = performance.eventLoopUtilization();
  #load = 0;
  #saturation = unsaturated;
  #changedAt = 0;
  #pace = usualPace;
  /** Those that still have an earlier pace. */
  #due: Session[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: OverloadDeps) {
    this.#deps = deps;
    deps.nodes.onChange((name) => this.#send(deps.nodes.connection(name)), ['presence']);
  }

  /** Share of the last ten seconds in which the main thread was busy, 0 to 1. */
  get load(): number {
    return this.#load;
  }

  /** The shortest interval of samples that agents are asked for; 0: as they are configured. */
  get minSampleIntervalMs(): number {
    return this.#saturation.isSaturated ? lengthenedMs : 0;
  }

  start(): void {
    this.#setPace();
    this.#timer = setInterval(() => this.#check(), checkMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    this.#measure();
    for (const session of this.#due.splice(0, agentsAtOnce)) this.#send(session);
  }

  /** This looks at all nodes, so it runs only once in a period. */
  #setPace(): void {
    const { nodes } = this.#deps;
    const { minSampleIntervalMs } = this;
    this.#pace = { minSampleIntervalMs, reconnectWindowMs: reconnectWindowMs(nodes.places().length) };
    this.#due = nodes.sessions().filter((session) => this.#isDue(session));
  }

  notices(): Notice[] {
    if (!this.#saturation.isSaturated) return [];
    const text = `The controller is overloaded, so agents send samples only every ${lengthenedMs / 1000} s until its load stays low. Counts stay exact, but charts and alerts are delayed`;
    return [
      createNotice({
        code: 'controller-overloaded',
        subject: { kind: 'controller', name: '' },
        text,
        at: this.#changedAt,
      }),
    ];
  }

  #measure(): void {
    const { nodes, logger, now } = this.#deps;
    const time = performance.eventLoopUtilization();
    const activeMs = time.active - this.#periodStart.active;
    const elapsedMs = activeMs + time.idle - this.#periodStart.idle;
    if (elapsedMs < periodMs) return;
    const load = activeMs / elapsedMs;
    const links = nodes.sessions().length;
    const wasSaturated = this.#saturation.isSaturated;
    this.#periodStart = time;
    this.#load = load;
    this.#saturation = nextSaturation(this.#saturation, { load, links, now: time.active + time.idle });
    this.#setPace();
    if (this.#saturation.isSaturated === wasSaturated) return;
    this.#changedAt = now();
    if (wasSaturated) logger.info({ load, links }, 'no longer overloaded; agents send samples as configured');
    else logger.warn({ load, links }, 'overloaded; agents send fewer samples');
  }

  #isDue(session: Session): boolean {
    const sent = this.#sent.get(session) ?? usualPace;
    return (
      sent.minSampleIntervalMs !== this.#pace.minSampleIntervalMs ||
      sent.reconnectWindowMs !== this.#pace.reconnectWindowMs
    );
  }

  #send(session: Session | null): void {
    if (session === null || !this.#isDue(session)) return;
    this.#sent.set(session, this.#pace);
    session.outbox.put({ pace: this.#pace });
  }
}
