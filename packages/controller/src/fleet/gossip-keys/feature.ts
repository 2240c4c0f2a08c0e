import type { GossipKeyOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { type EventBus, subscribeNow } from '../nodes/event-bus.js';
import type { GossipKeys } from './gossip-keys.js';
import { addGossipKeyMetrics } from './metrics.js';
import { rotationNotices } from './rotation-notice.js';

export interface OperationDeps {
  readonly gossipKeys: Pick<
    GossipKeys,
    'view' | 'rotate' | 'ignore' | 'abort' | 'install' | 'use' | 'remove'
  >;
  readonly events: Pick<EventBus, 'subscribe'>;
}

/** The gossip keys, by fingerprint. No operation accepts or returns a key itself. */
const operations: Rows<GossipKeyOperations, OperationDeps> = {
  'gossip-key.list': {
    summary: 'Show the gossip keys, how many members hold and use each, and their rotation',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/gossip-keys' },
    run: async (_input, { parts }) => parts.gossipKeys.view(),
  },
  'gossip-key.watch': {
    summary: 'Watch the gossip keys and their rotation',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/gossip-keys/watch' },
    async *watch(_input, { parts, signal }) {
      const events = subscribeNow(parts.events, signal);
      yield parts.gossipKeys.view();
      for await (const event of events) if (event.type === 'gossip-keys') yield event.keys;
    },
  },
  'gossip-key.rotate': {
    summary: 'Replace the gossip key on every member: install a new one, use it, remove the others',
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/rotate' },
    audit: { input: ({ ignore = [] }) => ({ ignore }) },
    run: ({ ignore = [] }, { parts, actor }) => parts.gossipKeys.rotate(ignore, actor),
  },
  'gossip-key.ignore': {
    summary: "Continue the current rotation without nodes that are offline or don't report their keys",
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/ignore' },
    audit: { input: ({ nodes }) => ({ nodes }) },
    run: ({ nodes }, { parts }) => parts.gossipKeys.ignore(nodes),
  },
  'gossip-key.abort': {
    summary: 'Stop the current rotation',
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/abort' },
    audit: { input: () => ({}) },
    run: (_input, { parts }) => parts.gossipKeys.abort(),
  },
  'gossip-key.install': {
    summary: 'Create a gossip key and install it on every member',
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/install' },
    audit: { input: () => ({}) },
    run: (_input, { parts }) => parts.gossipKeys.install(),
  },
  'gossip-key.use': {
    summary: 'Make an installed gossip key the primary one',
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/:fingerprint/use' },
    audit: { input: ({ fingerprint, ignore = [] }) => ({ fingerprint, ignore }) },
    run: ({ fingerprint, ignore = [] }, { parts }) => parts.gossipKeys.use(fingerprint, ignore),
  },
  'gossip-key.remove': {
    summary: 'Remove a gossip key from every member',
    role: 'admin',
    http: { method: 'POST', path: '/gossip-keys/:fingerprint/remove' },
    audit: { input: ({ fingerprint, ignore = [] }) => ({ fingerprint, ignore }) },
    run: ({ fingerprint, ignore = [] }, { parts }) => parts.gossipKeys.remove(fingerprint, ignore),
  },
};

export const gossipKeys = feature({
  name: 'gossip keys',
  operations,
  open({ gossipKeys, events, now }: OperationDeps & { readonly now: () => number }) {
    const notices = () => rotationNotices(gossipKeys.view(), now());
    return {
      parts: { gossipKeys, events },
      notices,
      scopedNotices: notices,
      metrics: (registry) => addGossipKeyMetrics(registry, gossipKeys),
    };
  },
});
