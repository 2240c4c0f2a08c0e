import type { RolloutView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { currentSteps } from '../data/lib/current-steps.js';
import { count } from '../data/lib/format.js';
import { needsOperator } from '../data/lib/rollout-words.js';
import { useQuery } from '../data/lib/use-query.js';
import { type ClusterState, cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { useRolloutEvents } from './current-steps.js';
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

/** Shows on all other pages what the newest rollout is doing, or that it is waiting for an operator. */
export function RolloutBanner({ path }: { path: string }): JSX.Element {
  const rollout = useStore(cluster, newestRollout);
  const page = rollout === undefined ? '' : `/rollouts/${rollout.revision}`;
  return (
    <div role="status">
      {(rollout?.status === 'running' || rollout?.status === 'undoing') && path !== page && (
        <RunningBanner key={rollout.revision} rollout={rollout} />
      )}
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

function RunningBanner({ rollout }: { rollout: RolloutView }): JSX.Element {
  const { revision, status } = rollout;
  const { data } = useQuery((signal) => call('rollout.get', { revision }, signal), []);
  const [step, ...others] = currentSteps(rollout, useRolloutEvents(rollout, data?.events));
  return (
    <div class="banner running-banner tone-busy">
      <Icon name="sync" class="turning" />
      <Link to={`/rollouts/${revision}`}>{status === 'undoing' ? 'Rollback' : 'Rollout'} running</Link>
      {/* Steps change too often to be read aloud. */}
      <span class="banner-step" aria-live="off">
        {step && `${step.node}: ${step.activity}`}
        {others.length > 0 && `, and ${count(others.length, 'more node')}`}
      </span>
    </div>
  );
}
