import type { BanKeeper, BanOperations, BanStore } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { type ClusterBansDeps, clusterBans } from './cluster-bans.js';

export interface OperationDeps {
  readonly bans: Pick<BanKeeper, 'list' | 'add' | 'remove'>;
}

/** Bans hold for the whole cluster, so callers with a scope can only list them. */
const operations: Rows<BanOperations, OperationDeps> = {
  'ban.list': {
    summary: 'List the addresses and networks that are blocked',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/bans' },
    run: (input, { parts }) => parts.bans.list(input),
  },
  'ban.add': {
    summary: 'Block addresses or networks on all load balancers for some time',
    role: 'operator',
    http: { method: 'POST', path: '/bans' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.bans.add(input, actor),
  },
  'ban.remove': {
    summary: 'End bans before they expire',
    role: 'operator',
    http: { method: 'POST', path: '/bans/remove' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.bans.remove(input, actor),
  },
};

export const bans = feature({
  name: 'bans',
  operations,
  open: (deps: Omit<ClusterBansDeps, 'bans'> & { readonly banStore: BanStore }) => ({
    parts: { bans: clusterBans({ ...deps, bans: deps.banStore }) },
  }),
});
