import { seededRandom } from '@shoal/gossip/sim';
import { type History, planHistory, type SimEvent } from './history.js';
import { SimHost } from './host.js';
import { type LeaseLeaders, LedController } from './led-controller.js';
import { judge, restoredWithinMs } from './oracle.js';
import { type OpenLedger, SimAgent } from './sim-agent.js';
import { SimController } from './sim-controller.js';

/** Result of a history. */
export interface Played {
  readonly seed: number;
  /** The broken invariant and its time; undefined if all held. */
  readonly violation: string | undefined;
  /** Everything that happened, one line each; empty without the option `trace`. */
  readonly trace: readonly string[];
  /** How often the node degraded at the end of a lease, and how often it was restored. */
  readonly degraded: number;
  readonly restored: number;
  readonly looks: number;
}

/**
 * Plays the history of this seed to its end, or until an invariant is broken. `trace`: records everything
 * that happens; `open`: plants a fault.
 */
export function playHistory(
  seed: number,
  options: { readonly trace?: boolean; readonly open?: OpenLedger } = {},
): Played {
  const history = planHistory(seed);
  const world = new World(history, new SimController(history), options.trace === true, options.open);
  let violation: string | undefined;
  try {
    const transitions = world.play();
    let step = transitions.next();
    while (!step.done) step = transitions.next();
    violation = step.value;
  } catch (thrown) {
    violation = `it threw: ${thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)}`;
  }
  return { seed, violation, ...world.result };
}

/** Plays a history with leases from real controllers. Another one leads after each transition. */
export async function playWithLeaders(seed: number, leaders: LeaseLeaders): Promise<Played> {
  const history = planHistory(seed);
  const controller = new LedController(history, leaders);
  const world = new World(history, controller, false, undefined);
  const transitions = world.play();
  for (let step = transitions.next(); ; step = transitions.next()) {
    if (step.done) return { seed, violation: step.value, ...world.result };
    await controller.changeLeader(step.value);
    world.breakLink();
  }
}

/** Pauses with the time after each event and each change of the node's state. Ends with the violation. */
type Transitions = Generator<number, string | undefined>;

class World {
  readonly #history: History;
  readonly #random: () => number;
  readonly #host: SimHost;
  readonly #trace: string[] | undefined;
  readonly #open: OpenLedger | undefined;
  #agent: SimAgent | undefined;
  #wantsAgent = true;
  readonly #controller: SimController;
  /** Since when the agent can reach the controller. */
  #contactSince = 0;
  #degradedSince = 0;
  #now = 0;
  #state = '';
  #degraded = 0;
  #restored = 0;
  #looks = 0;

  constructor(history: History, controller: SimController, isTraced: boolean, open: OpenLedger | undefined) {
    this.#history = history;
    this.#controller = controller;
    this.#host = new SimHost(history.drift);
    this.#open = open;
    this.#random = seededRandom(history.seed + 0x5f3759df);
    this.#trace = isTraced ? [JSON.stringify({ ...history, events: history.events.length })] : undefined;
  }

  get result(): Omit<Played, 'seed' | 'violation'> {
    return {
      trace: this.#trace ?? [],
      degraded: this.#degraded,
      restored: this.#restored,
      looks: this.#looks,
    };
  }

