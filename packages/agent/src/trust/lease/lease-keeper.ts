import {
  type ClockReading,
  type Lease,
  type LeaseState,
  type Logger,
  readClock,
  type SignedDocument__Output,
} from '@shoal/common';
import { LeaseFile } from './lease-file.js';
import { type LeaseLedger, openLedger } from './lease-ledger.js';
import { untilChange } from './lease-machine.js';
import type { LeaseDemands, LeaseEffect, LeaseMessage } from './lease-states.js';
import { type LeaseTrust, verifyLease } from './verify-lease.js';

/** An effect of the lease other than a message. */
export type LeaseAction = Exclude<LeaseEffect, { readonly kind: 'log' }>;

/** What the keeper needs. */
export interface LeaseKeeperOptions {
  readonly dataDir: string;
  readonly logger: Logger;
  /** Reads the host's clocks. Default: this host's. */
  readonly read?: () => ClockReading;
  perform(action: LeaseAction): void;
  /** The state or its description changed. Called after the effects were performed. */
  changed(): void;
}

/** State of the lease for people. Times are milliseconds since the epoch. */
export interface LeaseSummary {
  readonly state: LeaseState;
  /** The limits that apply here. */
  readonly tier: string;
  readonly limits: Readonly<Record<string, number>>;
  /** End of the term in trusted time; null if there is no lease. */
  readonly expiresAt: number | null;
  /** Until then the lease's limits remain in force. */
  readonly graceEndsAt: number | null;
  readonly licenseId: string | null;
  readonly licenseExpiresAt: number | null;
  readonly serial: number | null;
  /** Trusted time at the last `tick`, and how far this host's clock was ahead of it, milliseconds. */
  readonly trustedTime: number;
  readonly clockAheadMs: number;
  /** Sentences about the state, the last rejected lease, and clock problems. */
  readonly detail: string;
  /** The sentences that need attention; empty if there are none. */
  readonly warnings: readonly string[];
}

/** Longest time between two clock readings, and between two saves, milliseconds. */
export const tickMs: number = 60_000;

/** Stores the node's lease, updates its state over time, and has its effects performed. */
export class LeaseKeeper {
  readonly #options: LeaseKeeperOptions;
  readonly #file: LeaseFile;
  readonly #read: () => ClockReading;
  /** The wall clock at the last reading. */
  #wall = 0;
  #ledger: LeaseLedger;
  #document: SignedDocument__Output | undefined;
  #timer: NodeJS.Timeout | undefined;
  #recordedAt = Number.NEGATIVE_INFINITY;
  #stopped = false;

  constructor(options: LeaseKeeperOptions) {
    this.#options = options;
    this.#file = new LeaseFile(options.dataDir, options.logger);
    this.#read = () => {
      const reading = (options.read ?? readClock)();
      this.#wall = reading.wall;
      return reading;
    };
    this.#ledger = openLedger(undefined, this.#read()).ledger;
  }

  /**
   * Loads the stored lease. `trust`: whose leases are valid; without it (standalone) there is none. Performs
   * no effects: use `demands`.
   */
  async start(trust: LeaseTrust | undefined): Promise<void> {
    const kept = await this.#file.read(trust);
    this.#document = kept?.document;
    const { ledger, news } = openLedger(kept?.entries, this.#read());
    this.#ledger = ledger;
    for (const message of news) this.#log(message);
    this.#wait();
    void this.#record();
    const { state, warnings, detail } = this.summary;
    const { logger } = this.#options;
    if (warnings.length > 0) logger.warn({ state }, detail);
    else if (state !== 'active') logger.info({ state }, detail);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    // The next start determines the effects again.
    this.#ledger.tick(this.#read());
    await this.#record();
  }

  /**
   * Accepts a lease from the controller. It is in force when this returns, and saved when the promise
   * resolves. Throws `permission_denied` if it has another key, cluster or node or isn't newer than the last
   * one, and `invalid_input` if it can't be understood.
   */
  accept(document: SignedDocument__Output, trust: LeaseTrust): Promise<void> {
    let effects: readonly LeaseEffect[];
    try {
      effects = this.#ledger.take(verifyLease(document, trust), this.#read());
    } finally {
      this.#options.changed();
    }
    this.#document = document;
    this.#follow(effects);
    return this.#record();
  }

  /** The node left its cluster, so its lease is deleted. */
  async forget(): Promise<void> {
    this.#document = undefined;
    this.#follow(this.#ledger.forget());
    await this.#record();
  }

  /** Reads the clock now; this also happens regularly. */
  tick(): void {
    if (this.#stopped) return;
    const before = this.state;
    this.#follow(this.#ledger.tick(this.#read()));
    const isOld = this.#ledger.now - this.#recordedAt >= tickMs || this.#ledger.now < this.#recordedAt;
    if (before !== this.state || isOld) void this.#record();
  }

  /** What the lease requires now. */
  get demands(): LeaseDemands {
    return this.#ledger.machine.demands;
  }

  get state(): LeaseState {
    return this.#ledger.machine.state;
  }

  /** The lease in any state. */
  get lease(): Lease | undefined {
    return this.#ledger.lease;
  }

  /** Serial of the last accepted lease from this cluster, even if it was deleted; 0: none yet. */
  lastSerial(clusterId: string): number {
    return this.#ledger.lastSerial(clusterId);
  }

  /** The state for people. */
  get summary(): LeaseSummary {
    const { machine, now } = this.#ledger;
    const { lease, state, demands } = machine;
    return {
      state,
      ...demands.grant,
      expiresAt: lease?.endsAt ?? null,
      graceEndsAt: lease === null ? null : lease.endsAt + lease.graceMs,
      licenseId: lease?.licenseId ?? null,
      licenseExpiresAt: lease?.licenseExpiresAt ?? null,
      serial: lease?.serial ?? null,
      trustedTime: now,
      clockAheadMs: this.#wall - now,
      detail: this.#ledger.describe(),
      warnings: this.#ledger.warnings(),
    };
  }

  #follow(effects: readonly LeaseEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'log') this.#log(effect);
      else this.#options.perform(effect);
    }
    if (effects.length > 0) this.#options.changed();
    this.#wait();
  }

  #log({ level, text }: LeaseMessage): void {
    this.#options.logger[level]({ state: this.state }, text);
  }

  /** Schedules the next reading. */
  #wait(): void {
    clearTimeout(this.#timer);
    if (this.#stopped) return;
    const wait = Math.min(untilChange(this.#ledger.machine, this.#ledger.now), tickMs);
    // A timer may fire slightly early by another clock.
    this.#timer = setTimeout(() => this.tick(), Math.max(Math.ceil(wait), 20));
    this.#timer.unref();
  }

  async #record(): Promise<void> {
    this.#recordedAt = this.#ledger.now;
    await this.#file.write(this.#ledger.entries, this.#document);
  }
}
