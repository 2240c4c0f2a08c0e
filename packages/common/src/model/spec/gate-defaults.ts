import type { RolloutGate } from './spec.js';

/** Defaults of the gate. */
export const gateDefaults: Required<Omit<RolloutGate, 'observe' | 'accept' | 'unverified'>> & {
  /** How long the first batch of a rollout is observed, ms. */
  readonly firstObserveMs: number;
  /** How long the batches after it are observed, ms. */
  readonly laterObserveMs: number;
  /** Batches after this one aren't observed, so that rollouts over many nodes stay quick. */
  readonly observedBatches: number;
} = {
  maxErrorRateIncrease: 0.01,
  maxLatencyIncrease: 0.5,
  minRequests: 20,
  firstObserveMs: 10_000,
  laterObserveMs: 3000,
  observedBatches: 10,
};

/** Used without `rollout.nodeDeadline`. */
export const defaultNodeDeadline = '5m';
