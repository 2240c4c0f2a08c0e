import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { useDialogDone } from '../../data/drafts/dialog-draft.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { useQuery } from '../../data/lib/use-query.js';
import { cluster } from '../../data/state/cluster.js';
import { servicePath } from '../../data/state/router.js';
import { useStore } from '../../data/state/store.js';
import { CurrentSteps, useRolloutEvents } from '../../ui/current-steps.js';
import { Failure } from '../../ui/failure.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { ProgressBar, progressWords } from '../../ui/rollout-progress.js';
import { RolloutBadge } from '../../ui/status.js';
import { StepPanel } from './step-panel.js';

interface ChangeOutcomeProps {
  readonly service: string;
  /** Show only the addresses with this name, because the others lead to other sites. Default: all. */
  readonly host?: string | undefined;
  readonly revision: number;
  readonly onBack: () => void;
  /** In a dialog on the service's page. */
  readonly onClose?: () => void;
}

/** Follows the rollout of a form. It ends with the service's addresses, or with the way back to the form. */
export function ChangeOutcome({ service, host, revision, onBack, onClose }: ChangeOutcomeProps): JSX.Element {
  const live = useStore(cluster, (state) => state.rollouts.get(revision));
  const { data, error } = useQuery((signal) => call('rollout.get', { revision }, signal), [revision]);
  const rollout = live ?? data;
  const events = useRolloutEvents(rollout, data?.events);
  useDialogDone();
  const failed = rollout?.nodes.find(({ failure }) => failure !== null);
  const hasEnded = rollout !== undefined && rollout.endedAt !== null;
  return (
    <StepPanel title={`Revision ${revision}`}>
      {rollout === undefined && error !== undefined && <ErrorNotice error={error} />}
      {rollout !== undefined && (
        <>
          <ProgressBar rollout={rollout} />
          <p role="status">
            <RolloutBadge status={rollout.status} rollout={rollout} /> {progressWords(rollout)}
          </p>
          {rollout.queued && <p>{rollout.message}</p>}
          <CurrentSteps rollout={rollout} events={events} />
        </>
      )}
      {failed?.failure && (
        <Failure
          failure={failed.failure}
          where={failed.node}
          revision={revision}
          previous={failed.previous}
        />
      )}
      {rollout?.status === 'succeeded' && <Addresses service={service} host={host} />}
      <div class="actions">
        {rollout?.status === 'succeeded'
          ? onClose === undefined && (
              <Link to={servicePath(service)} class="button primary">
                Show the service
              </Link>
            )
          : hasEnded && (
              <button type="button" class="button primary" onClick={onBack}>
                Back to the form
              </button>
            )}
        {onClose !== undefined && (
          <button
            type="button"
            class={rollout?.status === 'succeeded' ? 'button primary' : 'button'}
            onClick={onClose}
          >
            Close
          </button>
        )}
        <Link to={`/rollouts/${revision}`} class="button">
          Show the rollout
        </Link>
      </div>
    </StepPanel>
  );
}

function Addresses({ service, host }: Pick<ChangeOutcomeProps, 'service' | 'host'>): JSX.Element {
  const { addresses: all = [] } =
    usePoll((signal) => call('service.get', { name: service }, signal), 3000, [service]).data ?? {};
  const addresses = all.filter((address) => !host || `${address}:`.includes(`//${host}:`));
  return (
    <Notice
      tone="good"
      urgent
      title={addresses.length === 0 ? `${service} is rolled out.` : `${service} is ready at`}
    >
      {addresses.map((address) => (
        <p key={address}>
          {/^https?:\/\//.test(address) ? (
            <a href={address} target="_blank" rel="noreferrer">
              {address}
            </a>
          ) : (
            <code>{address}</code>
          )}
        </p>
      ))}
    </Notice>
  );
}
