import type { Transaction } from './store.js';

/** A change that is stored as part of another one's transaction. */
export interface StagedChange extends Required<Transaction> {
  /** Updates what is kept in memory. Call it as soon as the transaction has committed. */
  committed(): void;
}

/** Several changes as one. */
export function allStaged(all: readonly StagedChange[]): StagedChange {
  return {
    compare: all.flatMap(({ compare }) => compare),
    writes: all.flatMap(({ writes }) => writes),
    committed() {
      for (const one of all) one.committed();
    },
  };
}
