import { type Logger, ShoalError } from '@shoal/common';
import { RateLimiter } from '../store/rate-limiter.js';
import { verifyPassword } from './password.js';
import type { User, Users } from './users.js';

const windowMs = 5 * 60_000;
/** Allowed failures per address. */
const perAddress = 10;
/** Allowed failures per user from all addresses; higher, so that one address alone can't lock a user out. */
const perUser = 50;

/** Checks a name and password sent from an address. */
export type Login = (name: string, password: string, address: string) => Promise<User>;

/**
 * Creates the check. It throws `unauthenticated` for a wrong name or password, without revealing which, even
 * by its duration. After too many failures it throws `resource_exhausted` with the time to wait.
 */
export function createLogin(users: Users, now: () => number, logger: Logger): Login {
  const addresses = new RateLimiter(perAddress, windowMs);
  const names = new RateLimiter(perUser, windowMs);
  return async (name, password, address) => {
    const wait = Math.max(addresses.waitMs(address, now()), names.waitMs(name, now()));
    if (wait > 0) {
      throw new ShoalError('login-rate-limited', 'Too many failed logins', {
        hint: `Try again in ${Math.ceil(wait / 1000)} seconds.`,
      });
    }
    // Counted first, so that simultaneous attempts can't bypass the limit.
    addresses.count(address, now());
    names.count(name, now());
    const user = await users.get(name.slice(0, 64));
    if (await verifyPassword(password, user?.password)) {
      addresses.forget(address);
      names.forget(name);
      if (user !== undefined) return user;
    }
    logger.warn({ address }, 'login failed');
    throw new ShoalError('login-wrong', 'Wrong user name or password');
  };
}
