import type { GatePolicy } from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';

/** The target of a node, key `targets/<node>`. */
export interface Target extends Pick<TargetChange, 'batch' | 'keepOut' | 'refusal' | 'isAccepted'> {
  readonly node: string;
  /** 0: no target. */
  readonly revision: number;
  /** Last revision that the node was known to run; 0: none. */
  readonly good: number;
  /** Increases with each request to the node; absent, which means 0, if version 0.1 stored it. */
  readonly attempt?: number;
  /** The node returns to an earlier revision, so the gate doesn't check its traffic. Default: false. */
  readonly undo?: boolean;
}

/** The nodes' targets, stored and cached in memory. */
export class Targets {
  readonly #byNode = new Map<string, Target>();

  async load(store: Store): Promise<void> {
    const stored = await listJson<Target>(store, keys.targets);
    this.#byNode.clear();
    for (const target of stored) this.#byNode.set(target.node, target);
  }

  get(node: string): Target | undefined {
    return this.#byNode.get(node);
  }

  /** All revisions that are the target of a node. */
  revisions(): ReadonlySet<number> {
    return new Set([...this.#byNode.values()].map((target) => target.revision));
  }

  /** The writes for these changes. Call `stored` once they are committed. */
  writes(changes: readonly TargetChange[]): Write[] {
    const byNode = new Map(changes.map((change) => [change.node, change]));
    return [...byNode.values()].map((change) => putJson(keys.target(change.node), change));
  }

  stored(changes: readonly TargetChange[]): void {
    for (const change of changes) this.#byNode.set(change.node, change);
  }

  /** Forgets a removed node. Its key in the store is deleted with the node's other keys. */
  forget(node: string): void {
    this.#byNode.delete(node);
  }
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
}
