import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { createUsers } from '../../people/access/users.js';
import type { TokenRecord, TokenValue } from '../../people/api-tokens/token-record.js';
import { rewrite } from './rewrite.js';

/** Before format 6, an API token only had the name of the user who issued it. */
export async function giveTokensOwners(store: Store): Promise<void> {
  const convert = async ({ issuedByUser, ...value }: TokenValue & { issuedByUser?: boolean }) => {
    if (!issuedByUser) return value;
    const user = await createUsers(store).get(value.issuedBy);
    // A user who was created later only has the same name.
    const id = user !== undefined && user.createdAt <= value.issuedAt ? user.id : '';
    return { ...value, owner: { name: value.issuedBy, id } };
  };
  await rewrite<TokenRecord>(store, keys.apiTokens, async (token) => ({
    ...token,
    current: await convert(token.current),
    ...(token.previous && { previous: await convert(token.previous) }),
  }));
}
