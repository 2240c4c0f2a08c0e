/** Items that are sent together. */
export interface Batch<T> {
  readonly items: readonly T[];
  /** Called once each item was accepted or dropped. Otherwise, they are taken again after a restart. */
  done(): void | Promise<void>;
}

/** Data that was deleted before it was sent. */
export interface Gap {
  /** ms since the epoch. */
  readonly at: number;
  readonly text: string;
}

/** The data that waits for one destination. */
export interface Source<T> {
  /** How far the destination is behind. */
  readonly backlogMs: number;
  /** The next batch; undefined if nothing waits. The one before must be done. */
  take(): Promise<Batch<T> | undefined>;
  /** Called about once a second or more often, also while the destination fails. Never rejects. */
  maintain?(): Promise<void>;
  /** Never rejects. */
  close?(): Promise<void>;
}
