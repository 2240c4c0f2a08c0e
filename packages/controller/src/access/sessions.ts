import { ignoreDiskFull, isDiskFull, ShoalError } from '@shoal/common';
import { decodeJson, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store } from '../store/store.js';
import { hashOf, newSecret } from './secrets.js';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** A session ends this long after its last use. */
export const idleMs: number = 12 * hourMs;
/** A session always ends this long after the login. */
export const absoluteMs: number = 7 * 24 * hourMs;
/** The last use is stored at most this often. */
const touchMs = 5 * minuteMs;

/** A login. Only the browser knows its id; the store has the hash as key. Times are ms since the epoch. */
interface Session {
  readonly user: string;
  readonly createdAt: number;
  readonly usedAt: number;
}

const prefix = keys.sessions;

/** Stored logins, which survive a restart of the controller. */
export interface Sessions {
  /** Returns the secret id for the cookie. */
  create(user: string): Promise<string>;
  /** The user's name while the session is valid. `touch`: counts as use. */
  userOf(id: string, options: { readonly touch: boolean }): Promise<string | undefined>;
  end(id: string): Promise<void>;
  /** Deletes ended sessions. */
  prune(): Promise<void>;
}

export function createSessions(store: Store, now: () => number): Sessions {
  const lasts = ({ createdAt, usedAt }: Session) =>
    now() < createdAt + absoluteMs && now() < usedAt + idleMs && createdAt <= now() + hourMs;
  const remove = async (key: string) => {
    await store.transact({ writes: [{ type: 'delete', key }] });
  };
  return {
    async create(user) {
      const id = newSecret();
      const session: Session = { user, createdAt: now(), usedAt: now() };
      await store.transact({ writes: [putJson(`${prefix}${hashOf(id)}`, session)] }).catch(explainFullDisk);
      return id;
    },
    async userOf(id, { touch }) {
      const key = `${prefix}${hashOf(id)}`;
      const entry = await store.get(key);
      if (entry === undefined) return undefined;
      const session = decodeJson<Session>(entry);
      if (!lasts(session)) {
        await remove(key).catch(ignoreDiskFull);
        return undefined;
      }
      if (touch && now() - session.usedAt > touchMs) {
        // Compared, so that a session that was just ended isn't restored.
        await store
          .transact({
            compare: [{ key, modRevision: entry.modRevision }],
            writes: [putJson(key, { ...session, usedAt: now() })],
          })
          .catch(ignoreDiskFull);
      }
      return session.user;
    },
    end: (id) => remove(`${prefix}${hashOf(id)}`),
    async prune() {
      for (const entry of await store.list(prefix, { limit: 10_000 })) {
        if (!lasts(decodeJson<Session>(entry))) await remove(entry.key);
      }
    },
  };
}

function explainFullDisk(cause: unknown): never {
  if (!isDiskFull(cause)) throw cause;
  throw new ShoalError('controller-disk-full', "You can't log in while the controller's disk is full", {
    hint: 'Free some space on its host, then try again. To see which disk it is: shoal status',
    cause,
  });
}
