import { seededRandom } from '@shoal/gossip/sim';
import { beginning } from './host.js';

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;

/**
 * An event at the host, its agent or the controller. Times are true time, milliseconds since the start of the
 * history.
 */
export type SimEvent = { readonly at: number } & (
  | { readonly kind: 'controller'; readonly up: boolean }
  /** Sets the controller's clock ahead of true time, milliseconds. */
  | { readonly kind: 'controller-clock'; readonly ahead: number }
  /** Sets the host's wall clock ahead of true time, milliseconds. */
  | { readonly kind: 'clock'; readonly ahead: number }
  /** The agent's process starts or ends. `graceful`: it isn't killed. */
  | { readonly kind: 'agent'; readonly up: boolean; readonly graceful: boolean }
  /** The host boots, or goes down with its agent. */
  | { readonly kind: 'host'; readonly up: boolean; readonly graceful: boolean }
  /** The controller starts or stops granting leases to linked nodes. */
  | { readonly kind: 'grants'; readonly up: boolean }
  /** The controller's store is restored from a backup without the leases that it granted. */
  | { readonly kind: 'controller-restore' }
  /** New leases have other terms. */
  | { readonly kind: 'terms'; readonly terms: Terms }
  /** The node leaves its cluster for another one, or for none. */
  | { readonly kind: 'cluster'; readonly cluster: string | null }
  /** The disk is full, or has room again. */
  | { readonly kind: 'disk'; readonly full: boolean }
  /** The disk's contents are lost; only while the host is down. */
  | { readonly kind: 'wipe' }
  /** Takes a snapshot of the disk. */
  | { readonly kind: 'snapshot' }
  /** Restores the disk from the snapshot, if there is one; only while the host is down. */
  | { readonly kind: 'restore' }
);

/** Term and grace period of new leases, milliseconds. */
export interface Terms {
  readonly termMs: number;
  readonly graceMs: number;
}

/** A random history, which depends only on its seed. */
export interface History {
  readonly seed: number;
  /** The first leases have these terms. */
  readonly terms: Terms;
  /** Longest time between two clock readings, milliseconds. */
  readonly tickMs: number;
  /** How late timers may be, milliseconds. */
  readonly lateMs: number;
  /** How much the host's wall clock gains per millisecond. */
  readonly drift: number;
  readonly endMs: number;
  readonly events: readonly SimEvent[];
}

/**
 * Creates a history with outages, reboots, changed clocks, disks that are full, lost or restored, and
 * controllers that flap, have a wrong clock or are restored from a backup.
 */
export function planHistory(seed: number): History {
  const draw = new Draw(seededRandom(seed));
  const termMs = draw.one([10 * minute, hour, 8 * hour, day, 7 * day]);
  const terms = draw.terms(termMs);
  const tickMs = Math.max(minute / 12, termMs / 150);
  const endMs = termMs * draw.one([2, 3, 4]);
  const events: SimEvent[] = [];
  const count = draw.whole(1, 8);
  for (let made = 0; made < count; made += 1) {
    events.push(...draw.one(plans)(draw, draw.upTo(endMs), termMs + terms.graceMs));
  }
  events.sort((a, b) => a.at - b.at);
  const lateMs = draw.one([0, 0, tickMs / 2]);
  const drift = draw.one([0, 0, 0, 1, -1]) * draw.one([0.0001, 0.003, 0.01]);
  return { seed, terms, tickMs, lateMs, drift, endMs, events };
}

