import { randomUUID } from 'node:crypto';
import { decodeJson, pagesUnder, putJson } from './json.js';
import { keys } from './keys.js';
import type { Store, Write } from './store.js';

const sessionLifetimeMs = 7 * 24 * 3_600_000;

/**
 * Format 1 to 2: users get an id and a key in lower case, and sessions refer to that id. Format 1 has one user
 * at most, with an ASCII name. Its readers would ignore that a user is disabled or has a scope.
 */
export async function migrateUsers(store: Pick<Store, 'list'>): Promise<Write[]> {
  const writes: Write[] = [];
  const ids = new Map<string, string>();
  for (const entry of await store.list(keys.users)) {
    const user = { id: randomUUID(), ...decodeJson<{ name: string }>(entry) };
    const key = entry.key.toLowerCase();
    ids.set(user.name, user.id);
    writes.push(putJson(key, user));
    if (key !== entry.key) writes.push({ type: 'delete', key: entry.key });
  }
  const newer = (session: { user: string; createdAt: number }, key: string) => ({
    id: key.slice(keys.sessions.length),
    kind: 'browser',
    userId: ids.get(session.user) ?? '',
    authenticatedAt: session.createdAt,
    expiresAt: session.createdAt + sessionLifetimeMs,
    ...session,
  });
  for await (const page of pagesUnder(store, keys.sessions))
    writes.push(...page.map((entry) => putJson(entry.key, newer(decodeJson(entry), entry.key))));
  return writes;
}
