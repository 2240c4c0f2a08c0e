import { ShoalError } from '../../base/errors/shoal-error.js';

/** The error for a change that was sent, but never answered. */
export function outcomeUnknown(): ShoalError {
  return new ShoalError(
    'change-outcome-unknown',
    'The controller stopped answering. The change may or may not have been made',
    {
      hint: 'Check the result before you repeat it. `shoal events` shows recent changes.',
    },
  );
}
