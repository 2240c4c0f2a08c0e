import {
  addStatuses,
  type CanaryTraffic,
  type CanaryView,
  isRolloutEnded,
  type NodesTraffic,
  type RolloutNodeView,
  type RolloutView,
  type TrafficFigures,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { touchedServices } from '../../fleet/rollout/change-summary.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { RecentTraffic, TrafficStorage } from '../telemetry/storage.js';

/** The longest period that `TrafficStorage.recent` has, ms. */
const longestMs = 15 * 60_000;
/** Traffic is counted in steps of this length, ms. */
const stepMs = 10_000;

export interface CanaryTrafficDeps {
  readonly traffic: Pick<TrafficStorage, 'recent'>;
  readonly manifests: Pick<Manifests, 'prepare' | 'at'>;
  readonly nodes: Pick<Nodes, 'place'>;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** Compares the traffic of a canary with that of the other nodes. */
export class CanaryComparison {
  readonly #deps: CanaryTrafficDeps;

  constructor(deps: CanaryTrafficDeps) {
    this.#deps = deps;
  }

  /** Undefined if the rollout isn't at its canary. `isShown`: which traffic counts; default: all. */
  async of(
    rollout: RolloutView,
    isShown: (traffic: RecentTraffic) => boolean = () => true,
  ): Promise<CanaryView | undefined> {
    const canary = canaryOf(rollout);
    if (canary.length === 0) return undefined;
    const now = this.#deps.now();
    const completeAt = Math.max(...canary.map(({ endedAt }) => endedAt ?? now));
    const ms = Math.min(Math.max(now - completeAt, stepMs), longestMs);
    const services = await this.#changed(rollout.revision, canary);
    const names = new Set(canary.map(({ node }) => node));
    return {
      since: now - ms,
      services: compareTraffic(this.#deps.traffic.recent(ms).filter(isShown), services, names),
    };
  }

  /** Services that the revision changes on the canary. */
  async #changed(revision: number, canary: readonly RolloutNodeView[]): Promise<ReadonlySet<string>> {
    const { manifests, nodes } = this.#deps;
    for (const needed of new Set([revision, ...canary.map(({ previous }) => previous)])) {
      await manifests.prepare(needed);
    }
    return touchedServices(
      canary.flatMap(({ node, previous }) => {
        const place = nodes.place(node);
        return place === undefined ? [] : [[manifests.at(place, previous), manifests.at(place, revision)]];
      }),
    );
  }
}

/** The nodes of the canary if they run the revision and no other node has started; otherwise none. */
function canaryOf({ strategy, status, nodes }: RolloutView): readonly RolloutNodeView[] {
  if (strategy !== 'canary' || status === 'undoing' || isRolloutEnded(status)) return [];
  const others = nodes.filter(({ batch }) => batch > 1);
  const areWaiting = others.every((node) => node.status === 'pending' || node.status === 'offline');
  if (others.length === 0 || !areWaiting) return [];
  const canary = nodes.filter(({ batch }) => batch === 1);
  return canary.some((node) => node.status === 'offered')
    ? []
    : canary.filter((node) => node.status === 'succeeded');
}

/** The traffic of these services on the canary's nodes, and on all others. */
function compareTraffic(
  recent: readonly RecentTraffic[],
  services: ReadonlySet<string>,
  canary: ReadonlySet<string>,
): CanaryTraffic[] {
  const all = recent.filter(({ backend, service }) => backend === null && services.has(service));
  return [...new Set(all.map(({ service }) => service))].sort().map((service) => {
    const own = all.filter((traffic) => traffic.service === service);
    const figuresOf = (isCanary: boolean): TrafficFigures[] =>
      own.filter(({ node }) => canary.has(node) === isCanary).map(({ figures }) => figures);
    return { service, canary: together(figuresOf(true)), others: together(figuresOf(false)) };
  });
}

function together(nodes: readonly TrafficFigures[]): NodesTraffic {
  const sum = (of: (figures: TrafficFigures) => number): number =>
    nodes.reduce((total, figures) => total + of(figures), 0);
  const requests = sum((figures) => figures.requests);
  const errors = sum((figures) => figures.errors);
  return {
    nodes: nodes.length,
    requests,
    perSecond: sum((figures) => figures.perSecond),
    errors,
    errorRate: requests === 0 ? null : errors / requests,
    refused: sum((figures) => figures.refused),
    ...addStatuses(nodes),
    p50: middle(nodes.map(({ p50 }) => p50)),
    p95: middle(nodes.map(({ p95 }) => p95)),
    p99: middle(nodes.map(({ p99 }) => p99)),
  };
}

/** The middle value of those that are known, the higher one of two; null: none. */
function middle(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null).sort((a, b) => a - b);
  return known[Math.floor(known.length / 2)] ?? null;
}
