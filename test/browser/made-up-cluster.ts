import type { BlueprintDetail, LicenseView, NodeView, RevisionView, StatusView } from '@shoal/common';
import type { Answers } from './fake-controller.js';
import { eventsOf, noticesOf } from './made-up-events.js';
import { topologyOf } from './made-up-map.js';
import { nodesOf, type Trouble } from './made-up-nodes.js';
import { groupsOf, servicesOf } from './made-up-services.js';
import { trafficView } from './made-up-traffic.js';

const minute = 60_000;
const day = 24 * 60 * minute;

const license: LicenseView = {
  ...{ tier: 'premium', licenseId: 'harbor-1', vendor: 'Shoal', customer: 'Harbor & Sons', status: 'active' },
  ...{ expiresAt: Date.now() + 200 * day, graceEndsAt: Date.now() + 230 * day, leaseMs: 7 * day },
  limits: {
    sites: { limit: 5, used: 2 },
    nodes: { limit: null, used: 12 },
    features: ['*'],
    service: {},
  },
  ...{ next: [], gap: null, coveredUntil: Date.now() + 200 * day, problems: [], warnings: [] },
};

function statusOf(trouble: Trouble, nodes: readonly NodeView[]): StatusView {
  return {
    ...{ clusterId: 'c1', clusterName: 'harbor', version: '0.2.0', startedAt: Date.now() - 30 * day },
    ...{ tier: license.tier, license, revision: { running: 12, latest: 12 } },
    backup: {
      lastGoodAt: Date.now() - 180 * minute,
      destination: '/var/backups/shoal',
      nextAt: Date.now() + day,
    },
    dataBackups: [
      { service: 'db', state: 'ok', lastAt: Date.now() - 120 * minute },
      { service: 'shop', state: 'unmanaged', lastAt: null },
    ],
    nodes: { ok: nodes.filter(({ status }) => status === 'ok').length },
    ...{ leases: {}, drained: [], rollout: null, notices: noticesOf(trouble), warnings: [] },
  };
}

const revision = (): RevisionView => ({
  ...{ number: 12, createdAt: Date.now() - 7 * minute, author: 'anna', reason: 'New checkout', basedOn: 11 },
  ...{ status: 'active', specHash: 'b7'.repeat(32) },
});

/** A cluster with twelve nodes and three services, healthy or with a failing backend and a dead host. */
export function madeUpCluster(trouble: Trouble): Answers {
  const nodes = nodesOf(trouble);
  const services = servicesOf(trouble);
  return {
    ...withNodes(nodes, trouble),
    'service.list': () => ({ services }),
    'topology.get': () => topologyOf(trouble),
    'firewall.get': () => ({ services: [], problems: [] }),
    'spec.edit': () => ({
      spec: '',
      content: { cluster: 'harbor', services: {} },
      diff: '',
      basedOn: 12,
      warnings: [],
    }),
    'blueprint.get': () =>
      ({ blueprint: { parameters: { upload: {}, environment: {} } } }) as unknown as BlueprintDetail,
    'task.list': () => ({ tasks: [] }),
    'task.runs': () => ({ runs: [] }),
    'service.get': (input) => found(services.find(({ name }) => name === input.get('name'))),
    'traffic.query': (input) => trafficView(input, groupsOf(input, trouble)),
    'event.list': (input) => {
      const kinds = new Set(input.getAll('kinds'));
      const events = eventsOf(trouble).filter(({ kind }) => kinds.size === 0 || kinds.has(kind));
      return { events, truncated: false };
    },
  };
}

/** A cluster with these nodes, and without services, traffic and events. */
export function withNodes(nodes: readonly NodeView[], trouble: Trouble = 'none'): Answers {
  return {
    'status.get': () => statusOf(trouble, nodes),
    'node.list': () => ({ nodes }),
    'revision.list': () => ({ revisions: nodes.length === 0 ? [] : [revision()] }),
    'certificate.list': () => ({ certificates: [] }),
    'setting.get': () => ({
      ...{ name: 'alerts', settings: {}, fixed: {}, fixedKeys: [], defaults: {}, version: 0 },
      ...{ updatedAt: null, updatedBy: null, problem: null, consoleUrl: '' },
    }),
    'route.list': () => ({ tables: [], supportsHosts: false, supportsRules: false, servicePorts: {} }),
    'release.list': () => ({ releases: [] }),
    'release.list-updates': () => ({ updates: [], steps: [] }),
    'rollout.list': () => ({ rollouts: [] }),
    'gossip-key.list': () => ({ encrypted: false, members: nodes.length + 1, keys: [], rotation: null }),
    'stat.query': () => ({ series: [] }),
    'stat.latest': () => ({ nodes: [] }),
    'log.search': () => ({ lines: [], truncated: false }),
    'log.histogram': () => ({
      since: Date.now() - 120_000,
      stepMs: 60_000,
      counts: [0, 0],
      truncated: false,
    }),
    'service.list': () => ({ services: [] }),
    'alert.list-incidents': () => ({ incidents: [] }),
    'topology.get': () => ({ vertices: [], edges: [], faults: [] }),
    'traffic.query': (input) => trafficView(input, {}),
    'event.list': () => ({ events: [], truncated: false }),
  };
}

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('The made-up cluster has no such service.');
  return value;
}
