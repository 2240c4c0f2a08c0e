import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { Target } from '../../fleet/nodes/targets.js';
import { type Lacking, rewrite } from './rewrite.js';

/** Format 5 has no `attempt` in the target of a node whose first rollout was partial. */
export async function countAttempts(store: Store): Promise<void> {
  await rewrite<Lacking<Target, 'attempt'>, Target>(store, keys.targets, (old) => ({ attempt: 0, ...old }));
}
