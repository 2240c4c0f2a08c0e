import type { RolloutView } from '@shoal/common';
import type { JSX } from 'preact';
import { needsOperator } from '../data/lib/rollout-words.js';
import { type ClusterState, cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from './icon.js';
import { Link } from './link.js';
import { Time } from './text.js';

/** The known rollout with the highest revision. */
function newestRollout({ rollouts }: ClusterState): RolloutView | undefined {
  let newest: RolloutView | undefined;
  for (const rollout of rollouts.values()) {
    if (newest === undefined || rollout.revision > newest.revision) newest = rollout;
  }
  return newest;
}

/** Shows on all other pages that the newest rollout is waiting for an operator. */
export function RolloutBanner({ path }: { path: string }): JSX.Element {
  const rollout = useStore(cluster, newestRollout);
  const page = rollout === undefined ? '' : `/rollouts/${rollout.revision}`;
  return (
    <div role="status">
      {rollout !== undefined && needsOperator(rollout) && path !== page && (
        <div class="banner tone-warn">
          <Icon name={rollout.status === 'paused' ? 'pause' : 'behind'} />
          <span>
            <strong>
              The rollout of revision {rollout.revision}{' '}
              {rollout.status === 'paused' ? 'is paused' : 'is waiting for promotion'}
            </strong>
            {rollout.status === 'paused' && rollout.request !== null && ` by ${rollout.request.by}`}
            {rollout.promoteAt !== null && (
              <>
                ; it continues automatically <Time at={rollout.promoteAt} />
              </>
            )}
            . <Link to={page}>Show rollout</Link>
          </span>
        </div>
      )}
    </div>
  );
}
