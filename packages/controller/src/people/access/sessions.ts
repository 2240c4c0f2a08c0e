import { isDiskFull, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { ignoreUnwritable } from '../../base/store/ignore-unwritable.js';
import { getJson, listJson, putJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { hasFactor } from './factor-record.js';
import { rightsOf } from './rights.js';
import { hashOf, newSecret } from './secrets.js';
import { createUsers, type User, type Users } from './users.js';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** A session ends this long after its last use. */
const idleMs: number = 12 * hourMs;
/** A session ends this long after the login, unless it has its own expiry. */
export const absoluteMs: number = 7 * 24 * hourMs;
/** One more login ends the session that was unused for the longest time. */
export const maxSessionsPerUser = 50;
/** The last use is stored at most this often. */
const touchMs = 5 * minuteMs;
const longestClient = 200;

/** A login. Times are ms since the epoch. */
export interface Session {
  /** The hash of the cookie, or of the certificate's fingerprint. It can be shown. */
  readonly id: string;
  readonly kind: 'browser' | 'cli';
  /** The user's name. */
  readonly user: string;
  readonly userId: string;
  readonly createdAt: number;
  readonly usedAt: number;
  /** When the person last proved who they are. */
  readonly authenticatedAt: number;
  readonly expiresAt: number;
  /** The IP address of the login. */
  readonly address?: string;
  /** What the client calls itself, such as a User-Agent header. */
  readonly client?: string;
  /** The tokens of the single sign-on provider, sealed. */
  readonly providerTokens?: string;
}

/** What can be set at a login. */
export type SessionDetails = Partial<
  Omit<Session, 'id' | 'kind' | 'user' | 'userId' | 'createdAt' | 'usedAt'>
>;

export interface NewSession extends SessionDetails, Pick<Session, 'kind'> {
  /** For the CLI: its certificate's fingerprint. Default: a new secret, for a cookie. */
  readonly secret?: string;
}

/** A valid session, with the current record of its user. */
export interface ActiveSession {
  readonly session: Session;
  readonly user: User;
}

/** Stored logins, which survive a restart of the controller. */
export interface Sessions {
  /** @throws ShoalError `login-wrong` if the user was disabled, removed or got other credentials meanwhile */
  create(user: User, details: NewSession): Promise<{ readonly secret: string; readonly session: Session }>;
  /** The valid session for a cookie or a fingerprint. `touch`: counts as use. */
  find(
    kind: Session['kind'],
    secret: string,
    options: { readonly touch: boolean },
  ): Promise<ActiveSession | undefined>;
  /** The valid session with this id. An id proves nothing about the caller. */
  get(id: string): Promise<ActiveSession | undefined>;
  /** @throws ShoalError `account-needed` if the caller isn't a person, `not-logged-in` */
  ofActor(actor: Actor): Promise<ActiveSession>;
  /** The unexpired sessions of one user or of all, most recently used first. */
  list(user?: Pick<User, 'id'>): Promise<Session[]>;
  /** Changes a session by compare-and-set. Returns undefined if it was ended. */
  update(id: string, change: (session: Session) => Session | undefined): Promise<Session | undefined>;
  end(id: string): Promise<void>;
  /** Ends a user's sessions, and returns their number. */
  endAll(user: Pick<User, 'id'> | 'everyone', options?: { readonly except?: string }): Promise<number>;
  /** Deletes expired sessions. */
  prune(): Promise<void>;
}

/** The caller behind a session, with the user's current rights. */
export function sessionActor({ session, user }: ActiveSession, from: Pick<Actor, 'door' | 'address'>): Actor {
  return {
    ...from,
    name: user.name,
    accountId: user.id,
    ...rightsOf(user),
    credential: { kind: 'session', id: session.id },
  };
}

/** When a session ends if it isn't used again. */
export function endOf(session: Session): number {
  return Math.min(session.expiresAt, session.usedAt + idleMs);
}

/** The error for every refused password, so that it reveals nothing about the user. */
export function loginWrong(): ShoalError {
  return new ShoalError('login-wrong', 'Wrong user name or password');
}

/** The sessions of a store. Holds no state of its own. */
export function createSessions(store: Store, now: () => number): Sessions {
  return new StoredSessions(store, now);
}

const keyOf = (id: string) => `${keys.sessions}${id}`;
const deletion = ({ id }: Pick<Session, 'id'>): Write => ({ type: 'delete', key: keyOf(id) });

class StoredSessions implements Sessions {
  readonly #store: Store;
  readonly #users: Users;
  readonly #now: () => number;

  constructor(store: Store, now: () => number) {
    this.#store = store;
    this.#users = createUsers(store);
    this.#now = now;
  }

  async create(user: User, { secret = newSecret(), client, ...details }: NewSession) {
    const at = this.#now();
    const session: Session = {
      authenticatedAt: at,
      expiresAt: at + absoluteMs,
      ...details,
      ...(client ? { client: client.slice(0, longestClient).replace(/\p{C}/gu, '') } : {}),
      id: hashOf(secret),
      user: user.name,
      userId: user.id,
      createdAt: at,
      usedAt: at,
    };
    const loggedIn = (present: User): User => {
      if (present.disabled || present.passwordChangedAt !== user.passwordChangedAt) throw loginWrong();
      if (hasFactor(present.secondFactor) && !hasFactor(user.secondFactor)) throw loginWrong();
      return { ...present, lastLoginAt: at };
    };
    await this.#users
      .update(user, loggedIn, { writes: [putJson(keyOf(session.id), session)] })
      .catch(explainFailedLogin);
    const others = (await this.list(user)).filter(({ id }) => id !== session.id);
    await this.#delete(others.slice(maxSessionsPerUser - 1));
    return { secret, session };
  }

  async find(kind: Session['kind'], secret: string, { touch }: { readonly touch: boolean }) {
    const active = await this.get(hashOf(secret));
    // A fingerprint is public, so it must not work as a cookie.
    if (active?.session.kind !== kind) return undefined;
    const touched = (session: Session) =>
      this.#now() - session.usedAt > touchMs ? { ...session, usedAt: this.#now() } : undefined;
    if (touch && touched(active.session))
      await this.update(active.session.id, touched).catch(ignoreUnwritable);
    return active;
  }

  async get(id: string) {
    const session = (await getJson<Session>(this.#store, keyOf(id)))?.value;
    if (session === undefined) return undefined;
    const user = await this.#users.get(session.user);
    if (user?.id === session.userId && !user?.disabled && this.#lasts(session)) return { session, user };
    await this.end(id).catch(ignoreUnwritable);
    return undefined;
  }

  async ofActor({ credential }: Actor) {
    if (credential?.kind !== 'session') {
      throw new ShoalError('account-needed', "These credentials don't belong to a user", {
        hint: 'Log in with your own account first: shoal login',
      });
    }
    const active = await this.get(credential.id);
    if (active !== undefined) return active;
    throw new ShoalError('not-logged-in', 'Your session has ended', { hint: 'Log in again.' });
  }

  async list(user?: Pick<User, 'id'>) {
    return (await this.#all())
      .filter((session) => (user === undefined || session.userId === user.id) && this.#lasts(session))
      .sort((a, b) => b.usedAt - a.usedAt);
  }

  update(id: string, change: (session: Session) => Session | undefined) {
    return updateJson<Session>(this.#store, keyOf(id), (present) => present && change(present));
  }

  end(id: string) {
    return this.#delete([{ id }]);
  }

  async endAll(user: Pick<User, 'id'> | 'everyone', { except }: { readonly except?: string } = {}) {
    const ended = (await this.#all()).filter(
      ({ id, userId }) => (user === 'everyone' || userId === user.id) && id !== except,
    );
    await this.#delete(ended);
    return ended.filter((session) => this.#lasts(session)).length;
  }

  async prune() {
    await this.#delete((await this.#all()).filter((session) => !this.#lasts(session)));
  }

  #all(): Promise<Session[]> {
    return listJson<Session>(this.#store, keys.sessions);
  }

  #lasts(session: Session): boolean {
    return this.#now() < endOf(session) && session.createdAt <= this.#now() + hourMs;
  }

  async #delete(sessions: readonly Pick<Session, 'id'>[]): Promise<void> {
    const perTransaction = 100;
    for (let start = 0; start < sessions.length; start += perTransaction)
      await this.#store.transact({ writes: sessions.slice(start, start + perTransaction).map(deletion) });
  }
}

/** Throws the error for a login whose write to the user's record failed. */
export function explainFailedLogin(cause: unknown): never {
  if (ShoalError.from(cause).reason === 'user-not-found') throw loginWrong();
  if (!isDiskFull(cause) || ShoalError.from(cause).reason === 'etcd-full') throw cause;
  throw new ShoalError('controller-disk-full', "You can't log in while the controller's disk is full", {
    hint: 'Free some space on its host, then try again. To see which disk it is: shoal status',
    cause,
  });
}
