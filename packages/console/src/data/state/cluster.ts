import type {
  ClusterEvent,
  GossipKeysView,
  LicenseView,
  NodeView,
  RevisionView,
  RolloutView,
  StatusView,
  StepEventView,
} from '@shoal/common';
import { call } from '../api/operations.js';
import { watch } from '../api/watch.js';
import { repeatWhileVisible } from '../lib/repeat.js';
import { refreshRights } from './session.js';
import { createStore, type Store } from './store.js';

/** The state of the live connection. */
export type Connection =
  | { readonly kind: 'connecting' }
  | { readonly kind: 'live' }
  | { readonly kind: 'lost'; readonly message: string; readonly since: number; readonly retryAt: number };

/** The state of the cluster, kept up to date by the controller's events. */
export interface ClusterState {
  readonly connection: Connection;
  /** False until the nodes are loaded for the first time. */
  readonly loaded: boolean;
  readonly nodes: ReadonlyMap<string, NodeView>;
  readonly rollouts: ReadonlyMap<number, RolloutView>;
  /** The newest known revision. */
  readonly newest: RevisionView | null;
  /** Counts events about revisions. Lists reload when it changes. */
  readonly revisionEvents: number;
  /** The last step events, oldest first, at most 2000. */
  readonly steps: readonly StepEventView[];
  readonly status: StatusView | null;
  /** null: not loaded yet. */
  readonly gossipKeys: GossipKeysView | null;
}

const initialState: ClusterState = {
  connection: { kind: 'connecting' },
  loaded: false,
  nodes: new Map(),
  rollouts: new Map(),
  newest: null,
  revisionEvents: 0,
  steps: [],
  status: null,
  gossipKeys: null,
};

const stepLimit = 2000;
/** Alerts should appear within seconds. */
const statusEveryMs = 3_000;
const statusAfterMs = 500;

export const cluster: Store<ClusterState> = createStore(initialState);

/** The state after these events. The nodes and steps are copied once, because thousands of events can arrive together. */
export function applyEvents(state: ClusterState, events: readonly ClusterEvent[]): ClusterState {
  let next = state;
  let nodes: Map<string, NodeView> | undefined;
  const steps: StepEventView[] = [];
  for (const event of events) {
    if (event.type === 'step') steps.push(event.event);
    else if (event.type === 'node' || event.type === 'node-removed') {
      nodes ??= new Map(state.nodes);
      if (event.type === 'node') nodes.set(event.node.name, event.node);
      else nodes.delete(event.name);
    } else next = applyOther(next, event);
  }
  if (steps.length > 0) next = { ...next, steps: [...state.steps, ...steps].slice(-stepLimit) };
  return nodes === undefined ? next : { ...next, nodes };
}

/** The state after an event. */
export function applyEvent(state: ClusterState, event: ClusterEvent): ClusterState {
  return applyEvents(state, [event]);
}

function applyOther(
  state: ClusterState,
  event: Exclude<ClusterEvent, { type: 'node' | 'node-removed' | 'step' }>,
): ClusterState {
  switch (event.type) {
    case 'rollout':
      return { ...state, rollouts: new Map(state.rollouts).set(event.rollout.revision, event.rollout) };
    case 'revision': {
      const isNewest = state.newest === null || event.revision.number >= state.newest.number;
      return {
        ...state,
        newest: isNewest ? event.revision : state.newest,
        revisionEvents: state.revisionEvents + 1,
      };
    }
    case 'gossip-keys':
      return { ...state, gossipKeys: event.keys };
    case 'license':
      return withLicense(state, event.license);
    case 'member':
      return state;
  }
}

function withLicense(state: ClusterState, license: LicenseView): ClusterState {
  const { status } = state;
  if (status === null) return state;
  return { ...state, status: { ...status, tier: license.tier, license } };
}

/** Stores the rollout that a request returns. An event about it that arrives meanwhile is newer, or will be followed by one. */
export async function updateRollout(request: Promise<RolloutView>): Promise<void> {
  const before = cluster.get().rollouts;
  const rollout = await request;
  if (cluster.get().rollouts.get(rollout.revision) === before.get(rollout.revision))
    cluster.update((state) => applyEvent(state, { type: 'rollout', rollout }));
}

/** The same for a node. */
export async function updateNode(request: Promise<NodeView>): Promise<void> {
  const before = cluster.get().nodes;
  const node = await request;
  if (cluster.get().nodes.get(node.name) === before.get(node.name))
    cluster.update((state) => applyEvent(state, { type: 'node', node }));
}

/** Stores a license that the controller returned. */
export function updateLicense(license: LicenseView): void {
  cluster.update((state) => withLicense(state, license));
}

