import type { GatePolicy, ShoalError } from '@shoal/common';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import type { Head } from '../../records/manifests/revisions.js';
import { baseRevision } from '../../records/manifests/revisions.js';

/** The target of a node, key `targets/<node>`. */
export interface Target
  extends Pick<TargetChange, 'batch' | 'keepOut' | 'refusal' | 'isAccepted' | 'onlyChanged'> {
  readonly node: string;
  /** 0: no target. */
  readonly revision: number;
  /** Last revision that the node was known to run; 0: none. */
  readonly good: number;
  /** Increases with each request to the node. */
  readonly attempt: number;
  /** The node returns to an earlier revision, so the gate doesn't check its traffic. Default: false. */
  readonly undo?: boolean;
  /** The exceptions that partial rollouts have set. The other fields are for all other services. Absent: none. */
  readonly services?: Readonly<Record<string, ServiceTarget>>;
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
  /** Also a node without an exception for a service gets its last release. `Rollouts` keeps this current. */
  head: Head = { latest: 0, active: 0 };
  #exceptions = 0;

  async load(store: Store): Promise<void> {
    const stored = await listJson<Target>(store, keys.targets);
    this.head = (await getJson<Head>(store, keys.head))?.value ?? this.head;
    this.#byNode.clear();
    this.#exceptions = 0;
    this.stored(stored);
  }

  get(node: string): Target | undefined {
    return this.#byNode.get(node);
  }

  get all(): readonly Target[] {
    return [...this.#byNode.values()];
  }

  /** Whether some service isn't at its node's base revision. */
  get hasExceptions(): boolean {
    return this.#exceptions > 0 || this.head.base !== undefined;
  }

  /** The services that the node gets from other revisions than its base. Undefined: none. */
  exceptionsOf(node: string): ServiceRevisions | undefined {
    const { services } = this.get(node) ?? {};
    if (services === undefined) return this.head.services;
    const own = Object.entries(services).map(([name, { revision }]) => [name, revision]);
    return { ...this.head.services, ...Object.fromEntries(own) };
  }

  /** The revisions from which nodes get their services, also one that joins now. */
  revisions(): ReadonlySet<number> {
    const all = new Set([baseRevision(this.head) || [], Object.values(this.head.services ?? {})].flat());
    for (const { revision, services = {} } of this.#byNode.values()) {
      all.add(revision);
      for (const one of Object.values(services)) all.add(one.revision);
    }
    return all;
  }

  /** The writes for these changes. Call `stored` once they are committed. */
  writes(changes: readonly Target[]): Write[] {
    const byNode = new Map(changes.map((change) => [change.node, change]));
    return [...byNode.values()].map((change) => putJson(keys.target(change.node), change));
  }

  stored(changes: readonly Target[]): void {
    for (const change of changes) {
      this.#exceptions += Number('services' in change) - Number('services' in (this.get(change.node) ?? {}));
      this.#byNode.set(change.node, change);
    }
  }

  /** Forgets a removed node. Its key in the store is deleted with the node's other keys. */
  forget(node: string): void {
    if (this.get(node)?.services) this.#exceptions -= 1;
    this.#byNode.delete(node);
  }
}

/** The manifest that a node should run; undefined if it has no target, or the error if it can't be compiled. */
export function desiredManifest(
  place: NodePlace,
  {
    targets,
    manifests,
  }: {
    readonly targets: Pick<Targets, 'get' | 'exceptionsOf'>;
    readonly manifests: Pick<Manifests, 'mixed'>;
  },
): CompiledManifest | ShoalError | undefined {
  return manifests.mixed(place, targets.get(place.name)?.revision ?? 0, targets.exceptionsOf(place.name));
}

/** The manifest that a node would have with these services from other revisions. */
export function manifestWith(
  place: NodePlace,
  services: readonly string[],
  revisionOf: (service: string) => number,
  {
    targets,
    manifests,
  }: {
    readonly targets: Pick<Targets, 'get' | 'exceptionsOf' | 'head'>;
    readonly manifests: Pick<Manifests, 'mixed'>;
  },
): CompiledManifest | ShoalError | undefined {
  return manifests.mixed(place, targets.get(place.name)?.revision ?? baseRevision(targets.head), {
    ...targets.exceptionsOf(place.name),
    ...Object.fromEntries(services.map((name) => [name, revisionOf(name)])),
  });
}

/** A change of a node's target. */
export interface TargetChange {
  readonly node: string;
  /** 0: no target. */
  readonly revision: number;
  /** Last revision that the node was known to run; 0: none. */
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
  /** The agent leaves services alone that the change doesn't concern, even if they have drifted. */
  readonly onlyChanged?: true;
}
