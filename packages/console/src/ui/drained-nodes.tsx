import { drainedWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { sentence } from '../data/lib/format.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Notice } from './notice.js';

/**
 * Warns before a rollout about nodes that operators have drained. `among`: the nodes that it would change;
 * default: all.
 */
export function DrainedNodes({ among }: { among?: readonly string[] }): JSX.Element | null {
  const drained = useStore(cluster, (state) => state.status?.drained) ?? [];
  const words = drainedWords(drained.filter(({ node }) => among?.includes(node) ?? true));
  if (words === undefined) return null;
  return (
    <Notice tone="warn" title="Drained nodes">
      <p>{sentence(words)}</p>
    </Notice>
  );
}
