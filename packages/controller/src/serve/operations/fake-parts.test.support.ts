import type { ClusterEvent, EventView, LogLine, MemberView } from '@shoal/common';
import { ShoalError } from '@shoal/common';
import { BoundedQueue } from '../../base/store/bounded-queue.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import type { AllOperationDeps } from '../../features.js';
import { createAuditLog } from '../../records/audit/audit.js';
import { soleController } from '../status/controllers.js';
import { fakeAcme } from './fake-acme.test.support.js';
import { fakeAdditions } from './fake-additions.test.support.js';
import { fakeApiTokens } from './fake-api-tokens.test.support.js';
import { fakeAuditKeeper } from './fake-audit.test.support.js';
import { fakeBackups } from './fake-backups.test.support.js';
import { fakeCertificates } from './fake-certificates.test.support.js';
import { fakeCliLogin } from './fake-cli-login.test.support.js';
import { fakeControllerChanges } from './fake-controller-changes.test.support.js';
import { fakeFactors } from './fake-factors.test.support.js';
import { fakeGitSource } from './fake-git.test.support.js';
import { fakeHostChecks } from './fake-host-checks.test.support.js';
import { fakeMaintenance } from './fake-maintenance.test.support.js';
import { fakePackages } from './fake-packages.test.support.js';
import { fakeScopes } from './fake-scopes.test.support.js';
import { fakeSettings } from './fake-settings.test.support.js';
import { fakeSigningKeys } from './fake-signing-keys.test.support.js';
import { fakeTraffic } from './fake-traffic.test.support.js';
import { fakeUnderAttack } from './fake-under-attack.test.support.js';
import { fakeUpgrades } from './fake-upgrades.test.support.js';
import { fakeUsers } from './fake-users.test.support.js';
import {
  blueprint,
  blueprintView,
  change,
  gossipKeys,
  installedLicense,
  license,
  logLine,
  node,
  notice,
  revision,
  rollout,
  secret,
  step,
  token,
} from './fake-views.test.support.js';

/** Fake parts that record their calls and can be controlled. */
export interface FakeParts extends AllOperationDeps {
  readonly asked: { readonly what: string; readonly input: unknown }[];
  /** Sends an event to all subscribers. */
  emit(event: ClusterEvent): void;
  /** Number of open streams of `events` and `logs.follow`. */
  readonly readers: () => number;
  /** The next call that is recorded in `asked` throws this. */
  failNext(error: unknown): void;
}

type Note = (what: string, input: unknown) => void;

const member: MemberView = {
  name: 'web1',
  address: 'a:1',
  state: 'alive',
  tags: {},
  incarnation: 1,
  since: 1,
};

function fakeCluster(
  note: Note,
): Pick<
  AllOperationDeps,
  | 'status'
  | 'license'
  | 'tokens'
  | 'nodes'
  | 'nodeChanges'
  | 'moves'
  | 'readmissions'
  | 'nodeNames'
  | 'network'
  | 'firewallReports'
  | 'membership'
> {
  return {
    status: {
      view: async () => ({
        clusterId: 'c1',
        clusterName: 'shoal',
        version: '0.1.0',
        startedAt: 1,
        tier: 'free',
        license,
        revision: { running: 2, latest: 2 },
        nodes: { ok: 1 },
        leases: { active: 1 },
        drained: [{ node: 'web1', services: ['web'], by: 'ann', at: 1 }],
        rollout,
        notices: [notice],
        warnings: ['The disk is nearly full. See: shoal status'],
      }),
    },
    license: {
      view: () => license,
      preview: async (text) => {
        note('license.preview', text);
        return installedLicense;
      },
      install: async (text, actor) => {
        note('license.install', { text, actor });
        return installedLicense;
      },
      remove: async (id, actor) => {
        note('license.remove', { id, actor });
        return license;
      },
    },
    tokens: {
      create: async (options) => {
        note('tokens.create', options);
        return { ...token, token: 'shoal1.secret' };
      },
      list: async () => [token],
      revoke: async (id) => {
        note('tokens.revoke', id);
        return { ...token, id, state: 'revoked' };
      },
    },
    nodes: {
      views: () => [node],
      view: (name) => {
        if (name === node.name) return node;
        throw new ShoalError('not_found', `no node "${name}"`, { hint: 'did you mean web1?' });
      },
      ask: (name) => ({
        members: async () => {
          note('session.members', name);
          return [member];
        },
        repair: async (service) => {
          note('session.repair', { name, service });
          return [{ service: service ?? 'web', step: 'config' }];
        },
      }),
    },
    nodeChanges: {
      drain: async (name, service) => {
        note('nodeChanges.drain', { name, service });
        return node;
      },
      undrain: async (name, service) => {
        note('nodeChanges.undrain', { name, service });
        return node;
      },
      remove: async (name, actor, { keepGossipKey = false } = {}) => {
        note('nodeChanges.remove', { name, actor, keepGossipKey });
        return !keepGossipKey;
      },
    },
    readmissions: { approve: async () => [] },
    moves: { approve: async () => undefined },
    network: {
      view: async () => ({
        ...{ encryption: 'none', phase: 'off', isSettled: true, isEncrypted: false },
        ...{ obstacles: [], exposure: [], nodes: [] },
      }),
    },
    firewallReports: { view: async () => ({ services: [], problems: [] }), close: async () => [] },
    nodeNames: {
      rename: async (_, name) => ({ name, revision: 2, warnings: [] }),
      readdress: async (name, address) => ({ name, address, previous: node.address }),
    },
    membership: { members: () => [member] },
  };
}

