import type { GatePolicy, ShoalError } from '@shoal/common';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { GoodVersions, Head } from '../../records/manifests/revisions.js';
import { goodRevision } from '../../records/manifests/revisions.js';

/**
 * What a node should run, key `targets/<node>`. That is the last good version of each service, except where a rollout has
 * set something else. So a node that joins, or returns after weeks, needs no history.
 */
export interface Target {
  readonly node: string;
  /** What rollouts have set. An entry is removed once it says no more than the good version: see `withoutSettled`. */
  readonly services: Readonly<Record<string, ServiceTarget>>;
  /** The number of the last request to the node, whatever it was about. */
  readonly attempt: number;
  /** The number of the last request about the services without an entry. */
  readonly restAttempt: number;
  /**
   * It isn't known what the node should run, as after a recovery, so it gets no offer until a rollout reaches it. `good`: the
   * revision that it returns to if that rollout fails; 0: none.
   */
  readonly suspended?: { readonly good: number };
}

/** What a rollout asks of a node, for all services that it owns. */
export interface TargetChange {
  readonly node: string;
  /** 0: the node has nothing to return to. */
  readonly revision: number;
  /** Where the next rollout returns the node to if it fails. It needn't be the cluster's good version. 0: none. */
  readonly good: number;
  /** Increases with each request. The node then tries again even if the content failed before. */
  readonly attempt: number;
  /** The node returns to an earlier revision, so the gate doesn't check its traffic. */
  readonly undo: boolean;
  /** Its batch in the rollout: the gate watches the first ones longer. Absent: it isn't part of one. */
  readonly batch?: number;
  /** With `undo`: services that must not return to their old version. Absent: none. */
  readonly keepOut?: readonly string[];
  /** With `keepOut`: why the node failed. */
  readonly refusal?: GatePolicy['refusal'];
  /** An operator has accepted the revision, so the gate doesn't check its traffic. */
  readonly isAccepted?: true;
}

/** The target of one service on a node. */
export interface ServiceTarget extends Omit<TargetChange, 'node'> {
  /** The revision of the rollout that has set it. */
  readonly rollout: number;
  /** The revision that it returns to if that rollout fails. */
  readonly before: number;
}

/** The nodes' targets, stored and cached in memory. */
export class Targets {
  readonly #byNode = new Map<string, Target>();
  /** What they fall back on. `Rollouts` keeps this current. */
  good: GoodVersions = { active: 0 };

  async load(store: Store): Promise<void> {
    const stored = await listJson<Target>(store, keys.targets);
    this.good = (await getJson<Head>(store, keys.head))?.value ?? this.good;
    this.#byNode.clear();
    this.stored(stored);
  }

  get(node: string): Target | undefined {
    return this.#byNode.get(node);
  }

  get all(): readonly Target[] {
    return [...this.#byNode.values()];
  }

  /** The revisions from which nodes get their services, also one that joins now. */
  revisions(): ReadonlySet<number> {
    const all = new Set([this.good.active, ...Object.values(this.good.services ?? {})]);
    for (const { services } of this.#byNode.values())
      for (const { revision } of Object.values(services)) all.add(revision);
    all.delete(0);
    return all;
  }

  /** The revisions from which one node gets its services, now or in a rollback. */
  revisionsOn({ services, suspended }: Target): number[] {
    const own = Object.values(services).flatMap(({ revision, good }) => [revision, good]);
    const good = [this.good.active, ...Object.values(this.good.services ?? {})];
    return [...new Set([...good, ...own, suspended?.good ?? 0])].filter(Boolean);
  }

  /** The same for one of its services. */
  versionsOn({ services, suspended }: Target, service: string): number[] {
    const entry = Object.hasOwn(services, service) ? services[service] : undefined;
    return entry ? [entry.revision, entry.good] : [suspended?.good ?? goodRevision(this.good, service)];
  }

  /** The writes for these changes. Call `stored` once they are committed. */
  writes(changes: readonly Target[]): Write[] {
    const byNode = new Map(changes.map((change) => [change.node, change]));
    return [...byNode.values()].map((change) => putJson(keys.target(change.node), change));
  }

  stored(changes: readonly Target[]): void {
    for (const change of changes) this.#byNode.set(change.node, change);
  }

  /** Forgets a removed node. Its key in the store is deleted with the node's other keys. */
  forget(node: string): void {
    this.#byNode.delete(node);
  }
}

/** What a node's manifest is made of. */
export interface TargetSources {
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly manifests: Pick<Manifests, 'mixed'>;
}

/** The manifest that a node should run; undefined if it has no target, or the error if it can't be compiled. */
export function desiredManifest(
  place: NodePlace,
  sources: TargetSources,
): CompiledManifest | ShoalError | undefined {
  const target = sources.targets.get(place.name);
  return target === undefined || target.suspended ? undefined : manifestWith(place, {}, sources);
}

/** The manifest that a node would have with these services from these revisions. */
export function manifestWith(
  place: NodePlace,
  changed: GoodVersions['services'],
  { targets, manifests }: TargetSources,
): CompiledManifest | ShoalError | undefined {
  const { active, services } = targets.good;
  const entries = Object.entries(targets.get(place.name)?.services ?? {});
  const own = Object.fromEntries(entries.map(([name, { revision }]) => [name, revision]));
  return manifests.mixed(place, active, { ...services, ...own, ...changed });
}