class Draw {
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  one<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random() * values.length)] as T;
  }

  upTo(most: number): number {
    return Math.floor(this.#random() * most);
  }

  whole(least: number, most: number): number {
    return least + Math.floor(this.#random() * (most - least + 1));
  }

  /** A random duration. Each order of magnitude is equally likely. */
  length(most: number): number {
    return Math.floor(1000 * (most / 1000) ** this.#random());
  }

  terms(termMs: number): Terms {
    return { termMs, graceMs: Math.floor(this.one([0, termMs / 10, termMs / 4])) };
  }

  /** A clock jump of minutes to decades, forward or back. Linux refuses times before 1970. */
  leap(): number {
    return Math.max(day - beginning, this.one([-1, 1]) * this.length(80 * 365 * day));
  }
}

type Plan = (draw: Draw, at: number, lifeMs: number) => SimEvent[];

const outage: Plan = (draw, at, lifeMs) => [
  { at, kind: 'controller', up: false },
  { at: at + draw.one([draw.length(lifeMs), draw.upTo(2 * lifeMs)]), kind: 'controller', up: true },
];

const flapping: Plan = (draw, at) => {
  const events: SimEvent[] = [];
  let moment = at;
  for (let turn = draw.whole(2, 10); turn > 0; turn -= 1) {
    events.push({ at: moment, kind: 'controller', up: false });
    moment += draw.length(10 * minute);
    events.push({ at: moment, kind: 'controller', up: true });
    moment += draw.length(minute);
  }
  return events;
};

const restart: Plan = (draw, at, lifeMs) => {
  const graceful = draw.one([true, false]);
  return [
    { at, kind: 'agent', up: false, graceful },
    { at: at + draw.length(lifeMs / 2), kind: 'agent', up: true, graceful },
  ];
};

const reboot: Plan = (draw, at, lifeMs) => {
  const graceful = draw.one([true, false]);
  const back = at + draw.length(lifeMs);
  const events: SimEvent[] = [{ at, kind: 'host', up: false, graceful }];
  if (draw.one([true, false, false])) {
    events.push({ at: draw.upTo(at), kind: 'snapshot' }, { at: back - 1, kind: 'restore' });
  }
  if (draw.one([true, false, false])) events.push({ at: back - 1, kind: 'clock', ahead: draw.leap() });
  events.push({ at: back, kind: 'host', up: true, graceful });
  // The agent starts later than the host.
  if (draw.one([true, false, false])) {
    events.push(
      { at, kind: 'agent', up: false, graceful },
      { at: back + draw.length(lifeMs), kind: 'agent', up: true, graceful },
    );
  }
  return events;
};

const clockSet: Plan = (draw, at, lifeMs) => {
  const events: SimEvent[] = [{ at, kind: 'clock', ahead: draw.leap() }];
  if (draw.one([true, true, false])) events.push({ at: at + draw.length(lifeMs), kind: 'clock', ahead: 0 });
  return events;
};

const lie: Plan = (draw, at, lifeMs) => [
  { at, kind: 'controller-clock', ahead: draw.leap() },
  { at: at + draw.length(lifeMs), kind: 'controller-clock', ahead: 0 },
];

const refusal: Plan = (draw, at, lifeMs) => [
  { at, kind: 'grants', up: false },
  { at: at + draw.length(2 * lifeMs), kind: 'grants', up: true },
];

const backup: Plan = (_, at) => [{ at, kind: 'controller-restore' }];

const newTerms: Plan = (draw, at, lifeMs) => [
  { at, kind: 'terms', terms: draw.terms(Math.floor(lifeMs * draw.one([0.3, 0.6, 1.5, 3]))) },
];

const move: Plan = (draw, at, lifeMs) => [
  { at, kind: 'cluster', cluster: draw.one([null, 'b']) },
  { at: at + draw.length(lifeMs), kind: 'cluster', cluster: draw.one(['a', 'a', 'b']) },
];

const fullDisk: Plan = (draw, at, lifeMs) => [
  { at, kind: 'disk', full: true },
  { at: at + draw.length(lifeMs), kind: 'disk', full: false },
];

const lostDisk: Plan = (draw, at, lifeMs) => {
  const back = at + draw.length(lifeMs);
  return [
    { at, kind: 'host', up: false, graceful: true },
    { at: back, kind: 'wipe' },
    { at: back, kind: 'host', up: true, graceful: true },
  ];
};

/** Each is chosen as often as it is listed. */
const plans: readonly Plan[] = [
  ...[outage, outage, outage, outage, flapping, restart, restart, reboot, reboot, reboot],
  ...[clockSet, clockSet, clockSet, lie, refusal, backup, newTerms, move, fullDisk, lostDisk],
];
