import type { RevisionDetail } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { useParameter } from '../data/state/parameter.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Commit } from '../ui/commit.js';
import { CopyButton } from '../ui/copy-button.js';
import { Changes, Diff } from '../ui/diff.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';
import { RestoreRevision } from '../ui/restore-revision.js';
import { Scrollable } from '../ui/scrollable.js';
import { RevisionBadge } from '../ui/status.js';
import { Hash, Time } from '../ui/text.js';
import { UndoButton } from '../ui/undo-button.js';

/** One revision: author, reason, changes compared with another revision, and the spec. */
export function RevisionPage({ user, params }: PageProps): JSX.Element {
  const number = Number(params['number']);
  const changes = useStore(cluster, (state) => state.revisionEvents);
  const newest = useStore(cluster, (state) => state.newest?.number);
  const [asked] = useParameter('do');
  const [named] = useParameter('services');
  const [restoring, setRestoring] = useState<{ readonly services?: readonly string[] } | undefined>(
    asked !== 'restore' ? undefined : named === '' ? {} : { services: named.split(',') },
  );
  const { data, error } = useQuery((signal) => call('revision.get', { number }, signal), [number, changes]);
  if (data === undefined) {
    return (
      <Page title={`Revision ${params['number']}`}>
        {error === undefined ? <Loading what="the revision" /> : <ErrorNotice error={error} />}
      </Page>
    );
  }
  const isOlder = newest !== undefined && newest > number;
  const actions = may(user.role, 'operator') && (
    <>
      {isOlder && (
        <button type="button" class="button primary" onClick={() => setRestoring({})}>
          Restore…
        </button>
      )}
      <UndoButton revision={data} isAsked={asked === 'undo'} />
      <Link to={`/apply?from=${number}`} class="button">
        Edit as new revision
      </Link>
    </>
  );
  return (
    <Page
      title={`Revision ${number}`}
      heading={
        <>
          Revision {number} <RevisionBadge status={data.status} />
        </>
      }
      {...(actions === false ? {} : { actions })}
    >
      <About revision={data} />
      <Comparison revision={data} />
      <Section title="Spec" aside={<CopyButton text={data.spec} label="Copy" />}>
        <Scrollable class="snippet tall" label={`Spec of revision ${number}`}>
          {data.spec}
        </Scrollable>
      </Section>
      {restoring && actions !== false && newest !== undefined && (
        <RestoreRevision
          revision={number}
          newest={newest}
          {...restoring}
          onClose={() => setRestoring(undefined)}
        />
      )}
    </Page>
  );
}

function About({ revision }: { revision: RevisionDetail }): JSX.Element {
  return (
    <div class="about">
      {revision.summary !== undefined && <p>{revision.summary.text}.</p>}
      {revision.commit === undefined ? (
        <p>{revision.reason === '' ? <span class="muted">No reason given.</span> : revision.reason}</p>
      ) : (
        <p>
          Commit <Commit commit={revision.commit} />
        </p>
      )}
      <p class="muted">
        {revision.author}, <Time at={revision.createdAt} />; based on{' '}
        {revision.basedOn === 0 ? (
          'nothing'
        ) : (
          <Link to={`/revisions/${revision.basedOn}`}>revision {revision.basedOn}</Link>
        )}
        ; spec <Hash hash={revision.specHash} />;{' '}
        <Link to={`/rollouts/${revision.number}`}>show rollout</Link>
      </p>
    </div>
  );
}

/** The changes since the previous revision, or since another one that the user selects. */
function Comparison({ revision }: { revision: RevisionDetail }): JSX.Element {
  const to = revision.number;
  const [from, setFrom] = useState(revision.basedOn);
  const { data, error } = useQuery((signal) => call('revision.diff', { from, to }, signal), [from, to]);
  const others = Array.from({ length: revision.basedOn + 1 }, (_, index) => revision.basedOn - index).slice(
    0,
    200,
  );
  return (
    <Section
      title="Changes"
      aside={
        <label class="inline-label">
          compared with{' '}
          <select value={from} onChange={(event) => setFrom(Number(event.currentTarget.value))}>
            {others.map((other) => (
              <option key={other} value={other}>
                {other === 0 ? 'nothing' : `revision ${other}`}
              </option>
            ))}
          </select>
        </label>
      }
    >
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the changes" />}
      {data !== undefined && (
        <>
          <Changes changes={data.changes} />
          <Diff text={data.text} label={`Changes from revision ${from} to ${to}`} />
        </>
      )}
    </Section>
  );
}
