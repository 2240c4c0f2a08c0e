import type { BanOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Bans hold for the whole cluster, so callers with a scope can only list them. */
export const banOperations: Rows<BanOperations> = {
  'ban.list': {
    name: 'ban.list',
    summary: 'List the addresses and networks that are blocked',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/bans' },
    run: (input, { parts }) => parts.bans.list(input),
  },
  'ban.add': {
    name: 'ban.add',
    summary: 'Block addresses or networks on all load balancers for some time',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/bans' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.bans.add(input, actor),
  },
  'ban.remove': {
    name: 'ban.remove',
    summary: 'End bans before they expire',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/bans/remove' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.bans.remove(input, actor),
  },
};
