import { clockOffsetLimitMs } from '@shoal/common';

/** How long the clock of a controller counts after its last answer, ms. */
const rememberMs = 86_400_000;

/** A wall clock. `zero`: its time when this process's monotonic clock was 0. */
interface Sample {
  readonly zero: number;
  readonly at: number;
}

const agree = (a: number, b: number): boolean => Math.abs(a - b) <= clockOffsetLimitMs;

/**
 * The cluster's time: this host's wall clock, unless more controllers agree on another time. In a tie, the
 * controller that joined first decides. So the time doesn't jump when a host with a wrong clock starts or stops
 * leading.
 */
export class ClusterClock {
  readonly #name: string;
  readonly #wall: () => number;
  readonly #monotonic: () => number;
  readonly #samples = new Map<string, Sample>();
  #voters: readonly string[];

  constructor(name: string, wall: () => number, monotonic: () => number = () => performance.now()) {
    this.#name = name;
    this.#wall = wall;
    this.#monotonic = monotonic;
    this.#voters = [name];
  }

  /** The host's own clock, ms since the epoch. */
  wall(): number {
    return this.#wall();
  }

  /** ms since the epoch. */
  now(): number {
    return this.#wall() - this.offsetMs();
  }

  /** How far this host's clock is ahead of the cluster's time; 0 if they agree. */
  offsetMs(): number {
    const at = this.#monotonic();
    const own = this.#wall() - at;
    const zeros = this.#voters.flatMap((name) => {
      const sample = name === this.#name ? { zero: own, at } : this.#samples.get(name);
      return sample === undefined || at - sample.at > rememberMs ? [] : sample.zero;
    });
    const votes = zeros.map((zero) => zeros.filter((other) => agree(zero, other)).length);
    const chosen = zeros[votes.indexOf(Math.max(...votes))] ?? own;
    return agree(own, chosen) ? 0 : Math.round(own - chosen);
  }

  /** Sets the controllers whose clocks count, in the order in which they joined. */
  setVoters(names: readonly string[]): void {
    this.#voters = names;
  }

  /** Records what another controller's host clock shows now. */
  saw(name: string, wall: number): void {
    const at = this.#monotonic();
    this.#samples.set(name, { zero: wall - at, at });
  }
}
