import { ShoalError } from '@shoal/common';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import { newSecret } from '../access/secrets.js';
import type { SsoDeps } from './deps.js';
import type { Challenge } from './provider.js';
import { type Sealed, sealedWith } from './sealed.js';

/** How long a person has for the provider's login page. */
export const attemptMs = 600_000;
/** The page is kept in a cookie, and proxies limit the size of headers. */
const longestPage = 1000;

/** A login in progress. */
export interface Attempt extends Challenge {
  readonly startedAt: number;
  /** The page to return to. */
  readonly page: string;
  /** The id of the browser's earlier session, whose cookie isn't sent on the way back from the provider. */
  readonly replaces: string | undefined;
}

/** The path, query and fragment of a page of the console. For anything else: `/`. */
export function localPage(wanted: string): string {
  const origin = 'https://console.invalid';
  if (!wanted.startsWith('/') || URL.parse(wanted, origin) === null) return '/';
  const url = new URL(wanted, origin);
  const page = `${url.pathname}${url.search}${url.hash}`;
  return url.origin === origin && !/^\/(\/|api\/)/.test(page) && page.length <= longestPage ? page : '/';
}

/** Logins in progress. Each is kept in an encrypted cookie, so starting one stores nothing on the controller. */
export class Attempts {
  readonly cookies: Sealed<Attempt>;
  readonly #used = new RateLimiter(1, attemptMs);
  readonly #now: () => number;

  constructor({ key, settings, now }: SsoDeps) {
    this.cookies = sealedWith(key, 'attempt', settings.issuer);
    this.#now = now;
  }

  create(page: string, replaces: string | undefined): Attempt {
    const challenge = { state: newSecret(), nonce: newSecret(), verifier: newSecret() };
    return { ...challenge, startedAt: this.#now(), page, replaces };
  }

  /** @throws ShoalError `sso-login-expired` unless the attempt is recent and unused */
  use(attempt: Attempt | undefined): Attempt {
    const now = this.#now();
    if (
      attempt === undefined ||
      now > attempt.startedAt + attemptMs ||
      this.#used.waitMs(attempt.state, now) > 0
    ) {
      throw new ShoalError(
        'sso-login-expired',
        'The login expired, was already used, or began in another browser',
      );
    }
    this.#used.count(attempt.state, now);
    return attempt;
  }
}
