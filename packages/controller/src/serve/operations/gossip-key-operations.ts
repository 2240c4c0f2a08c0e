import type { GossipKeyOperations } from '@shoal/common';
import type { Rows } from './definition.js';
import { watchGossipKeys } from './watches.js';

/** The gossip keys, by fingerprint. No operation accepts or returns a key itself. */
export const gossipKeyOperations: Rows<GossipKeyOperations> = {
  'gossip-key.list': {
    name: 'gossip-key.list',
    summary: 'Show the gossip keys, how many members hold and use each, and their rotation',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/gossip-keys' },
    run: async (_input, { parts }) => parts.gossipKeys.view(),
  },
  'gossip-key.watch': {
    name: 'gossip-key.watch',
    summary: 'Watch the gossip keys and their rotation',
    role: 'viewer',
    scope: 'open',
    stream: true,
    http: { method: 'GET', path: '/gossip-keys/watch' },
    watch: (_input, { parts, signal }) => watchGossipKeys(parts, signal),
  },
  'gossip-key.rotate': {
    name: 'gossip-key.rotate',
    summary: 'Replace the gossip key on every member: install a new one, use it, remove the others',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/rotate' },
    audit: { input: ({ ignore = [] }) => ({ ignore }) },
    run: ({ ignore = [] }, { parts, actor }) => parts.gossipKeys.rotate(ignore, actor),
  },
  'gossip-key.ignore': {
    name: 'gossip-key.ignore',
    summary: "Continue the current rotation without nodes that are offline or don't report their keys",
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/ignore' },
    audit: { input: ({ nodes }) => ({ nodes }) },
    run: ({ nodes }, { parts }) => parts.gossipKeys.ignore(nodes),
  },
  'gossip-key.abort': {
    name: 'gossip-key.abort',
    summary: 'Stop the current rotation',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/abort' },
    audit: { input: () => ({}) },
    run: (_input, { parts }) => parts.gossipKeys.abort(),
  },
  'gossip-key.install': {
    name: 'gossip-key.install',
    summary: 'Create a gossip key and install it on every member',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/install' },
    audit: { input: () => ({}) },
    run: (_input, { parts }) => parts.gossipKeys.install(),
  },
  'gossip-key.use': {
    name: 'gossip-key.use',
    summary: 'Make an installed gossip key the primary one',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/:fingerprint/use' },
    audit: { input: ({ fingerprint, ignore = [] }) => ({ fingerprint, ignore }) },
    run: ({ fingerprint, ignore = [] }, { parts }) => parts.gossipKeys.use(fingerprint, ignore),
  },
  'gossip-key.remove': {
    name: 'gossip-key.remove',
    summary: 'Remove a gossip key from every member',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/gossip-keys/:fingerprint/remove' },
    audit: { input: ({ fingerprint, ignore = [] }) => ({ fingerprint, ignore }) },
    run: ({ fingerprint, ignore = [] }, { parts }) => parts.gossipKeys.remove(fingerprint, ignore),
  },
};
