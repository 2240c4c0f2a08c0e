import type { RolloutNodeStatus, RolloutView } from '@shoal/common';
import { nodesDone } from '@shoal/common/words';
import type { JSX } from 'preact';

const words: readonly (readonly [RolloutNodeStatus, string])[] = [
  ['succeeded', 'done'],
  ['offered', 'in progress'],
  ['undoing', 'rolling back'],
  ['undone', 'rolled back'],
  ['failed', 'failed'],
  ['offline', 'skipped'],
  ['pending', 'waiting'],
  ['untouched', 'untouched'],
];

/** `2 of 3 done, 1 failed` */
export function progressWords({ nodes, queued }: Pick<RolloutView, 'nodes' | 'queued'>): string {
  if (queued) return 'No node has started';
  const parts = words.flatMap(([status, word]) => {
    const number = nodes.filter((node) => node.status === status).length;
    if (status === 'succeeded') return [`${nodesDone({ nodes })} ${word}`];
    return number === 0 ? [] : [`${number} ${word}`];
  });
  return parts.join(', ');
}

const wordOf = new Map(words);

/** One segment per node, in rollout order. */
export function ProgressBar({ rollout }: { rollout: RolloutView }): JSX.Element {
  return (
    <div class="progress" aria-hidden="true">
      {rollout.nodes.map((node) => (
        <span
          key={node.node}
          class={`progress-${node.status}`}
          title={`${node.node}: ${wordOf.get(node.status) ?? node.status}`}
        />
      ))}
    </div>
  );
}
