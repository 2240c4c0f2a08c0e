import type { AppliedCommit, GitSourceView, WaitingCommit } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { withFullStop } from '../../data/lib/format.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Commit, shortCommit } from '../../ui/commit.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { Link } from '../../ui/link.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';

interface CommitsProps {
  readonly source: GitSourceView;
  /** undefined: the user may only look. */
  readonly onChanged: (() => void) | undefined;
}

/** The commits that wait, roll out and run. */
export function Commits({ source, onChanged }: CommitsProps): JSX.Element {
  const { waiting, rollingOut, running, paused } = source;
  return (
    <>
      {waiting !== null && <Waiting waiting={waiting} onChanged={onChanged} />}
      {rollingOut !== null && <Applied title="Rolling out" applied={rollingOut} />}
      {running === null ? (
        <p class="empty">No commit has been rolled out yet.</p>
      ) : (
        <Applied
          title={paused?.cause === 'change' ? 'Running, with changes by hand' : 'Running'}
          applied={running}
        />
      )}
    </>
  );
}

function Applied({ title, applied }: { title: string; applied: AppliedCommit }): JSX.Element {
  const { commit, revision } = applied;
  return (
    <Section title={title} class="about">
      <p>
        <Commit commit={commit} />
      </p>
      <p>
        <Link to={`/revisions/${revision}`}>Revision {revision}</Link>;{' '}
        <Link to={`/rollouts/${revision}`}>show rollout</Link>
      </p>
    </Section>
  );
}

const approval = { tone: 'warn', title: 'It needs approval', action: 'Approve' } as const;

const reasons: Readonly<
  Record<
    WaitingCommit['reason'],
    { tone: 'busy' | 'warn' | 'bad'; title: string; action?: 'Approve' | 'Retry' }
  >
> = {
  busy: { tone: 'busy', title: 'It will be rolled out next' },
  paused: { tone: 'warn', title: 'It waits until following is resumed' },
  removal: approval,
  'old-secret': approval,
  'force-push': approval,
  review: approval,
  failed: { tone: 'bad', title: 'Push a fix or a revert, or retry it', action: 'Retry' },
  refused: { tone: 'bad', title: 'Push a fix, or remove the cause and retry it', action: 'Retry' },
  invalid: { tone: 'bad', title: 'Push a commit that corrects it' },
  unsigned: { tone: 'bad', title: 'Push a commit that is signed by a trusted key' },
};

function Waiting({
  waiting,
  onChanged,
}: Pick<CommitsProps, 'onChanged'> & { waiting: WaitingCommit }): JSX.Element {
  const { commit, reason, text } = waiting;
  const problems = (waiting.problems ?? []).filter(({ message }) => !text.includes(message));
  const newest = useStore(cluster, (state) => state.newest);
  const { tone, title, action } = reasons[reason];
  const act = () =>
    action === 'Approve' ? call('git.approve', { commit: commit.id }) : call('git.retry', {});
  const button = action && onChanged && (
    // A newer commit closes the dialog, so that nobody confirms one that they haven't read.
    <DialogButton
      key={commit.id}
      label={action}
      subject={`commit ${shortCommit(commit.id)}`}
      submit={() => act().then(onChanged)}
    >
      <p>
        <Commit commit={commit} />
      </p>
      <p>{withFullStop(text)}</p>
    </DialogButton>
  );
  return (
    <Section title="Waiting" class="about" aside={<div>{button}</div>}>
      <p>
        <Commit commit={commit} />
      </p>
      <Notice tone={tone} title={title}>
        <p>{withFullStop(text)}</p>
        {reason === 'failed' && newest?.commit?.id === commit.id && (
          <p>
            <Link to={`/rollouts/${newest.number}`}>Show rollout</Link>
          </p>
        )}
        {problems.length > 0 && (
          <ul class="problems">
            {problems.map(({ position: at, message }, index) => (
              <li key={index}>
                {at && <code class="position">{`${at.file}:${at.line}:${at.column}`}</code>} {message}
              </li>
            ))}
          </ul>
        )}
      </Notice>
    </Section>
  );
}
