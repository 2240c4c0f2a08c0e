import { keys } from '../../base/store/keys.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import { type AdminReference, isStillAdmin } from './users.js';

/** `orphaned`: its owner is no longer an admin. `restored`: it is from a backup, and may have been revoked since. */
export type Suspension = 'orphaned' | 'restored';

/** Why a value of the API token `name` is suspended; undefined if it isn't. Any write of the token ends `restored`. */
export async function suspensionOf(
  store: Store,
  name: string,
  { owner }: { readonly owner?: AdminReference },
): Promise<Suspension | undefined> {
  if (owner !== undefined && !(await isStillAdmin(store, owner))) return 'orphaned';
  return (await isRestored(store, keys.apiToken(name))) ? 'restored' : undefined;
}
