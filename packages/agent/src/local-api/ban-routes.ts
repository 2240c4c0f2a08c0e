import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type AutomaticBan,
  type BanContext,
  BanKeeper,
  type BanStore,
  isMapping,
  ProtectedNetworks,
  ShoalError,
  sha256,
} from '@shoal/common';
import type { LocalRoutes } from './local-api.js';

/** How long a request waits for a change, and how often it looks at the protected networks, milliseconds. */
const longestWaitMs = 25_000;
const lookEveryMs = 2000;
/** In a flood, news within this time leads to one answer, milliseconds. */
const collectMs = 250;
const mostBans = 1000;

const invalid = (expected: string): ShoalError => new ShoalError('ban-invalid', `Expected ${expected}`);
const isText = (value: unknown): value is string => typeof value === 'string';

function listOf<T>(body: unknown, key: string, isItem: (item: unknown) => item is T): readonly T[] {
  const list = isMapping(body) ? body[key] : undefined;
  if (Array.isArray(list) && list.length <= mostBans && list.every(isItem)) return list;
  throw invalid(`"${key}" to be a list of at most ${mostBans} valid entries`);
}

function textOf(body: unknown, key: string, fallback: string): string {
  const value = (isMapping(body) ? body[key] : undefined) ?? fallback;
  if (isText(value)) return value;
  throw invalid(`"${key}" to be text`);
}

function isAutomaticBan(item: unknown): item is AutomaticBan {
  if (!isMapping(item)) return false;
  const { network, durationMs, reason = '', decidedAt = 0 } = item;
  return isText(network) && isText(reason) && Number.isFinite(durationMs) && Number.isFinite(decidedAt);
}

interface Protection {
  readonly digest: string;
  readonly networks: readonly { readonly network: string; readonly why: string }[];
}

/** Reading the addresses of thousands of members takes too long to repeat it every few seconds. */
function rememberedProtection(context: () => BanContext): () => Protection {
  let last: Protection = { digest: '', networks: [] };
  return () => {
    const given = context();
    const inputs = [
      given.members.map(({ name, address }) => `${name} ${address}`).sort(),
      given.services.map(({ params }) => params),
    ];
    const digest = sha256(JSON.stringify(inputs)).slice(0, 16);
    if (digest === last.digest) return last;
    last = {
      digest,
      networks: new ProtectedNetworks(given).all.map(({ network, why }) => ({ network: network.text, why })),
    };
    return last;
  };
}

/** Bans for programs and administrators on this host. docs/guides/bans.md describes the routes. */
export function banRoutes(store: BanStore, context: () => BanContext, node: () => string): LocalRoutes {
  const keeper = new BanKeeper(store, async () => context());
  const author = (body: unknown): string => `${textOf(body, 'by', 'root')} on ${node()}`;
  const protectedNow = rememberedProtection(context);
  const state = () => {
    const { digest, networks } = protectedNow();
    return { version: `${store.digest()}-${digest}`, protected: networks };
  };
  return {
    async 'GET /bans'({ query, closed }) {
      const end = performance.now() + longestWaitMs;
      while (state().version === query.get('after') && performance.now() < end && !closed.aborted) {
        await once(store, 'news', { signal: AbortSignal.timeout(lookEveryMs) }).catch(() => undefined);
        await pause(collectMs);
      }
      // Before the list, so that a change in between is noticed by the next request.
      const current = state();
      const network = query.get('network');
      const { bans, ...rest } = await keeper.list(network === null ? {} : { network });
      const now = store.now();
      return {
        ...current,
        ...rest,
        bans: bans.map((ban) => ({ ...ban, leftMs: Math.max(0, ban.until - now) })),
      };
    },
    'POST /bans': ({ body }) => keeper.addAutomatic(listOf(body, 'bans', isAutomaticBan), author(body)),
    'POST /bans/add'({ body }) {
      const words = { duration: textOf(body, 'duration', '4h'), reason: textOf(body, 'reason', '') };
      return keeper.add({ networks: listOf(body, 'networks', isText), ...words }, { name: author(body) });
    },
    'POST /bans/remove': ({ body }) =>
      keeper.remove({ networks: listOf(body, 'networks', isText) }, { name: author(body) }),
  };
}