function fakeGossipKeys(note: Note): Pick<AllOperationDeps, 'gossipKeys'> {
  const changed = (what: string) => async (fingerprint: string, ignored: readonly string[]) => {
    note(`gossipKeys.${what}`, { fingerprint, ignored });
    return { ...gossipKeys, fingerprint };
  };
  return {
    gossipKeys: {
      view: () => gossipKeys,
      rotate: async (ignored, actor) => {
        note('gossipKeys.rotate', { ignored, actor });
        return gossipKeys;
      },
      ignore: async (nodes) => {
        note('gossipKeys.ignore', nodes);
        return gossipKeys;
      },
      abort: async () => gossipKeys,
      install: async () => ({ ...gossipKeys, fingerprint: 'beef1234beef1234' }),
      use: changed('use'),
      remove: changed('remove'),
    },
  };
}

function fakeChanges(
  note: Note,
): Pick<
  AllOperationDeps,
  'adoptions' | 'planner' | 'serviceEdits' | 'specChanges' | 'revisions' | 'rollouts' | 'driver'
> {
  return {
    planner: {
      removalWarnings: async () => [],
      plan: async (input) => {
        note('planner.plan', input);
        const differences = [{ service: 'web', step: 'config', difference: '-80 +81', problem: '' }];
        const planned = {
          node: 'web1',
          action: 'change',
          services: ['web'],
          differences,
          note: '',
          refused: '',
        };
        return {
          basedOn: 2,
          against: 'revision 2',
          changes: [change],
          blueprints: [{ service: 'web', before: 'nginx@1.0.0', after: 'nginx@1.1.0' }],
          text: '-80',
          nodes: [planned],
          rollout: {
            strategy: 'one-by-one',
            batches: [['web1']],
            atOnce: 1,
            promoteAfterMs: null,
            onFailure: 'undo',
            gate: { observeMs: null, maxErrorRateIncrease: 0.01, maxLatencyIncrease: 0.5, minRequests: 20 },
            unwatched: [{ service: 'web', why: 'untold' }],
          },
          secrets: [],
          warnings: [],
        };
      },
    },
    adoptions: {
      plan: async ({ node }) => ({
        node,
        programs: [],
        basedOn: 1,
        spec: '',
        specHash: 'ab',
        text: '',
        differences: [],
        warnings: [],
      }),
      apply: async () => ({ revision: 2, changed: true }),
    },
    serviceEdits: { wholeAt: () => Promise.reject(new Error('no restore is prepared')) },
    specChanges: {
      apply: async (input, actor) => {
        note('specChanges.apply', { input, actor });
        return { revision: 3, changed: input.reason !== 'same' };
      },
      edit: async (input) => {
        note('specChanges.edit', input);
        return { spec: '', content: { cluster: 'shoal', services: {} }, diff: '', basedOn: 2, warnings: [] };
      },
      scale: async (input, actor) => {
        note('specChanges.scale', { input, actor });
        return { revision: 3, changed: true };
      },
      restore: async (input, actor) => {
        note('specChanges.restore', { input, actor });
        return { revision: 3, changed: true };
      },
    },
    revisions: {
      list: async (limit) => {
        note('revisions.list', limit);
        const { spec: _, ...view } = revision;
        return [view];
      },
      get: async () => revision,
      diff: async (from, to) => {
        note('revisions.diff', { from, to });
        return { from: 1, to: 2, changes: [change], secrets: [], text: '-80' };
      },
    },
    rollouts: {
      get: async (wanted) => {
        if (wanted === undefined || wanted === rollout.revision) return { ...rollout, events: [step] };
        throw new ShoalError('not_found', `no rollout of revision ${wanted}`);
      },
      list: async () => [rollout],
      current: [],
    },
    driver: {
      retryNode: async () => false,
      request: async (request, actor) => {
        note('driver.request', { request, actor });
        return rollout;
      },
    },
  };
}

