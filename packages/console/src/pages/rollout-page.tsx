import type { RolloutView } from '@shoal/common';
import { listed, strategyWords, watchWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { duration } from '../data/lib/time.js';
import { useQuery } from '../data/lib/use-query.js';
import { clock } from '../data/state/clock.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { CanaryTraffic } from '../observe/traffic/canary-traffic.js';
import { CurrentSteps, useRolloutEvents } from '../ui/current-steps.js';
import { Link } from '../ui/link.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { NoticeText } from '../ui/notice-text.js';
import { Loading, Page } from '../ui/page.js';
import { RolloutActions, useRolloutRequests } from '../ui/rollout-actions.js';
import { RolloutNodes } from '../ui/rollout-nodes.js';
import { ProgressBar, progressWords } from '../ui/rollout-progress.js';
import { RolloutBadge } from '../ui/status.js';
import { Time } from '../ui/text.js';

/** One rollout, live: its progress, batches, nodes and failures. Operators can control it. */
export function RolloutPage({ user, params }: PageProps): JSX.Element {
  const revision = Number(params['revision']);
  const live = useStore(cluster, (state) => state.rollouts.get(revision));
  const connected = useStore(cluster, (state) => state.connection.kind === 'live');
  const requests = useRolloutRequests(revision);
  // Reloads after a lost connection, and with the first event: the page may be opened before the rollout
  // starts.
  const { data, error } = useQuery(
    (signal) => call('rollout.get', { revision }, signal),
    [revision, connected, live === undefined],
  );
  const rollout = live ?? data;
  const events = useRolloutEvents(rollout, data?.events);
  const title = `Rollout of revision ${params['revision']}`;
  if (rollout === undefined) {
    return (
      <Page title={title}>
        {error === undefined ? <Loading what="the rollout" /> : <ErrorNotice error={error} />}
      </Page>
    );
  }
  return (
    <Page
      title={title}
      heading={
        <>
          {title} <RolloutBadge status={rollout.status} rollout={rollout} />
        </>
      }
      actions={
        <>
          {may(user.role, 'operator') && <RolloutActions rollout={rollout} requests={requests} />}
          <Link to={`/revisions/${revision}`} class="button">
            Show changes
          </Link>
        </>
      }
    >
      {requests.error !== undefined && requests.isOnPage && <ErrorNotice error={requests.error} />}
      <Progress rollout={rollout} />
      <CurrentSteps rollout={rollout} events={events} />
      <StatusNotice rollout={rollout} mayApply={may(user.role, 'operator')} />
      <WatchNotice rollout={rollout} />
      <CanaryTraffic rollout={rollout} />
      {!rollout.queued && <RolloutNodes rollout={rollout} events={events} />}
    </Page>
  );
}

function Progress({ rollout }: { rollout: RolloutView }): JSX.Element {
  const { from, startedAt, endedAt, promoteAt, deadlineAt, services = [] } = rollout;
  return (
    <div class="about">
      <ProgressBar rollout={rollout} />
      <p>
        <span role="status">{progressWords(rollout)}</span>{' '}
        <span class="muted">
          – {services.length > 0 && `${listed(services, 5)}: `}
          {strategyWords(rollout.strategy, rollout.queued ? undefined : rollout.batches)}, from{' '}
          {from === 0 ? 'nothing' : <Link to={`/revisions/${from}`}>revision {from}</Link>},{' '}
          {rollout.queued ? 'queued' : 'started'} <Time at={startedAt} />
          {endedAt !== null && (
            <>
              , finished <Time at={endedAt} />
            </>
          )}
          {promoteAt !== null && (
            <>
              , continues automatically <Time at={promoteAt} />
            </>
          )}
          {deadlineAt !== null && (
            <>
              , deadline <Time at={deadlineAt} />
            </>
          )}
        </span>
      </p>
    </div>
  );
}

/** The watch after the end. */
function WatchNotice({ rollout }: { rollout: RolloutView }): JSX.Element | null {
  const words = watchWords(rollout, useStore(clock), duration);
  const status = rollout.watch?.status;
  if (words === undefined) return null;
  if (status !== 'restored' && status !== 'alerted') return <p class="muted">{words}.</p>;
  return (
    <Notice tone="bad" title="Services went bad after this rollout.">
      <p>{words}.</p>
      {status === 'alerted' && !rollout.watch?.isCauseUnclear && (
        <p>
          <Link to={`/revisions/${rollout.revision}?do=undo`}>Undo revision {rollout.revision}</Link>
        </p>
      )}
    </Notice>
  );
}

const titles = {
  paused: ['warn', 'The rollout is paused. No other nodes start until you resume it.'],
  'awaiting-promotion': ['warn', 'The canary has succeeded. Promote it to update the other nodes.'],
  undoing: ['busy', 'The changes are being rolled back.'],
  failed: ['bad', 'The rollout failed.'],
  aborted: ['warn', 'The rollout was aborted.'],
} as const;

/** What is happening, and what the rollout is waiting for. */
function StatusNotice({
  rollout,
  mayApply,
}: {
  rollout: RolloutView;
  mayApply: boolean;
}): JSX.Element | null {
  const { status, notice, revision } = rollout;
  const followsGit = useStore(cluster, (state) => state.status?.git?.paused === null);
  // The page already has buttons for these actions.
  const actions = notice?.actions.filter(({ code }) => !code.startsWith('rollout-')) ?? [];
  const text = notice === null ? null : <NoticeText notice={{ text: notice.text, actions }} />;
  if (status === 'running' || status === 'succeeded' || status === 'superseded') {
    return text === null ? null : (
      <p class="lead" role="status">
        {text}
      </p>
    );
  }
  const [tone, title] = titles[status];
  return (
    <div role="status">
      <Notice tone={tone} title={title}>
        {text !== null && <p>{text}</p>}
        {status === 'failed' && mayApply && !actions.some(({ code }) => code === 'correct') && (
          <p>
            Correct the spec and{' '}
            {followsGit ? 'push it' : <Link to={`/apply?from=${revision}`}>apply it again</Link>}. Retry only
            if the cause was something else.
          </p>
        )}
      </Notice>
    </div>
  );
}
