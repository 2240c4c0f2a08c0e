import type { OperationInput, OperationName, OperationOutput } from '@shoal/common';
import type { Actor } from './base/callers/actor.js';
import type { RunningController } from './controller.js';
import { logger } from './controller.test.support.js';
import { operations } from './features.js';
import type { CoreModules } from './leader-core.js';
import { createDispatcher } from './serve/operations/dispatcher.js';

/** Calls an operation with all checks, and with the controller's own audit log. */
export type Call = <N extends OperationName>(
  actor: Actor,
  name: N,
  input: OperationInput<N>,
) => Promise<OperationOutput<N>>;

export function callerOf({ parts }: RunningController): Call {
  const { store } = parts as unknown as CoreModules;
  const dispatcher = createDispatcher({ operations, parts, store, logger, now: Date.now });
  return (actor, name, input) => dispatcher.call(name, input, actor, new AbortController().signal) as never;
}
