import type { AttackView, ProtectionProviderView } from '@shoal/common';
import type { Route } from './request.js';

/** What Shoal has done at a provider and must undo. It is stored. */
export interface Change {
  /** `requested`: the provider may or may not have done it. `left-alone`: there is nothing to undo. */
  readonly phase: 'requested' | 'on' | 'left-alone';
  /** The security level to restore. */
  readonly previous?: string;
}

/** One attempt to bring a provider to the desired state. */
export interface Attempt extends Route {
  /** Null: the protection should be off. */
  readonly attack: AttackView | null;
  readonly change: Change | undefined;
  /** Stores the change durably. Undefined: there is none. */
  readonly remember: (change: Change | undefined) => Promise<void>;
  /** Adds an event. `text` continues a sentence that begins with the provider's name. */
  readonly report: (text: string) => void;
  /** Throws if this controller must no longer change anything. */
  readonly checkActive: () => void;
}

/** A protection service. */
export interface Provider extends Pick<ProtectionProviderView, 'name' | 'kind'> {
  /** Identifies its change in the store. */
  readonly id: string;
  /**
   * Does what is missing, or else checks the provider without changing anything. It can be repeated after a
   * failure at any point.
   *
   * @returns whether the provider was asked
   */
  align(attempt: Attempt): Promise<boolean>;
}

/** An answer that says that the provider did nothing. The message includes the remedy. */
export class Refusal extends Error {
  /** How long the provider asks to wait, ms. 0: waiting won't help. */
  readonly waitMs: number;

  constructor(message: string, waitMs = 0) {
    super(message);
    this.waitMs = waitMs;
  }
}
