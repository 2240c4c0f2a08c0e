import type { AgentStop } from './agent-stop.js';

/** What ends an attempt early. */
export interface AttemptSignals extends Pick<AgentStop, 'stopping' | 'ending'> {
  /** Another manifest is requested: waits end, no further step starts, and all changes are rolled back. */
  readonly superseded: AbortSignal;
  /** Ends waits: `stopping` or `superseded`. */
  readonly wakes: AbortSignal;
}

/** For rollbacks: a newer manifest doesn't stop them. */
export const neverSuperseded: AbortSignal = new AbortController().signal;

/** The reason of `superseded` if the newer offer only asks for what ran before the attempt. */
export const returnsToRunning = 'return';

/** Follows `superseded`, unless its reason is `returnsToRunning`. */
export function unlessReturning(superseded: AbortSignal): AbortSignal {
  const controller = new AbortController();
  const follow = (): void => {
    if (superseded.reason !== returnsToRunning) controller.abort();
  };
  if (superseded.aborted) follow();
  else superseded.addEventListener('abort', follow, { once: true });
  return controller.signal;
}

export function attemptSignals(
  { stopping, ending }: Pick<AgentStop, 'stopping' | 'ending'>,
  superseded: AbortSignal,
): AttemptSignals {
  return { stopping, ending, superseded, wakes: AbortSignal.any([stopping, superseded]) };
}

/** The attempt was stopped because the agent is stopping. The next agent resumes it. */
export class Interrupted extends Error {
  constructor() {
    super('the agent is stopping');
    this.name = 'Interrupted';
  }
}

/** The attempt was abandoned because another manifest is requested. Its changes must be rolled back. */
export class Superseded extends Error {
  constructor() {
    super('another revision was requested');
    this.name = 'Superseded';
  }
}

/** Throws Interrupted if the agent is stopping, Superseded if another manifest is requested. */
export function throwIfStopped({ stopping, superseded }: AttemptSignals): void {
  if (stopping.aborted) throw new Interrupted();
  if (superseded.aborted) throw new Superseded();
}
