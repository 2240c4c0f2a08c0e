import { randomUUID } from 'node:crypto';
import { decodeJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { rewrite } from './rewrite.js';

const sessionLifetimeMs = 7 * 24 * 3_600_000;

/**
 * Users get an id and a key in lower case, and sessions refer to that id. Format 1 has one user at most, with an
 * ASCII name.
 */
export async function giveUsersIds(store: Store): Promise<void> {
  const ids = new Map<string, string>();
  for (const entry of await store.list(keys.users)) {
    const user = { id: randomUUID(), ...decodeJson<{ name: string }>(entry) };
    const key = entry.key.toLowerCase();
    const removal: Write[] = key === entry.key ? [] : [{ type: 'delete', key: entry.key }];
    await store.transact({ writes: [putJson(key, user), ...removal] });
    ids.set(user.name, user.id);
  }
  await rewrite(store, keys.sessions, (session: { user: string; createdAt: number }, key) => ({
    id: key.slice(keys.sessions.length),
    kind: 'browser',
    userId: ids.get(session.user) ?? '',
    authenticatedAt: session.createdAt,
    expiresAt: session.createdAt + sessionLifetimeMs,
    ...session,
  }));
}
