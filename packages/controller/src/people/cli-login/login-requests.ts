import { randomInt } from 'node:crypto';
import { ShoalError } from '@shoal/common';
import { decodeJson, getJson, putJson, type Stored } from '../../base/store/json.js';
import type { Store, Write } from '../../base/store/store.js';

export const cliLoginsPrefix = 'cli-logins/';

/** How long a request can be approved and collected, ms. */
export const requestMs: number = 10 * 60_000;
/** Anyone can start a request, so their number is limited. */
export const maxRequests = 500;
/** No vowels, so that codes form no words (RFC 8628, section 6.1). Eight of them have 34 bits. */
const letters = 'BCDFGHJKLMNPQRSTVWXZ';

/** A `shoal login` in progress. */
export interface LoginRequest {
  readonly code: string;
  readonly secretHash: string;
  readonly csrPem: string;
  readonly client: string;
  readonly address: string;
  readonly createdAt: number;
  /** `session`: the id of the browser's session that decided. */
  readonly decision?: { readonly result: 'approved' | 'denied'; readonly session: string };
}

function newCode(): string {
  const half = () => Array.from({ length: 4 }, () => letters[randomInt(letters.length)]).join('');
  return `${half()}-${half()}`;
}

function keyOf(code: string): string {
  return (
    cliLoginsPrefix +
    code
      .normalize('NFKC')
      .toUpperCase()
      .replace(/[^A-Z]/g, '')
      .slice(0, 40)
  );
}

/** The logins in progress, by their codes. */
export class LoginRequests {
  readonly #store: Store;
  readonly #now: () => number;

  constructor(store: Store, now: () => number) {
    this.#store = store;
    this.#now = now;
  }

  #isOpen({ createdAt }: LoginRequest): boolean {
    return Math.abs(this.#now() - createdAt) < requestMs;
  }

  /**
   * Stores a request and deletes expired ones. Returns its code.
   * @throws ShoalError `resource_exhausted` if too many are open
   */
  async add(fields: Omit<LoginRequest, 'code' | 'createdAt'>): Promise<string> {
    const all = await this.#store.list(cliLoginsPrefix);
    const expired = all.filter((entry) => !this.#isOpen(decodeJson(entry)));
    if (all.length - expired.length >= maxRequests) {
      throw new ShoalError('cli-login-rate-limited', 'Too many logins are waiting for approval', {
        hint: 'Try again in a few minutes.',
      });
    }
    const code = newCode();
    const { committed } = await this.#store.transact({
      compare: [{ key: keyOf(code), modRevision: 0 }],
      writes: [
        ...expired.slice(0, 99).map(({ key }): Write => ({ type: 'delete', key })),
        putJson(keyOf(code), { ...fields, code, createdAt: this.#now() }),
      ],
    });
    return committed ? code : this.add(fields);
  }

  /** The request with this code as a person typed it; undefined if it is unknown or has expired. */
  async find(code: string): Promise<Stored<LoginRequest> | undefined> {
    const found = await getJson<LoginRequest>(this.#store, keyOf(code));
    return found !== undefined && this.#isOpen(found.value) ? found : undefined;
  }

  /** Replaces a request, or deletes it if `next` is undefined. False if it has changed since it was read. */
  async replace(
    { value, modRevision }: Stored<LoginRequest>,
    next: LoginRequest | undefined,
  ): Promise<boolean> {
    const key = keyOf(value.code);
    const write: Write = next === undefined ? { type: 'delete', key } : putJson(key, next);
    return (await this.#store.transact({ compare: [{ key, modRevision }], writes: [write] })).committed;
  }
}
