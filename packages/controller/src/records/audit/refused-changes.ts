import { ShoalError } from '@shoal/common';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import type { AuditRecord } from './audit.js';

const perMinute = 100;

type Request = Pick<AuditRecord, 'actor' | 'operation'>;
const keyOf = ({ actor, operation }: Request): string => `${operation} ${actor.name}`;

/**
 * Limits changes that are refused after their start was recorded, such as those outside a scope. Only requests
 * that are stopped before that can be condensed into counts.
 */
export class RefusedChanges {
  readonly #limiter = new RateLimiter(perMinute, 60_000);
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  count(request: Request): void {
    this.#limiter.count(keyOf(request), this.#now());
  }

  /** @throws ShoalError `refused-too-often` */
  check(request: Request): void {
    const waitMs = this.#limiter.waitMs(keyOf(request), this.#now());
    if (waitMs === 0) return;
    throw new ShoalError(
      'refused-too-often',
      `${request.operation} was refused ${perMinute} times in a minute`,
      {
        hint: `Check your rights with shoal whoami, and try again in ${Math.ceil(waitMs / 1000)} seconds.`,
      },
    );
  }
}
