import { clockOffsetLimitMs, clockOffsetText, type Logger } from '@shoal/common';
import type { Peers } from '../peers/peers.js';
import type { Leader } from '../roster/roster.js';
import type { ClusterClock } from './cluster-clock.js';
import type { Election } from './election.js';

const everyMs = 2000;
const timeoutMs = 1500;
const callName = 'election.greet';

interface Heartbeat {
  /** The host's own clock, ms since the epoch. */
  readonly wall: number;
  /** Absent unless etcd has just confirmed it. */
  readonly leader?: Pick<Leader, 'name' | 'term'> | undefined;
}

export interface HeartbeatsDeps {
  readonly peers: Pick<Peers, 'call' | 'handle'>;
  readonly election: Election;
  readonly clock: ClusterClock;
  readonly logger: Logger;
}

/** Regularly asks the other controllers for their time and their leader. That also works without etcd. */
export class Heartbeats {
  readonly #deps: HeartbeatsDeps;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: HeartbeatsDeps) {
    this.#deps = deps;
  }

  /** Resolves after the first round, when the cluster's time is known. */
  async start(): Promise<void> {
    const { peers, election, clock } = this.#deps;
    peers.handle(callName, async (): Promise<Heartbeat> => {
      const leader = election.storeProblem() === undefined ? election.leader() : undefined;
      return { wall: clock.wall(), leader: leader && { name: leader.name, term: leader.term } };
    });
    this.#timer = setInterval(() => void this.#round(), everyMs);
    await this.#round();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #round(): Promise<void> {
    const { election, clock, logger } = this.#deps;
    const members = election.members().toSorted((a, b) => a.joined - b.joined);
    const others = members.filter(
      ({ name, alive }) => name !== election.self.name && (alive || election.storeProblem() !== undefined),
    );
    await Promise.all(others.map(({ name }) => this.#ping(name)));
    clock.setVoters(members.map(({ name }) => name));
    const offsetMs = clock.offsetMs();
    if (Math.abs(offsetMs - election.self.clockOffsetMs) < clockOffsetLimitMs) return;
    election.describe({ clockOffsetMs: offsetMs });
    if (offsetMs === 0) logger.info("this host's clock agrees with the other controllers again");
    else
      logger.warn(
        `this host's clock is ${clockOffsetText(offsetMs)} the other controllers; using their time`,
      );
  }

  async #ping(name: string): Promise<void> {
    const { peers, election, clock } = this.#deps;
    const askedAt = performance.now();
    const answer = await peers.call<Heartbeat>(name, callName, {}, { timeoutMs }).catch(() => undefined);
    // An answer is outdated if this process was frozen before it could read it.
    if (answer === undefined || performance.now() - askedAt > timeoutMs) return;
    clock.saw(name, answer.wall);
    if (answer.leader !== undefined) election.heardOf(answer.leader);
  }
}