function fakeSecrets(note: Note): Pick<AllOperationDeps, 'secrets'> {
  return {
    secrets: {
      set: async (name, value, actor) => {
        note('secrets.set', { name, value, actor });
        return { ...secret, name };
      },
      recipient: async () => 'age1example',
      list: async () => [secret],
      remove: async (name, force, actor) => {
        note('secrets.remove', { name, force, actor });
        return [2];
      },
    },
  };
}

function fakeBlueprints(note: Note): Pick<AllOperationDeps, 'library'> {
  const { directory: _, ...definition } = blueprint;
  return {
    library: {
      list: async () => ({
        blueprints: [blueprintView],
        problems: [
          { message: 'unknown key "x"', position: { file: '/b/x/blueprint.yaml', line: 1, column: 2 } },
        ],
      }),
      get: async (name) => {
        note('library.get', name);
        return { ...blueprintView, blueprint: definition };
      },
      add: async (files, actor) => {
        note('library.add', { files, actor });
        return { blueprint: blueprintView, added: true };
      },
      remove: async (name) => {
        note('library.remove', name);
        return blueprintView;
      },
    },
  };
}

/** A reader's queue, which is in `set` while it is open. */
function queueIn<T>(set: Set<BoundedQueue<T>>, signal: AbortSignal): BoundedQueue<T> {
  const queue: BoundedQueue<T> = new BoundedQueue<T>(1000, () => set.delete(queue));
  set.add(queue);
  if (signal.aborted) queue.end();
  signal.addEventListener('abort', () => queue.end());
  return queue;
}

function fakeTelemetry(
  note: Note,
  followers: Set<BoundedQueue<LogLine>>,
): Pick<AllOperationDeps, 'logs' | 'stats'> {
  return {
    logs: {
      search: async (query) => {
        note('logs.search', query);
        return { lines: [logLine], truncated: false };
      },
      usage: async (query) => {
        note('logs.usage', query);
        return { sources: [], maxBytes: 1, maxAgeMs: 1 };
      },
      histogram: async (query) => {
        note('logs.histogram', query);
        return { since: 0, stepMs: 1000, counts: [1], truncated: false };
      },
      async *follow(query, signal) {
        note('logs.follow', query);
        yield logLine;
        yield* queueIn(followers, signal);
      },
    },
    stats: {
      query: async (query) => {
        note('stats.query', query);
        return [{ node: 'web1', metric: 'cpu.used', points: [[1, 0.5]] }];
      },
      latest: () => [{ node: 'web1', at: 1, values: { 'cpu.used': 0.5 } }],
    },
  };
}

const event: EventView = {
  id: '0000000000001-0000',
  at: 1,
  kind: 'node-joined',
  severity: 'info',
  node: 'web1',
  service: null,
  by: null,
  text: 'web1 joined',
  link: '/nodes/web1',
};

function fakeTimeline(note: Note): Pick<AllOperationDeps, 'timeline'> {
  return {
    timeline: {
      list: async (filter, limit) => {
        note('timeline.list', { filter, limit });
        return { events: filter.node === 'web9' ? [] : [event], truncated: false };
      },
      async *follow(filter) {
        note('timeline.follow', filter);
        yield event;
      },
    },
  };
}

