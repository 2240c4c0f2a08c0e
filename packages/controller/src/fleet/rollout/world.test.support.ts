import type { FailureView } from '@shoal/common';
import type { ObservedNode } from '../nodes/observed-node.js';
import type { TargetChange } from '../nodes/targets.js';
import { advance } from './machine.js';
import { policyOf } from './policy.js';
import { applyRequest, type OperatorRequest } from './requests.js';
import { type Advance, beginRollout, type Observation, type RolloutState } from './state.js';

/** Failure of the nodes in tests. */
export const failure: FailureView = {
  service: 'web',
  step: 'conf',
  message: 'no',
  output: 'nginx: [emerg]',
  undone: true,
};
/** Deadline of the nodes, ms. */
export const deadline = 60_000;

/** A cluster in memory. The test controls its nodes. */
export class World {
  at = 1000;
  readonly nodes: Map<string, ObservedNode> = new Map();
  readonly targets: Map<string, TargetChange> = new Map();

  add(name: string, part: Partial<ObservedNode> = {}): void {
    this.nodes.set(name, {
      presence: 'connected',
      site: 'default',
      rank: 0,
      hash: `new-${name}`,
      back: `old-${name}`,
      running: `old-${name}`,
      failed: null,
      settled: true,
      healthy: true,
      affected: true,
      drained: false,
      good: 1,
      attempt: 0,
      ...part,
    });
  }

  change(name: string, part: Partial<ObservedNode>): void {
    this.add(name, { ...this.nodes.get(name), ...part });
  }

  get observation(): Observation {
    return { at: this.at, nodes: this.nodes };
  }

  /** Advances until nothing changes, like the driver. */
  settle(state: RolloutState): RolloutState {
    for (let step = 0; step < 200; step += 1) {
      const next = advance(state, this.observation);
      if (next.state === state && next.targets.length === 0) return state;
      state = this.store(next);
    }
    throw new Error('the rollout never settles');
  }

  /** Applies the targets to the nodes. */
  store({ state, targets }: Advance): RolloutState {
    for (const target of targets) {
      this.targets.set(target.node, target);
      const node = this.nodes.get(target.node);
      if (node === undefined) continue;
      // A node that already runs it gets no offer.
      const hash = target.revision === 2 ? node.hash : node.back;
      const settled = node.settled && node.running === hash;
      this.change(target.node, { attempt: target.attempt, settled });
    }
    return state;
  }

  ask(state: RolloutState, what: OperatorRequest['what'], keep = false): RolloutState {
    const request = { what, by: 'ann', at: this.at, keep };
    return this.settle(this.store(applyRequest(state, request, this.observation)));
  }

  begin(rollout: Parameters<typeof policyOf>[0] = {}, part: { from?: number } = {}): RolloutState {
    const policy = policyOf({ nodeDeadline: '60s', ...rollout });
    return this.settle(beginRollout({ revision: 2, from: 1, at: this.at, policy, ...part }));
  }

  runs(...names: readonly string[]): void {
    for (const name of names) {
      const hash = this.targets.get(name)?.revision === 2 ? `new-${name}` : `old-${name}`;
      this.change(name, { running: hash, settled: true });
    }
  }

  /** The node fails to apply its target, and its agent undoes the change. */
  fails(name: string, as: FailureView = failure): void {
    const { revision = 0, attempt = 0 } = this.targets.get(name) ?? {};
    const hash = revision === 2 ? `new-${name}` : `old-${name}`;
    this.change(name, { failed: { hash, revision, attempt, failure: as }, settled: true });
  }

  /** Target revisions of the nodes, by name. */
  get wanted(): Record<string, number> {
    return Object.fromEntries([...this.targets].map(([name, { revision }]) => [name, revision]));
  }
}

/** Node to status. */
export function statuses(state: RolloutState): Record<string, string> {
  return Object.fromEntries(state.nodes.map(({ node, status }) => [node, status]));
}

/** mulberry32: a small random number generator with a seed. */
export function seeded(seed: number): () => number {
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let mixed = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
}
