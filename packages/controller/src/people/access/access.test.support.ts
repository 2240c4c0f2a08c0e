import { scryptSync } from 'node:crypto';
import { createLogger, type Role } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { Account } from './account.js';
import { acceptInvitation } from './invitations.js';
import { createLogin, type Login } from './login.js';
import type { PasswordHash } from './password.js';
import { People } from './people.js';
import { createSessions, type Sessions, sessionActor } from './sessions.js';
import { createUsers, type User, type Users } from './users.js';

export const password = 'correct horse battery';
export const otherPassword = 'seven herrings in a row';
export const address = '192.0.2.1';
/** A caller with `admin-credentials.json`. */
export const root: Actor = { name: 'admin', role: 'admin', door: 'grpc' };

const cheap = { cost: 16, blockSize: 8, parallelization: 1 };
/** A hash of `password` that takes no time to check. */
export const cheapHash: PasswordHash = {
  algorithm: 'scrypt',
  ...cheap,
  salt: '',
  hash: scryptSync(password, '', 32, cheap).toString('base64'),
};

/** The parts of this folder, with a store in memory. */
export class Team {
  now = 1000;
  readonly events: string[] = [];
  readonly store: MemoryStore = new MemoryStore();
  readonly users: Users = createUsers(this.store);
  readonly sessions: Sessions = createSessions(this.store, () => this.now);
  readonly checkLogin: Login = createLogin(
    this.users,
    () => this.now,
    createLogger({ name: 'test', level: 'silent' }),
  );
  readonly #parts = {
    store: this.store,
    users: this.users,
    sessions: this.sessions,
    checkLogin: this.checkLogin,
    consoleAddress: { url: 'https://shoal.example' },
    timeline: { add: ({ text }: { text: string }) => void this.events.push(text) },
    now: () => this.now,
  };
  readonly people: People = new People(this.#parts);
  readonly account: Account = new Account(this.#parts);

  /** Starts a session. The first one creates the user, with `password`. */
  async logIn(name: string, role: Role = 'viewer'): Promise<Actor> {
    const user =
      (await this.users.get(name)) ??
      (await this.users.create({ name, role, password: cheapHash, createdAt: 0 }));
    const { session } = await this.sessions.create(user, { kind: 'browser' });
    return sessionActor({ session, user }, { door: 'http', address });
  }

  /** For each actor, whether its session is still valid. */
  areIn(...actors: Actor[]): Promise<boolean[]> {
    return Promise.all(
      actors.map(async ({ credential }) => (await this.sessions.get(credential?.id ?? '')) !== undefined),
    );
  }

  /** Sets a password with a link. */
  accept({ url }: { url: string }, chosen: string = otherPassword): Promise<User> {
    return acceptInvitation(
      this.store,
      { token: url.split('#')[1] ?? '', password: chosen, address },
      this.now,
    );
  }
}

/** `ok` or the reason of the error, for requests that run at the same time. Sorted. */
export async function outcomes(...requests: Promise<unknown>[]): Promise<string[]> {
  const settled = await Promise.allSettled(requests);
  return settled.map((one) => (one.status === 'fulfilled' ? 'ok' : one.reason.reason)).sort();
}

/** Matches an error with this reason. */
export function refusal(reason: string): { name: string; reason: string } {
  return { name: 'ShoalError', reason };
}
