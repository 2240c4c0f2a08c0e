import { sha256 } from '@shoal/common';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { User } from '../../people/access/users.js';
import type { TokenRecord } from '../../people/api-tokens/token-record.js';
import { requestsPrefix } from '../../records/idempotency/idempotency.js';
import type { KeptRequest } from '../../records/idempotency/kept-requests.js';
import { type Lacking, rewrite } from './rewrite.js';

/** Format 4 added the ids of API tokens, and `accountId` of kept requests. A retry still gets its first answer. */
export async function giveAccountIds(store: Store): Promise<void> {
  const assign = (prefix: string, accountId: string) =>
    rewrite<KeptRequest>(store, prefix, (request) => ({ accountId, ...request }));
  await rewrite<Lacking<TokenRecord, 'id'>, TokenRecord>(store, keys.apiTokens, async (token) => {
    // Not random, so that a repeated run gives the token the id that its requests already have.
    const { id = sha256(token.current.hash).slice(0, 32) } = token;
    if (token.id === undefined) await assign(requestsPrefix('token', `token:${token.name}`), id);
    return { ...token, id };
  });
  for (const { name, id } of await listJson<User>(store, keys.users))
    await assign(requestsPrefix('session', name), id);
}
