import type { Actor } from './actor.js';

/** Runs the controller's own operations, with their audit records. */
export interface Operations {
  call(name: string, input: unknown, actor: Actor, signal: AbortSignal): Promise<unknown>;
  watch(name: string, input: unknown, actor: Actor, signal: AbortSignal): AsyncIterable<unknown>;
}
