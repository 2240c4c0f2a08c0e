import type { ReleaseList, ReleaseResult, ReleaseView } from '@shoal/common';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Commit } from '../../ui/commit.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Badge, type Look, look, RolloutBadge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { RollBackButton } from './roll-back-button.js';

const firstRows = 5;
const moreRows = 20;

const current = look('good', 'check', 'current', 'The last release that succeeded');
const looks: Readonly<Record<ReleaseResult, Look>> = {
  'rolling-out': look('busy', 'sync', 'rolling out', 'The nodes are getting this release'),
  succeeded: look('quiet', 'check', 'succeeded', 'It ran until a later release'),
  failed: look('bad', 'cross', 'failed', 'Its rollout failed'),
  aborted: look('warn', 'minus', 'aborted', 'An operator aborted its rollout'),
  undone: look('bad', 'cross', 'rolled back', 'It went bad after its rollout'),
  superseded: look('quiet', 'minus', 'superseded', 'Replaced by a newer release before it was complete'),
};

function Result({ release: { revision, result, isCurrent } }: { release: ReleaseView }): JSX.Element {
  const rollout = useStore(cluster, (state) => state.rollouts.get(revision));
  if (result === 'rolling-out' && rollout !== undefined && (rollout.queued || rollout.status !== 'running'))
    return <RolloutBadge status={rollout.status} rollout={rollout} />;
  return <Badge shown={isCurrent ? current : looks[result]} />;
}

const columnsOf = (service: string): readonly Column<ReleaseView>[] => [
  {
    heading: 'Revision',
    kind: 'name',
    cell: ({ revision }) => <Link to={`/revisions/${revision}`}>{revision}</Link>,
  },
  { heading: 'Result', kind: 'status', cell: (release) => <Result release={release} /> },
  {
    heading: 'Release',
    kind: 'text',
    class: 'cell-reason',
    cell: ({ source, fileName, reason, commit }) => (
      <>
        {fileName !== undefined && <div>{fileName}</div>} {source !== '' && <code>{source}</code>}{' '}
        <div>{commit ? <Commit commit={commit} /> : reason !== `deploys ${source}` && reason}</div>
      </>
    ),
  },
  {
    heading: 'Evidence',
    kind: 'text',
    class: 'cell-reason',
    cell: ({ revision, failure, evidence }) => (
      <>
        {failure ||
          (evidence && (
            <span class="muted">{`${evidence.verified ? '' : 'not verified: '}${evidence.text}`}</span>
          ))}{' '}
        <div>
          <Link to={`/rollouts/${revision}`}>Details</Link>
        </div>
      </>
    ),
  },
  { heading: 'Author', cell: ({ author }) => author },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  {
    heading: 'Restore',
    kind: 'actions',
    cell: ({ revision, result, isCurrent }) =>
      result === 'succeeded' && !isCurrent && <RollBackButton service={service} revision={revision} inRow />,
  },
];

/** The releases of a service with author, result and evidence. `newest`: their first page. */
export function ReleaseHistory({
  service,
  newest,
}: {
  service: string;
  newest: ReleaseList;
}): JSX.Element | null {
  const [shown, setShown] = useState(firstRows);
  const [older, setOlder] = useState<readonly ReleaseList[]>([]);
  // The older pages only follow on from the first one as it was.
  useEffect(() => setOlder([]), [newest.next]);
  const { busy, error, run } = useRequest();
  const releases = [newest, ...older].flatMap((page) => page.releases);
  const { next: before } = older.at(-1) ?? newest;
  const showMore = async () => {
    if (releases.length <= shown && before !== undefined)
      setOlder([...older, await call('release.list', { service, before })]);
    setShown(shown + moreRows);
  };
  if (releases.length === 0 && before === undefined) return null;
  return (
    <section aria-labelledby="history" class="release-history">
      <h2 id="history" class="table-title">
        History
      </h2>
      <Table
        caption={`Releases of ${service}, newest first`}
        columns={columnsOf(service)}
        rows={releases.slice(0, shown)}
        rowKey={({ revision }) => revision}
      />
      {error !== undefined && <ErrorNotice error={error} />}
      {(releases.length > shown || before !== undefined) && (
        <button type="button" class="button small" disabled={busy} onClick={() => void run(showMore)}>
          Show older releases
        </button>
      )}
    </section>
  );
}
