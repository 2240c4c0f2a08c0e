import type { ClockReading } from '@shoal/common';
import type { LedgerEntries } from '../lease-ledger.js';
import type { GroundTruth } from './truth.js';

/** Contents of the disk: the agent's data, and the truth at the time when it was saved. */
export interface Disk {
  readonly entries: LedgerEntries;
  readonly truth: GroundTruth;
}

/** True time at the start of every history, milliseconds since the epoch. */
export const beginning = 1_800_000_000_000;

/** A simulated host with clocks and a disk. */
export class SimHost {
  isOn = true;
  /** Writes fail. */
  isFull = false;
  disk: Disk | undefined;
  #snapshot: Disk | undefined;
  readonly #drift: number;
  #ahead = 0;
  #setAt = 0;
  #boots = 1;
  #bootAt = -3600_000;

  /** `drift`: how much the wall clock gains per millisecond. */
  constructor(drift: number) {
    this.#drift = drift;
  }

  get bootId(): string {
    return `boot-${this.#boots}`;
  }

  /** Sets the wall clock ahead of true time, milliseconds. */
  setClock(ahead: number, at: number): void {
    this.#ahead = ahead;
    this.#setAt = at;
  }

  boot(at: number): void {
    this.isOn = true;
    this.#boots += 1;
    this.#bootAt = at;
  }

  read(at: number): ClockReading {
    return {
      wall: beginning + at + this.#ahead + (at - this.#setAt) * this.#drift,
      bootId: this.bootId,
      bootTime: at - this.#bootAt,
      hostId: 'h',
    };
  }

  keep(entries: LedgerEntries, truth: GroundTruth): void {
    if (!this.isFull) this.disk = { entries, truth };
  }

  wipe(): void {
    if (!this.isOn) this.disk = undefined;
  }

  takeSnapshot(): void {
    this.#snapshot = this.disk;
  }

  restoreSnapshot(): void {
    if (!this.isOn && this.#snapshot !== undefined) this.disk = this.#snapshot;
  }
}
