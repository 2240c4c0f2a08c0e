import {
  type ClockEvent,
  type ClockReading,
  createTrustedClock,
  describeClockDoubt,
  describeClockEvent,
  formatDuration,
  type Lease,
  longestLeaseMs,
  ShoalError,
  type TrustedClock,
  type TrustedClockState,
} from '@shoal/common';
import { describeLease } from './lease-effects.js';
import { startMachine, stepLease } from './lease-machine.js';
import type { HeldLease, LeaseEffect, LeaseMachine, LeaseMessage } from './lease-states.js';
import { followClock, type LeaseTerm } from './lease-term.js';

/** What is stored of the ledger. Times are trusted time, milliseconds since the epoch. */
export interface LedgerEntries {
  /** The lease and its term; null if there is none. */
  readonly held: LeaseTerm | null;
  /** Cluster and serial of the last lease, even after that is forgotten; '' and 0 if there was none. */
  readonly clusterId: string;
  readonly serial: number;
  readonly clock: TrustedClockState;
}

/** Accepted difference between the controller's clock and this node's, milliseconds; less for short terms. */
const agreedWithinMs = 10 * 60_000;
/** The term to judge clock jumps by while there is no lease, milliseconds. */
const usualTermMs = 7 * 24 * 3600_000;

/**
 * The node's lease, its state, and trusted time. It has no file, timer or clock: the owner passes clock
 * readings and performs the returned effects.
 */
export class LeaseLedger {
  readonly #clock: TrustedClock;
  #held: LedgerEntries['held'];
  #clusterId: string;
  #serial: number;
  #machine: LeaseMachine;
  #refusal = '';
  /** How far the controller's clock was ahead of this host's clock at the last lease; 0: they agreed. */
  #differs = 0;

  /** `clock`: restored from the entries, if any, and updated to the start time. */
  constructor(clock: TrustedClock, entries?: Pick<LedgerEntries, 'held' | 'clusterId' | 'serial'>) {
    this.#clock = clock;
    this.#held = entries?.held ?? null;
    this.#clusterId = entries?.clusterId ?? '';
    this.#serial = entries?.serial ?? 0;
    this.#machine = startMachine(heldLease(this.#held), clock.now, this.#claimed);
  }

  /** The current state. */
  get machine(): LeaseMachine {
    return this.#machine;
  }

  get lease(): Lease | undefined {
    return this.#held?.lease;
  }

  /** Trusted time of the last reading, milliseconds since the epoch. */
  get now(): number {
    return this.#clock.now;
  }

  get entries(): LedgerEntries {
    return {
      held: this.#held,
      clusterId: this.#clusterId,
      serial: this.#serial,
      clock: this.#clock.state,
    };
  }

  /** Serial of the last lease from this cluster; 0: none, or another cluster sent one since. */
  lastSerial(clusterId: string): number {
    return clusterId === this.#clusterId ? this.#serial : 0;
  }

