import { Backoff, type ClockReading, type Lease } from '@shoal/common';
import { longestWait } from '../lease-contact.js';
import { type LeaseLedger, type LedgerEntries, openLedger } from '../lease-ledger.js';
import { untilChange } from '../lease-machine.js';
import type { LeaseEffect } from '../lease-states.js';
import type { History } from './history.js';
import type { Disk, SimHost } from './host.js';
import {
  afterGrant,
  afterLeave,
  afterReading,
  type ClockObservation,
  type GroundTruth,
  noTruth,
} from './truth.js';

/** Longest time to connect and get an answer, milliseconds. */
const connectMs = 1000;
/** Longest time until the controller sends a new lease on an open link, milliseconds. */
const grantMs = 5000;

/** The lease ledger of a simulated agent. */
export type SimLedger = Pick<LeaseLedger, 'machine' | 'now' | 'entries' | 'tick' | 'take' | 'forget'>;

/** Opens the ledger at the agent's start like `openLedger`, or with a planted fault. */
export type OpenLedger = (
  kept: LedgerEntries | undefined,
  reading: ClockReading,
) => { readonly ledger: SimLedger; readonly news: readonly LeaseEffect[] };

/** The dependencies of a simulated agent. */
export interface SimDeps {
  readonly history: History;
  readonly host: SimHost;
  readonly random: () => number;
  /** The cluster that the node belongs to; null: none. */
  readonly cluster: string | null;
  readonly open: OpenLedger | undefined;
}

/**
 * A simulated agent process: the real lease ledger with simulated timers and a simulated link. Times are true
 * time.
 */
export class SimAgent {
  readonly ledger: SimLedger;
  truth: GroundTruth;
  /** What is wrong with its time; undefined if nothing so far. */
  wrong: string | undefined;
  /** Time of the next clock reading. */
  tickAt = 0;
  /** When it next connects, or gets the next lease. */
  linkAt = 0;
  isLinked = false;
  readonly #history: History;
  readonly #host: SimHost;
  readonly #backoff: Backoff;
  readonly #random: () => number;
  #keptAt = 0;
  #isMember: boolean;

  constructor({ history, host, random, cluster, open = openLedger }: SimDeps, now: number) {
    this.#history = history;
    this.#host = host;
    this.#random = random;
    this.#backoff = new Backoff({}, random);
    const reading = host.read(now);
    const { entries, truth } = found(host, cluster);
    const { ledger, news } = open(entries, reading);
    this.ledger = ledger;
    this.truth = truth ?? noTruth(now, reading);
    this.#judge(afterReading(this.truth, this.#look(now, reading, news, false)));
    this.#isMember = this.ledger.machine.demands.gossip;
    this.#perform(news, now);
    this.keep(now);
    this.#schedule(now);
    this.linkAt = now + random() * connectMs;
  }

  tick(now: number): void {
    const reading = this.#host.read(now);
    const effects = this.ledger.tick(reading);
    this.#judge(afterReading(this.truth, this.#look(now, reading, effects, true)));
    this.#perform(effects, now);
    if (now - this.#keptAt >= this.#history.tickMs) this.keep(now);
    this.#schedule(now);
  }

  /** The controller can't be reached, or the link broke: schedules another attempt. */
  lost(now: number): void {
    this.isLinked = false;
    this.linkAt = now + this.#backoff.next(0, longestWait(this.ledger.machine.state));
  }

  /** The controller can't be reached until further notice. Attempts fail, and the waits between them grow. */
  waits(): void {
    for (let attempt = 0; attempt < 8; attempt += 1) this.#backoff.next();
    this.linkAt = Number.POSITIVE_INFINITY;
  }

  /** The link is open, but brings no lease until further notice. */
  linked(): void {
    this.#backoff.reset();
    this.isLinked = true;
    this.linkAt = Number.POSITIVE_INFINITY;
  }

  /** New leases are available. The controller checks every few seconds which nodes need one. */
  renews(now: number): void {
    if (this.isLinked) this.linkAt = Math.min(this.linkAt, now + this.#random() * grantMs);
  }

  /** The node left its cluster. */
  leaves(now: number): void {
    const effects = this.ledger.forget();
    this.truth = afterLeave(this.truth);
    this.isLinked = false;
    this.linkAt = Number.POSITIVE_INFINITY;
    this.#perform(effects, now);
    this.keep(now);
    this.#schedule(now);
  }

  /** The controller sent a lease, on a new link or as a renewal. */
  leased(lease: Lease, now: number): void {
    const reading = this.#host.read(now);
    if (!this.isLinked) this.#backoff.reset();
    this.isLinked = true;
    this.linkAt = now + Math.min(3600_000, (lease.expiresAt - lease.issuedAt) / 3);
    const effects = this.ledger.take(lease, reading);
    this.#judge(afterGrant(this.truth, lease, this.#look(now, reading, effects, true)));
    this.#perform(effects, now);
    this.keep(now);
    this.#schedule(now);
  }

  keep(now: number): void {
    this.#keptAt = now;
    this.#host.keep(this.ledger.entries, this.truth);
  }

  #schedule(now: number): void {
    const { tickMs, lateMs } = this.#history;
    const change = untilChange(this.ledger.machine, this.ledger.now);
    this.tickAt = now + Math.min(change, tickMs - lateMs) + this.#random() * lateMs;
  }

  #look(
    now: number,
    reading: ClockReading,
    effects: readonly LeaseEffect[],
    isWatched: boolean,
  ): ClockObservation {
    const hasAdopted = effects.some((effect) => effect.kind === 'log' && effect.event === 'adopted');
    return { now, reading, trusted: this.ledger.now, hasAdopted, isWatched };
  }

  #judge({ truth, wrong }: ReturnType<typeof afterReading>): void {
    this.truth = truth;
    this.wrong ??= wrong;
  }

  #perform(effects: readonly LeaseEffect[], now: number): void {
    for (const effect of effects) {
      if (effect.kind === 'renew') {
        this.isLinked = false;
        this.linkAt = Math.min(this.linkAt, now + connectMs);
      }
      if (effect.kind !== 'joinGossip' && effect.kind !== 'leaveGossip') continue;
      const joins = effect.kind === 'joinGossip';
      if (joins === this.#isMember) throw new Error(`${effect.kind} was repeated`);
      this.#isMember = joins;
    }
  }
}

/** The usable contents of the disk, as parsed from files and without a lease of another cluster. */
function found({ disk }: SimHost, cluster: string | null): Partial<Disk> {
  if (disk === undefined) return {};
  const entries = JSON.parse(JSON.stringify(disk.entries)) as LedgerEntries;
  if (entries.held === null || entries.held.lease.clusterId === cluster)
    return { entries, truth: disk.truth };
  return { entries: { ...entries, held: null }, truth: afterLeave(disk.truth) };
}