  /**
   * Plays the history and returns the broken invariant, if any. At the end everything that is down starts
   * again, which must restore the node.
   */
  *play(): Transitions {
    yield this.#now;
    this.#startAgent();
    const { events, endMs } = this.#history;
    return (
      (yield* this.#playTo(endMs, events)) ??
      (yield* this.#playTo(endMs + 2 * restoredWithinMs, peace(endMs)))
    );
  }

  breakLink(): void {
    if (this.#agent?.isLinked !== true) return;
    this.#agent.lost(this.#now);
    this.#contactSince = this.#now;
  }

  *#playTo(endMs: number, events: readonly SimEvent[]): Transitions {
    let next = 0;
    while (this.#now < endMs) {
      const event = events[next];
      const state = this.#state;
      const { tickAt, linkAt } = this.#agent ?? { tickAt: endMs, linkAt: endMs };
      const deadline = this.#deadline();
      this.#now = Math.min(event?.at ?? endMs, tickAt, linkAt, deadline, endMs);
      this.#looks += 1;
      if (event !== undefined && event.at <= this.#now) {
        next += 1;
        this.#log(() => JSON.stringify(event));
        this.#apply(event);
      } else if (this.#agent !== undefined && linkAt <= this.#now) this.#link(this.#agent);
      else this.#agent?.tick(this.#now);
      const wrong = this.#violation();
      if (wrong !== undefined) return `${this.#at()}: ${wrong}`;
      if (event !== events[next] || state !== this.#state) yield this.#now;
    }
    return undefined;
  }

  #apply(event: SimEvent): void {
    switch (event.kind) {
      case 'clock':
        this.#host.setClock(event.ahead, this.#now);
        return;
      case 'agent':
        this.#wantsAgent = event.up;
        if (event.up) this.#startAgent();
        else this.#stopAgent(event.graceful);
        return;
      case 'host':
        if (event.up) this.#bootHost();
        else {
          this.#stopAgent(event.graceful);
          this.#host.isOn = false;
        }
        return;
      case 'disk':
        this.#host.isFull = event.full;
        return;
      case 'wipe':
        this.#host.wipe();
        return;
      case 'snapshot':
        this.#host.takeSnapshot();
        return;
      case 'restore':
        this.#host.restoreSnapshot();
        return;
      default:
        this.#applyToController(event);
    }
  }

  #applyToController(event: ControllerEvent): void {
    const controller = this.#controller;
    switch (event.kind) {
      case 'controller':
        controller.isUp = event.up;
        // Failed attempts aren't simulated: only the wait that is in progress when the controller returns
        // matters.
        if (event.up || this.#agent?.isLinked === true) this.#agent?.lost(this.#now);
        this.#contactSince = this.#now;
        return;
      case 'controller-clock':
        controller.ahead = event.ahead;
        return;
      case 'controller-restore':
        controller.restore();
        this.breakLink();
        this.#contactSince = this.#now;
        return;
      case 'grants':
        controller.grants = event.up;
        if (event.up) this.#agent?.renews(this.#now);
        this.#contactSince = this.#now;
        return;
      case 'terms':
        controller.terms = event.terms;
        if (controller.grants) this.#agent?.renews(this.#now);
        return;
      case 'cluster':
        if (event.cluster === controller.cluster) return;
        controller.cluster = event.cluster;
        this.#agent?.leaves(this.#now);
        if (event.cluster !== null) this.#agent?.lost(this.#now);
        this.#contactSince = this.#now;
    }
  }

  #bootHost(): void {
    if (this.#host.isOn) return;
    this.#host.boot(this.#now);
    this.#startAgent();
  }

  #startAgent(): void {
    if (!this.#host.isOn || !this.#wantsAgent || this.#agent !== undefined) return;
    this.#agent = new SimAgent(
      {
        history: this.#history,
        host: this.#host,
        random: this.#random,
        cluster: this.#controller.cluster,
        open: this.#open,
      },
      this.#now,
    );
    this.#contactSince = this.#now;
  }

  #stopAgent(isGraceful: boolean): void {
    if (isGraceful) {
      this.#agent?.tick(this.#now);
      this.#agent?.keep(this.#now);
    }
    this.#agent = undefined;
  }

  #link(agent: SimAgent): void {
    const controller = this.#controller;
    if (!controller.isUp || controller.cluster === null) {
      agent.waits();
      return;
    }
    const { clusterId, serial } = agent.ledger.entries;
    if (!agent.isLinked) controller.hello(clusterId === controller.cluster ? serial : 0);
    if (controller.grants) agent.leased(controller.lease(this.#now), this.#now);
    else agent.linked();
  }

  /** When the node must be restored at the latest; infinity while it can't reach the controller. */
  #deadline(): number {
    const at = Math.max(this.#contactSince, this.#degradedSince) + restoredWithinMs;
    const isInContact = this.#controller.serves && this.#agent !== undefined;
    return isInContact && at > this.#now ? at : Number.POSITIVE_INFINITY;
  }

  #violation(): string | undefined {
    const agent = this.#agent;
    if (agent === undefined) return undefined;
    const { machine } = agent.ledger;
    if (machine.state !== this.#state) {
      if (machine.state === 'degraded') {
        if (machine.lease !== null) this.#degraded += 1;
        this.#degradedSince = this.#now;
      }
      if (machine.state === 'restored') this.#restored += 1;
      this.#log(() => `${this.#state === '' ? 'start' : this.#state} -> ${machine.state}`);
      this.#state = machine.state;
    }
    const since = Math.max(this.#contactSince, this.#degradedSince);
    const isLate = this.#controller.serves && this.#now >= since + restoredWithinMs;
    if (isLate && machine.state === 'degraded')
      return `degraded after ${this.#now - this.#contactSince} ms of contact`;
    return agent.wrong ?? judge(machine, agent.truth.lease, this.#now, this.#history.tickMs);
  }

  #log(line: () => string): void {
    this.#trace?.push(`${this.#at()} ${line()}`);
  }

  #at(): string {
    return `${(this.#now / 60_000).toFixed(2)} min`;
  }
}

type ControllerEvent = Extract<
  SimEvent,
  { readonly kind: `controller${string}` | 'grants' | 'terms' | 'cluster' }
>;

/** Starts everything that may be down. */
function peace(at: number): SimEvent[] {
  return [
    { at, kind: 'cluster', cluster: 'a' },
    { at, kind: 'grants', up: true },
    { at, kind: 'controller', up: true },
    { at, kind: 'host', up: true, graceful: true },
    { at, kind: 'agent', up: true, graceful: true },
  ];
}
