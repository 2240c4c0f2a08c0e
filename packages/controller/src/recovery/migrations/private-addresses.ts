import { isPublicAddress, parseAddress } from '@shoal/common';
import { decodeJson, getJson, pagesUnder, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

interface Report {
  readonly node: string;
  readonly facts: { readonly address: string; readonly network?: { readonly isTranslated: boolean } } | null;
}

/** Agents before 0.4.0 didn't report it. Then any public address may belong to a router. */
function mayBeBehindNat({ facts }: Report): boolean {
  if (!facts?.address) return false;
  return facts.network?.isTranslated ?? isPublicAddress(parseAddress(facts.address, 0).host);
}

/**
 * Before format 6, a cluster only had the safe defaults that its identity lists. Now nothing reads that list, so it has
 * all of them. The exception is `network.privateAddresses` with neighbors behind NAT: a firewall may close the services'
 * ports in their private network.
 */
export async function keepPublicAddresses(store: Store): Promise<void> {
  const identity = await getJson<{ privateAddresses?: boolean }>(store, keys.cluster);
  if (identity === undefined || identity.value.privateAddresses === true) return;
  const sites = new Set<string>();
  for await (const page of pagesUnder(store, keys.reports)) {
    for (const { node } of page.map((entry) => decodeJson<Report>(entry)).filter(mayBeBehindNat)) {
      const site = (await getJson<{ site: string }>(store, keys.node(node)))?.value.site;
      if (site === undefined) continue;
      if (sites.has(site)) {
        await store.transact({ writes: [putJson(keys.privateAddressesOff, true)] });
        return;
      }
      sites.add(site);
    }
  }
}
