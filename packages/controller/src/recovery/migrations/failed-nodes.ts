import type { MaintenanceRunView } from '@shoal/common';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { rewrite } from './rewrite.js';

/** Format 5 added `failedNode` to maintenance runs. Before, only their cause began with its name. */
export async function nameFailedNodes(store: Store): Promise<void> {
  await rewrite<{ readonly run: Omit<MaintenanceRunView, 'nodes'> }>(
    store,
    keys.maintenanceRuns,
    async (stored) => {
      const { run } = stored;
      if (run.failedNode !== undefined || run.cause === '') return stored;
      const nodes = await listJson<{ readonly node: string }>(store, keys.maintenanceNodes(run.id));
      const failed = nodes.find(({ node }) => run.cause.startsWith(`${node}:`));
      return failed === undefined ? stored : { ...stored, run: { ...run, failedNode: failed.node } };
    },
  );
}
