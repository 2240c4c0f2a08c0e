import type { Logger } from '@shoal/common';
import { handlerOf } from '../steps/index.js';
import type { BegunStep, Journal } from './journal.js';

/** Deletes what only an undo of these steps would need. */
export async function forgetSteps(steps: readonly BegunStep[]): Promise<void> {
  for (const { type, undo } of steps) await handlerOf(type).forget?.(undo);
}

/**
 * Deletes the files of an attempt whose outcome is in the state. Errors are only logged: the outcome is
 * unaffected, and the next start tries again.
 */
export async function cleanUpAfter(journal: Journal, logger: Logger): Promise<void> {
  try {
    await forgetSteps(journal.begun());
    await journal.end();
  } catch (thrown) {
    logger.warn({ err: thrown }, 'removing the files of a finished attempt failed');
  }
}
