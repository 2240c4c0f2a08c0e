import type { ClusterOperations } from '@shoal/common';
import { rightsOf } from '../../people/access/rights.js';
import { tokenTerms } from '../../people/enroll/token-terms.js';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';
import { watchCluster } from './watches.js';

function drainOf({ name, service }: { name: string; service?: string }): Record<string, string> {
  return { name, ...(service === undefined ? {} : { service }) };
}

/** Nodes, members, join tokens, and the cluster as a whole. */
export const clusterOperations: Rows<ClusterOperations, CoreOperationDeps> = {
  'status.get': {
    summary: 'Show an overview of the cluster',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/status' },
    run: (_input, { parts }) => parts.status.view(),
  },
  'operations.list': {
    summary: 'List all operations with their schemas and the roles they require',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/operations' },
    run: async (_input, { describe }) => ({ operations: describe() }),
  },
  'whoami.get': {
    summary: 'Show your own name and role',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/whoami' },
    run: async (_input, { actor }) => ({ name: actor.name, ...rightsOf(actor) }),
  },
  'token.create': {
    summary: 'Create a join token for new nodes',
    role: 'admin',
    http: { method: 'POST', path: '/tokens' },
    audit: { input: (input) => ({ ...(!input.ephemeral && { ttl: '1h', uses: 1 }), ...input }) },
    run: (input, { parts, actor }) => parts.tokens.create({ ...tokenTerms(input), createdBy: actor.name }),
  },
  'token.list': {
    summary: 'List join tokens, without their secrets',
    role: 'admin',
    http: { method: 'GET', path: '/tokens' },
    run: async (_input, { parts }) => ({ tokens: await parts.tokens.list() }),
  },
  'token.revoke': {
    summary: 'Revoke a join token; nodes that joined with it stay',
    role: 'admin',
    http: { method: 'POST', path: '/tokens/:id/revoke' },
    audit: { input: ({ id }) => ({ id }) },
    run: ({ id }, { parts }) => parts.tokens.revoke(id),
  },
  'node.list': {
    summary: 'List all nodes',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/nodes' },
    run: async (_input, { parts }) => ({ nodes: parts.nodes.views() }),
  },
  'node.get': {
    summary: 'Show a node',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/nodes/:name' },
    run: async ({ name }, { parts }) => parts.nodes.view(name),
  },
  'node.drain': {
    summary: 'Stop sending new requests to a node, or to one of its services; its services keep running',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/nodes/:name/drain' },
    audit: { input: drainOf },
    run: ({ name, service }, { parts, actor }) => parts.nodeChanges.drain(name, service, actor),
  },
  'node.undrain': {
    summary: 'End a drain, so that the node or service gets requests again',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/nodes/:name/undrain' },
    audit: { input: drainOf },
    run: ({ name, service }, { parts }) => parts.nodeChanges.undrain(name, service),
  },
  'node.retry': {
    summary: 'Let a new node try again to set up its services',
    role: 'admin',
    http: { method: 'POST', path: '/nodes/:name/retry' },
    audit: { input: ({ name }) => ({ name }) },
    run: async ({ name }, { parts }) => ({
      retried: await parts.driver.retryNode(parts.nodes.view(name).name),
    }),
  },
  'node.approve-move': {
    summary: "Approve a node's new location, so that it receives the secrets of the services there",
    role: 'admin',
    http: { method: 'POST', path: '/nodes/:name/approve-move' },
    audit: { input: ({ name, site }) => ({ name, site }) },
    run: async ({ name, site }, { parts, actor }) => {
      await parts.moves.approve(name, site, actor);
      return parts.nodes.view(name);
    },
  },
  'node.readmit': {
    summary: 'Let nodes renew certificates that expired while the controller was running',
    role: 'admin',
    http: { method: 'POST', path: '/nodes/readmit' },
    audit: { input: ({ names }) => ({ names: names ?? 'all' }) },
    run: async ({ names }, { parts }) => ({ readmitted: await parts.readmissions.approve(names) }),
  },
  'node.remove': {
    summary: 'Remove a node from the cluster',
    role: 'admin',
    http: { method: 'POST', path: '/nodes/:name/remove' },
    audit: { input: ({ name, keepGossipKey = false }) => ({ name, keepGossipKey }) },
    run: async ({ name, keepGossipKey = false }, { parts, actor }) => {
      const warnings = await parts.planner.removalWarnings(name);
      const isRotating = await parts.nodeChanges.remove(name, actor, { keepGossipKey });
      return {
        name,
        gossipKey: isRotating ? 'rotating' : 'kept',
        ...(warnings.length === 0 ? {} : { warnings }),
      };
    },
  },
  'node.check-removal': {
    summary: 'Show the warnings that removing a node would give',
    role: 'admin',
    http: { method: 'GET', path: '/nodes/:name/removal' },
    run: async ({ name }, { parts }) => ({ warnings: await parts.planner.removalWarnings(name) }),
  },
  'console.reset': {
    summary: 'Create a new first-run link, which adds or replaces an admin',
    role: 'admin',
    http: { method: 'POST', path: '/console/reset' },
    audit: { input: () => ({}) },
    run: async (_input, { parts, actor }) => ({ url: await parts.people.resetConsole(actor) }),
  },
  'member.list': {
    summary: 'List the members of the gossip, as the controller or a node sees them',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/members' },
    run: async ({ node }, { parts }) => ({
      members: node === undefined ? parts.membership.members() : await parts.nodes.ask(node).members(),
    }),
  },
  'event.watch': {
    summary: 'Watch changes of nodes, members, revisions, rollouts, gossip keys and the license',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/events' },
    watch: (_input, { parts, signal }) => watchCluster(parts, signal),
  },
};
