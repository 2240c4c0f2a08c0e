import { outcomeUnknown, ShoalError } from '@shoal/common';

/** The error for a request that ended with its leader. */
export function interrupted(isRead: boolean): ShoalError {
  if (!isRead) return outcomeUnknown();
  return new ShoalError('leader-changed', 'The leader of the controllers stopped answering', {
    hint: 'Try again.',
  });
}

/** The error for a request that no leader has carried out. */
export function leaderUnavailable(
  why: string,
  hint = 'Try again. To see the controllers: shoal controller ls',
): ShoalError {
  return new ShoalError('leader-unavailable', why, { hint });
}

/** The answer to a forwarded request that can't be served here. It is never forwarded again. */
export function notLeading(name: string): ShoalError {
  return leaderUnavailable(`The controller ${name} isn't ready to lead`);
}

/** The error for requests to a controller that shuts down. */
export function stopping(): ShoalError {
  return new ShoalError('controller-stopping', 'The controller is stopping');
}