  /** Updates the time. Call it every minute, and after `untilChange`. */
  tick(reading: ClockReading): readonly LeaseEffect[] {
    const news = this.#lookAt(reading);
    return [...news, ...this.#step({ kind: 'tick' })];
  }

  /**
   * Accepts a lease with a verified signature from the controller. Throws `permission_denied` if it isn't
   * newer than the last one, and `invalid_input` for an impossible term.
   */
  take(lease: Lease, reading: ClockReading): readonly LeaseEffect[] {
    const news = this.#lookAt(reading);
    try {
      this.#check(lease);
    } catch (thrown) {
      this.#refusal = ShoalError.from(thrown).message;
      throw thrown;
    }
    this.#refusal = '';
    const termMs = Math.min(lease.expiresAt - lease.issuedAt, longestLeaseMs);
    const agreed = Math.min(agreedWithinMs, termMs / 12);
    const didAgree = this.#differs === 0;
    const apart = lease.issuedAt - reading.wall;
    this.#differs = Math.abs(apart) > agreed ? apart : 0;
    this.#clock.agree(lease.issuedAt, reading, termMs);
    const warning = didAgree && this.#differs !== 0 ? [differs(this.#differs)] : [];
    // The term starts on arrival, independent of both clocks, because a lease is sent as soon as it is
    // granted.
    const startsAt = this.#clock.now;
    this.#clusterId = lease.clusterId;
    this.#serial = lease.serial;
    const aheadMs = Math.max(0, reading.wall - startsAt);
    this.#held = { lease, startsAt, endsAt: startsAt + termMs, aheadMs };
    const taken = heldLease(this.#held);
    return [...news, ...warning, ...(taken === null ? [] : this.#step({ kind: 'lease', lease: taken }))];
  }

  /** The node left its cluster, so its lease is void. Time and `serial` are kept in case it returns. */
  forget(): readonly LeaseEffect[] {
    this.#held = null;
    this.#refusal = '';
    return this.#step({ kind: 'forget' });
  }

  /** The state in sentences for people. */
  describe(): string {
    return [describeLease(this.#machine, this.#clock.now), ...this.#doubts()].join('; ');
  }

  /** What somebody should fix, in sentences for people. A node that never had a lease doesn't lack one. */
  warnings(): string[] {
    const { state, lease } = this.#machine;
    const isFine = lease === null || state === 'active' || state === 'restored';
    return [...(isFine ? [] : [describeLease(this.#machine, this.#clock.now)]), ...this.#doubts()];
  }

  #doubts(): string[] {
    const sentences: string[] = [];
    if (this.#refusal !== '') sentences.push(`the last lease was rejected: ${this.#refusal}`);
    if (this.#differs !== 0) sentences.push(differs(this.#differs).text);
    const { doubt } = this.#clock;
    if (doubt !== null) sentences.push(describeClockDoubt(doubt));
    return sentences;
  }

  /**
   * The wall clock's time while it is further ahead than when the lease arrived and isn't accepted yet;
   * otherwise trusted time.
   */
  get #claimed(): number {
    const { now, doubt } = this.#clock;
    return doubt?.kind === 'ahead' ? now + Math.max(0, doubt.byMs - (this.#held?.aheadMs ?? 0)) : now;
  }

  get #termMs(): number {
    return termOf(this.#held);
  }

  #lookAt(reading: ClockReading): LeaseMessage[] {
    const events = this.#clock.tick(reading, this.#termMs);
    if (this.#held !== null) this.#held = followClock(this.#held, events, reading.wall - this.#clock.now);
    this.#machine = { ...this.#machine, lease: heldLease(this.#held) };
    return clockNews(events);
  }

  #check({ clusterId, serial, issuedAt, expiresAt, graceMs }: Lease): void {
    if (
      !Number.isSafeInteger(serial) ||
      ![issuedAt, expiresAt, graceMs].every(Number.isFinite) ||
      graceMs < 0
    )
      throw new ShoalError('lease-malformed', 'the lease has no valid serial or times');
    const last = this.lastSerial(clusterId);
    if (serial <= last) {
      const message = `lease ${serial} is not newer than lease ${last}, which this node already received`;
      throw new ShoalError('lease-outdated', message);
    }
    if (expiresAt <= issuedAt)
      throw new ShoalError('lease-malformed', `lease ${serial} expires before it starts`);
  }

  #step(input: Parameters<typeof stepLease>[1]): readonly LeaseEffect[] {
    const { machine, effects } = stepLease(this.#machine, input, this.#clock.now, this.#claimed);
    this.#machine = machine;
    return effects;
  }
}

/**
 * Opens the stored ledger at the time of this reading. Returns only messages about the clock, because the agent
 * starts in the state that the lease demands. `clock`: for simulations.
 */
export function openLedger(
  kept: LedgerEntries | undefined,
  reading: ClockReading,
  clock: TrustedClock = createTrustedClock(kept?.clock, reading),
): { readonly ledger: LeaseLedger; readonly news: readonly LeaseMessage[] } {
  const held = kept?.held ?? null;
  const events = clock.tick(reading, termOf(held));
  const followed = held === null ? null : followClock(held, events, reading.wall - clock.now);
  const entries = kept === undefined ? kept : { ...kept, held: followed };
  return { ledger: new LeaseLedger(clock, entries), news: clockNews(events) };
}

function termOf(held: LedgerEntries['held']): number {
  return held === null ? usualTermMs : held.endsAt - held.startsAt;
}

function heldLease(held: LedgerEntries['held']): HeldLease | null {
  if (held === null) return null;
  const { serial, tier, limits, licenseId, licenseExpiresAt, graceMs } = held.lease;
  const { startsAt, endsAt } = held;
  // A grace period can't be longer than the longest term.
  const grace = Math.min(graceMs, longestLeaseMs);
  return { serial, tier, limits, startsAt, endsAt, graceMs: grace, licenseId, licenseExpiresAt };
}

function clockNews(events: readonly ClockEvent[]): LeaseMessage[] {
  return events.map((event) => ({
    kind: 'log',
    level: event.kind === 'set-right' ? 'info' : 'warn',
    text: describeClockEvent(event),
    event: event.kind,
  }));
}

/** A lease carries trusted time, which lags for an hour after an outage, and is renewed within another hour. */
function differs(byMs: number): { kind: 'log'; level: 'warn'; text: string } {
  const side = byMs > 0 ? 'ahead of' : 'behind';
  const advice =
    byMs > 0
      ? 'check both clocks'
      : 'this is expected for up to two hours after an outage of the controller; otherwise check both clocks';
  const text = `the controller's time in the last lease was ${formatDuration(Math.round(Math.abs(byMs) / 1000) * 1000)} ${side} this host's clock; leases stay valid; ${advice}`;
  return { kind: 'log', level: 'warn', text };
}
