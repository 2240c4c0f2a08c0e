import type { RolloutNodeView, RolloutView } from '@shoal/common';
import { groupBy } from '@shoal/common/words';

/** Nodes that change together. */
export interface Batch {
  /** Starts at 1. 0: nodes that the change doesn't affect. */
  readonly number: number;
  readonly nodes: readonly RolloutNodeView[];
}

/** The batches in rollout order. Nodes that the change doesn't affect come last. */
export function batchesOf(nodes: readonly RolloutNodeView[]): readonly Batch[] {
  const byNumber = groupBy(nodes, ({ batch }) => batch);
  const last = (number: number) => (number === 0 ? Number.POSITIVE_INFINITY : number);
  return [...byNumber]
    .sort(([a], [b]) => last(a) - last(b))
    .map(([number, members]) => ({ number, nodes: members }));
}

/** Those that run or wait, oldest first. */
export function unfinished(rollouts: ReadonlyMap<number, RolloutView>): RolloutView[] {
  return [...rollouts.values()]
    .filter((one) => one.status === 'running' || one.status === 'undoing' || needsOperator(one))
    .sort((a, b) => a.revision - b.revision);
}

/** True if the rollout is waiting for an operator. */
export function needsOperator({ status }: RolloutView): boolean {
  return status === 'paused' || status === 'awaiting-promotion';
}

/** What follows a canary. `promoteAfter`: a length of time in words; undefined: an operator promotes it. */
export function canaryText(promoteAfter: string | undefined): string {
  const until = promoteAfter === undefined ? 'you promote it' : `it has been healthy for ${promoteAfter}`;
  return `The canary gets the change first. The other nodes will wait until ${until}.`;
}
