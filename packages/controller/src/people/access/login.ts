import { ignoreDiskFull, type Logger, ShoalError } from '@shoal/common';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import { addressGroup } from './address-group.js';
import { hashPassword, isOutdated, verifyPassword } from './password.js';
import { loginWrong } from './sessions.js';
import { type User, type Users, userKey } from './users.js';

const windowMs = 5 * 60_000;
/** Allowed failures for one name from one address. */
const perPair = 10;
/** Allowed failures per name; higher, so that one address alone can't lock a user out. */
const perName = 50;
/** Allowed failures per address; high, because a whole office can share one. */
const perAddress = 100;

/** Checks a name and password sent from an address. */
export type Login = (name: string, password: string, address: string) => Promise<User>;

/**
 * Creates the check. It throws `unauthenticated` for a wrong name or password and for a disabled user, without
 * revealing which. After too many failures it throws `resource_exhausted` with the time to wait.
 */
export function createLogin(users: Users, now: () => number, logger: Logger): Login {
  const pairs = new RateLimiter(perPair, windowMs);
  const names = new RateLimiter(perName, windowMs);
  const addresses = new RateLimiter(perAddress, windowMs);
  return async (name, password, address) => {
    const at = now();
    const [who, where] = [userKey(name), addressGroup(address)];
    const pair = `${where} ${who}`;
    const limits = [
      [pairs, pair],
      [names, who],
      [addresses, where],
    ] as const;
    const wait = Math.max(...limits.map(([limiter, key]) => limiter.waitMs(key, at)));
    if (wait > 0) {
      throw new ShoalError('login-rate-limited', 'Too many failed logins', {
        hint: `Try again in ${Math.ceil(wait / 1000)} seconds.`,
      });
    }
    // Counted first, so that simultaneous attempts can't bypass the limit.
    for (const [limiter, key] of limits) limiter.count(key, at);
    const user = await users.get(name);
    if (!(await verifyPassword(password, user?.password)) || user === undefined || user.disabled) {
      logger.warn({ address }, 'login failed');
      throw loginWrong();
    }
    // Other failures stay counted, or anyone with an account could guess other passwords without limit.
    for (const [limiter, key] of limits) limiter.uncount(key, at);
    pairs.forget(pair);
    await rehash(users, user, password).catch(ignoreDiskFull);
    return user;
  };
}

/** Replaces a hash that has weaker parameters than new ones get. */
async function rehash(users: Users, user: User, typed: string): Promise<void> {
  const old = user.password;
  if (old === undefined || !isOutdated(old)) return;
  const password = await hashPassword(typed);
  await users.update(user, (present) =>
    present.password?.hash === old.hash ? { ...present, password } : undefined,
  );
}
