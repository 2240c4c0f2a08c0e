import type { ShoalError } from '@shoal/common';

/** Log fields for an error after which an attempt is repeated in `waitMs`. */
export function retryFields({ code, message, hint }: ShoalError, waitMs: number): object {
  return { code, reason: message, hint, retryInMs: Math.round(waitMs) };
}
