import { randomBytes } from 'node:crypto';
import type { FactorProof } from '@shoal/common';
import { TOTP } from 'otpauth';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { createSessions, loginWrong, sessionActor } from '../access/sessions.js';
import { createUsers } from '../access/users.js';
import { AccountFactors, type AccountFactorsDeps } from './account-factors.js';
import { LoginFactors, type PassedFactor } from './login-factors.js';

export const password = 'seven herrings in a row';

/** A user who is logged in, in a store in memory. */
export interface World {
  readonly parts: { -readonly [K in keyof AccountFactorsDeps]: AccountFactorsDeps[K] };
  readonly clock: { now: number };
  readonly account: AccountFactors;
  readonly actor: Actor;
  /** The step after the password. */
  pass(proof: FactorProof): Promise<PassedFactor>;
  newSession(kind?: 'browser' | 'cli'): Promise<Actor>;
  /** Adds an app, and moves the clock to its next code. */
  addApp(): Promise<{ secret: string; codes: readonly string[]; code: (offsetMs?: number) => string }>;
}

/** Matches an error. */
export const refused = (reason: string): { name: string; reason: string } => ({ name: 'ShoalError', reason });

/** What an authenticator app shows at this time. */
export const codeAt = (secret: string, timestamp: number): string =>
  new TOTP({ secret }).generate({ timestamp });

export async function createWorld(name = 'anna'): Promise<World> {
  const store = new MemoryStore();
  const clock = { now: Date.UTC(2027, 0, 1, 12) };
  const now = () => clock.now;
  const users = createUsers(store);
  const parts: World['parts'] = {
    users,
    sessions: createSessions(store, now),
    checkLogin: (who, typed) => (typed === password ? users.require(who) : Promise.reject(loginWrong())),
    timeline: { add: () => {} },
    sealingKey: randomBytes(32),
    consoleAddress: { url: 'https://shoal.example' },
    clusterName: 'harbor',
    isRequired: false,
    now,
  };
  await users.create({ name, role: 'admin', createdAt: 0 });
  const newSession: World['newSession'] = async (kind = 'browser') => {
    const user = await users.require(name);
    return sessionActor({ ...(await parts.sessions.create(user, { kind })), user }, { door: 'http' });
  };
  const account = new AccountFactors(parts);
  const actor = await newSession();
  return {
    parts,
    clock,
    account,
    actor,
    newSession,
    pass: async (proof) => new LoginFactors(parts).pass(await users.require(name), proof),
    async addApp() {
      const secret = (await account.add({ password, kind: 'app' }, actor)).app?.secret ?? '';
      const code = (offsetMs = 0) => codeAt(secret, now() + offsetMs);
      const codes = await account.confirm({ code: code() }, actor);
      clock.now += 30_000;
      return { secret, codes, code };
    },
  };
}
