import type { RolloutView } from '@shoal/common';
import { listed, rolloutName } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { currentSteps } from '../data/lib/current-steps.js';
import { count } from '../data/lib/format.js';
import { needsOperator, unfinished } from '../data/lib/rollout-words.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { useRolloutEvents } from './current-steps.js';
import { Icon } from './icon.js';
import { Link } from './link.js';
import { Time } from './text.js';

const mostShown = 3;

/** Shows what the rollouts are doing, and which ones wait for an operator. That of the open page is left out. */
export function RolloutBanner({ path }: { path: string }): JSX.Element {
  const known = useStore(cluster, (state) => state.rollouts);
  const all = unfinished(known).filter(({ revision }) => path !== `/rollouts/${revision}`);
  const waiting = all.filter(needsOperator).slice(0, mostShown);
  const others = all.filter((one) => !waiting.includes(one));
  const [only] = others;
  const isAlone = others.length === 1 && only !== undefined && !only.queued && !needsOperator(only);
  return (
    <div role="status">
      {isAlone ? (
        <RunningBanner key={only.revision} rollout={only} />
      ) : (
        only && <ListBanner rollouts={others} />
      )}
      {waiting.map((rollout) => (
        <WaitingBanner key={rollout.revision} rollout={rollout} />
      ))}
    </div>
  );
}

function WaitingBanner({ rollout }: { rollout: RolloutView }): JSX.Element {
  const { revision, status, request, promoteAt, services = [] } = rollout;
  return (
    <div class="banner tone-warn">
      <Icon name={status === 'paused' ? 'pause' : 'behind'} />
      <span>
        <strong>
          The rollout of revision {revision} {status === 'paused' ? 'is paused' : 'is waiting for promotion'}
        </strong>
        {status === 'paused' && request !== null && ` by ${request.by}`}
        {promoteAt !== null && (
          <>
            ; it continues automatically <Time at={promoteAt} />
          </>
        )}
        . {services.length > 0 && `It changes ${listed(services, 3)}. `}
        <Link to={`/rollouts/${revision}`}>Show rollout</Link>
      </span>
    </div>
  );
}

function ListBanner({ rollouts }: { rollouts: readonly RolloutView[] }): JSX.Element {
  const stateOf = (one: RolloutView) =>
    one.queued
      ? 'queued'
      : needsOperator(one)
        ? 'waiting'
        : one.status === 'undoing'
          ? 'rolling back'
          : 'running';
  return (
    <div class="banner running-banner tone-busy">
      <Icon name="sync" class="turning" />
      <span>
        {rollouts.slice(0, mostShown).map((one, index) => (
          <span key={one.revision}>
            {index === 0 ? 'Rollouts: ' : ', '}
            <Link to={`/rollouts/${one.revision}`}>{rolloutName(one)}</Link> {stateOf(one)}
          </span>
        ))}
        {rollouts.length > mostShown && (
          <>
            , and <Link to="/revisions">{rollouts.length - mostShown} more</Link>
          </>
        )}
      </span>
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
        {step && rollout.isPartial && `${rolloutName(rollout)}, `}
        {step ? `${step.node}: ${step.activity}` : rolloutName(rollout)}
        {others.length > 0 && `, and ${count(others.length, 'more node')}`}
      </span>
    </div>
  );
}