/** Parts with fixed responses. */
export function createFakeParts(store: Store = new MemoryStore()): FakeParts {
  const asked: { what: string; input: unknown }[] = [];
  const queues = new Set<BoundedQueue<ClusterEvent>>();
  const followers = new Set<BoundedQueue<LogLine>>();
  let failing: unknown;
  const note: Note = (what, input) => {
    asked.push({ what, input });
    const error = failing;
    failing = undefined;
    if (error !== undefined) throw error;
  };
  return {
    asked,
    emit: (event) => {
      for (const queue of queues) queue.push(event);
    },
    readers: () => queues.size + followers.size,
    failNext: (error) => {
      failing = error;
    },
    ...fakeCluster(note),
    ...fakeGossipKeys(note),
    ...fakeChanges(note),
    ...fakeSecrets(note),
    bans: {
      list: async () => ({ bans: [], total: 0, enforcedBy: [] }),
      add: async () => ({ bans: [], enforcedBy: [] }),
      remove: async ({ networks }) => ({ removed: networks, remaining: [] }),
    },
    consumers: {
      list: async () => ({ consumers: [], total: 0, unreached: [] }),
      create: async () => ({ keys: [], unconfirmed: [] }),
      rotate: async () => ({ keys: [], unconfirmed: [] }),
      revoke: async () => ({ keys: [], unconfirmed: [] }),
    },
    pools: { usage: async () => [], openRequests: async () => [], checkDrain: async () => [] },
    routes: {
      list: async () => ({ tables: [], supportsHosts: false, supportsRules: false, servicePorts: {} }),
      test: async () => ({ revision: 1, balancers: [] }),
    },
    authorities: { renew: async () => 2 },
    certificates: fakeCertificates,
    signingKeys: fakeSigningKeys,
    certificateDelivery: {
      authorityPem: async () => 'PEM',
    },
    apiTokens: fakeApiTokens,
    gitSource: fakeGitSource,
    ...fakeBlueprints(note),
    ...fakeTelemetry(note, followers),
    ...fakeTraffic(note),
    ...fakeMaintenance,
    ...fakeUnderAttack,
    ...fakeCliLogin,
    listControllers: () => soleController(controllerView, 'ctl', 0),
    roster: { self: { name: 'c1' }, stepDown: () => 'c2' },
    takeover: { view: () => controllerView, takeOver: async () => controllerView },
    packages: fakePackages,
    serviceReleases: {
      list: async () => ({ releases: [] }),
      deploy: async () => ({ revision: 2, changed: true }),
      plan: async () => ({
        revision: 1,
        changes: [],
        secrets: [],
        migrations: [],
        oldSecrets: [],
        warnings: [],
      }),
      restore: async () => ({ revision: 2, changed: true }),
    },
    uploads: {
      unfinishedBytes: async () => 0,
      write: async () => ({ offset: 0 }),
      add: async () => ({ reference: 'web', warnings: [] }),
      list: async () => [],
      remove: async () => ({ reference: 'web' }),
    },
    listImages: async () => ({ hostname: 'controller', images: [] }),
    hostChecks: fakeHostChecks,
    upgrades: fakeUpgrades,
    packageUploads: { write: async () => ({ offset: 0 }), add: async () => ({ packages: [] }) },
    ...fakeTimeline(note),
    scopes: fakeScopes,
    events: { subscribe: (signal) => queueIn(queues, signal) },
    ...fakeUsers,
    recovery: {
      view: async () => ({ ahead: [], restored: 1, newer: null, warnings: [] }),
      decide: async () => ({ revision: 4, rollout: 'none' }),
    },
    audit: createAuditLog(store),
    auditKeeper: fakeAuditKeeper,
    acme: fakeAcme,
    additions: fakeAdditions,
    accountFactors: fakeFactors,
    backups: fakeBackups,
    drills: { request: () => [{ service: 'db', state: 'queued' }] },
    settingsSection: fakeSettings,
    defaults: { list: async () => ({ defaults: [] }), enable: async () => ({ defaults: [] }) },
    blueprintUpdater: {
      list: async () => ({ updates: [], steps: [] }),
      plan: (_input, actor) => fakeChanges(note).planner.plan({ spec: '', file: '', onNodes: true }, actor),
      update: async () => ({ revision: 2, changed: true }),
    },
    controllerChanges: fakeControllerChanges,
    alerts: {
      test: async () => [{ receiver: 'webhook chat.example.com', error: null }],
      incidents: () => [],
    },
    silences: { list: () => [silence], add: async () => silence, remove: async () => silence },
  };
}

const silence = { id: '3f9a0c51d2', node: 'n1', reason: 'Work', createdBy: 'ann', createdAt: 1, endsAt: 2 };

const place = { host: 'ctl', addresses: ['127.0.0.1:9898'] };
const controllerView = { ...place, role: 'active', term: 1, active: place, standby: [] } as const;
