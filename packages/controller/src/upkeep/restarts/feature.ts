import { feature } from '../../records/feature/feature.js';
import { PendingRestarts, type PendingRestartsDeps } from './pending-restarts.js';

/** Restarts after updates that hosts install by themselves. */
export const restarts = feature({
  name: 'pending restarts',
  open(deps: PendingRestartsDeps) {
    const pendingRestarts = new PendingRestarts(deps);
    return {
      parts: { pendingRestarts },
      running: pendingRestarts,
      notices: () => pendingRestarts.notices(),
      scopedNotices: (nodes) => pendingRestarts.scopedNotices(nodes),
    };
  },
});
