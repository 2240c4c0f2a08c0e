import { ShoalError } from '@shoal/common';

/** Refuses a period that ends before it begins. */
export function checkRange(since: number | undefined, until: number | undefined): void {
  if (since === undefined || until === undefined || since <= until) return;
  const message = 'The period ends before it begins';
  throw new ShoalError('time-range-reversed', message, { problems: [{ path: '/since', message }] });
}