/** Follows the cluster until `signal` aborts. */
export function followCluster(signal: AbortSignal): void {
  cluster.set(initialState);
  let queue: ClusterEvent[] = [];
  /**
   * Nodes updated by events since the connection opened. They are newer than the list of nodes, which loads
   * meanwhile.
   */
  let updated = new Set<string>();
  /** Rollouts change the warnings and the running revision. Several events cause a single reload. */
  let statusTimer: ReturnType<typeof setTimeout> | undefined;
  const flush = () => {
    const events = queue;
    queue = [];
    cluster.update((state) => applyEvents(state, events));
  };
  watch(
    'event.watch',
    () => ({}),
    {
      onOpen: () => {
        updated = new Set();
        void readAll(updated, signal);
        // The controller ends the stream when the user's rights change.
        void refreshRights();
      },
      onData: (event) => {
        if (event.type === 'node') updated.add(event.node.name);
        if (event.type === 'node-removed') updated.add(event.name);
        if (event.type === 'revision' || event.type === 'rollout') {
          statusTimer ??= setTimeout(() => {
            statusTimer = undefined;
            void readStatus(signal);
          }, statusAfterMs);
        }
        if (queue.length === 0) setTimeout(flush, gatherMs(cluster.get().nodes.size));
        queue.push(event);
      },
      onLost: (error, retryAt) =>
        cluster.update((state) => ({ ...state, connection: lost(state.connection, error.message, retryAt) })),
      onRefused: (error) => {
        void refreshRights();
        cluster.update((state) => ({ ...state, connection: lost(state.connection, error.message, 0) }));
      },
    },
    signal,
  );
  repeatWhileVisible(() => readStatus(signal), statusEveryMs, signal);
  signal.addEventListener('abort', () => clearTimeout(statusTimer));
}

/** How long events are collected, ms. More nodes send more of them, and their lists take longer to update. */
function gatherMs(nodes: number): number {
  return Math.max(30, nodes / 20);
}

function lost(before: Connection, message: string, retryAt: number): Connection {
  return { kind: 'lost', message, since: before.kind === 'lost' ? before.since : Date.now(), retryAt };
}

/** Reloads everything after each connection: events may have been missed. */
async function readAll(updated: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
  // The known rollouts may be outdated. Pages load the ones that they show.
  cluster.update((state) => ({ ...state, connection: { kind: 'live' }, rollouts: new Map() }));
  try {
    const [{ nodes }] = await Promise.all([
      call('node.list', {}, signal),
      readNewestRevision(signal),
      readStatus(signal),
      readGossipKeys(signal),
    ]);
    cluster.update((state) => ({ ...state, loaded: true, nodes: mergeNodes(state.nodes, nodes, updated) }));
  } catch {
    // The event stream reports a lost connection, and everything is reloaded when it reconnects.
  }
}

/** The listed nodes, except those that events have updated since the list was requested. */
function mergeNodes(
  known: ReadonlyMap<string, NodeView>,
  listed: readonly NodeView[],
  updated: ReadonlySet<string>,
): ReadonlyMap<string, NodeView> {
  const merged = new Map<string, NodeView>();
  for (const node of listed) if (!updated.has(node.name)) merged.set(node.name, node);
  for (const node of known.values()) if (updated.has(node.name)) merged.set(node.name, node);
  return merged;
}

/** Loads the newest revision. */
export async function readNewestRevision(signal?: AbortSignal): Promise<void> {
  const [newest] = (await call('revision.list', { limit: 1 }, signal)).revisions;
  if (newest !== undefined)
    cluster.update((state) => applyEvent(state, { type: 'revision', revision: newest }));
}

async function readGossipKeys(signal: AbortSignal): Promise<void> {
  const before = cluster.get().gossipKeys;
  const gossipKeys = await call('gossip-key.list', {}, signal);
  // An event that arrived meanwhile is newer.
  cluster.update((state) => (state.gossipKeys === before ? { ...state, gossipKeys } : state));
}

/** Shows the effect of a change now, instead of at the next poll. */
export async function refreshStatus(): Promise<void> {
  await readStatus(new AbortController().signal);
}

/** Loads the cluster's name, tier and warnings. Resolves to false after an error. */
export async function readStatus(signal: AbortSignal): Promise<boolean> {
  try {
    const status = await call('status.get', {}, signal);
    const listed = [...(status.rollouts ?? []), ...(status.rollout === null ? [] : [status.rollout])];
    cluster.update((state) => {
      // What events have reported is newer.
      const unknown = listed.filter(({ revision }) => !state.rollouts.has(revision));
      return applyEvents(
        { ...state, status },
        unknown.map((rollout) => ({ type: 'rollout', rollout })),
      );
    });
    return true;
  } catch {
    return false;
  }
}
