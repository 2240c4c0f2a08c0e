import type { RenderedService, RenderedStep } from '../model/rendered.js';
import type { Rendering } from '../render/host-rendering.js';

/**
 * How far the running attempt is with a service. That decides how the service follows the members:
 *
 * - `untouched`, `restored`: with the manifest in force, in a side attempt that no rollback of the running one undoes.
 * - `observed` (its traffic is being judged), `changed`: with the new manifest, as part of the running attempt.
 * - `changing`: only its local proxies follow.
 * - `locked`: not at all.
 */
export type Stage = 'untouched' | 'restored' | 'observed' | 'changed' | 'changing' | 'locked';

/** How an attempt controls the updates that run beside it. */
export interface UpdateStages {
  factsChanged(): void;
  /** Resolves once no update of an earlier stage is in progress. */
  enter(service: string, stage: Stage): Promise<void>;
  /** Enters a stage only for the time of `work`. */
  within<T>(service: string, stage: Stage, work: () => Promise<T>): Promise<T>;
  /** The attempt has finished with this step. */
  passed(service: string, step: RenderedStep): void;
  /** Call it before a rollback restores files. The services that have any stay locked until they are `restored`. */
  leaveAttempt(): Promise<void>;
  /** What the attempt has applied; undefined if an earlier agent did that. */
  readonly rendering: Rendering | undefined;
  /** The service as the attempt should have it now. */
  latest(service: RenderedService): RenderedService;
}
