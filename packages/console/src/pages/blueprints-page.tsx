import type { AddedBlueprint, BlueprintView, Problem } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { UploadBlueprint } from '../changes/blueprints/upload-blueprint.js';
import { call } from '../data/api/operations.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { blueprintPath } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Link } from '../ui/link.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { Badge, newestBlueprint } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';

/** All versions of all blueprints. */
export function BlueprintsPage({ user }: PageProps): JSX.Element {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  const { data, error, reload } = usePoll((signal) => call('blueprint.list', {}, signal), listsEveryMs, [
    changes,
  ]);
  const [uploading, setUploading] = useState(false);
  const [added, setAdded] = useState<AddedBlueprint>();
  const close = (result?: AddedBlueprint) => {
    setUploading(false);
    setAdded(result);
    if (result !== undefined) reload();
  };
  return (
    <Page
      title="Blueprints"
      {...(may(user.role, 'admin')
        ? {
            actions: (
              <button type="button" class="button primary" onClick={() => setUploading(true)}>
                Upload…
              </button>
            ),
          }
        : {})}
    >
      <p class="lead muted">
        Blueprints define how to install and run a service. A spec refers to one as{' '}
        <code>blueprint: NAME</code> for its newest version, or as <code>NAME@VERSION</code>.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {added !== undefined && <Added result={added} />}
      {data === undefined && error === undefined && <Loading what="the blueprints" />}
      {data !== undefined && data.problems.length > 0 && <Problems problems={data.problems} />}
      {data !== undefined && data.blueprints.length === 0 && <p class="empty">No blueprints yet.</p>}
      {data !== undefined && data.blueprints.length > 0 && (
        <Table
          caption="Blueprints by name and version"
          columns={columns}
          rows={data.blueprints}
          rowKey={({ name, version }) => `${name}@${version}`}
        />
      )}
      {uploading && <UploadBlueprint onClose={close} />}
    </Page>
  );
}

function Added({ result: { blueprint, added } }: { result: AddedBlueprint }): JSX.Element {
  const name = `${blueprint.name}@${blueprint.version}`;
  return (
    <div role="status">
      <Notice
        tone="good"
        title={added ? `${name} was uploaded.` : `${name} already exists with the same content.`}
      >
        {blueprint.note !== '' && <p>{blueprint.note}</p>}
        <p>
          <Link to={blueprintPath(name)}>Show blueprint</Link>
        </p>
      </Notice>
    </div>
  );
}

function Problems({ problems }: { problems: readonly Problem[] }): JSX.Element {
  return (
    <Notice
      tone="bad"
      title="Some blueprints on the controller’s disk have errors. Fix them before you apply a spec."
    >
      <ul class="problems">
        {problems.map(({ message, path }) => (
          <li key={`${path}${message}`}>{message}</li>
        ))}
      </ul>
    </Notice>
  );
}

const columns: readonly Column<BlueprintView>[] = [
  {
    heading: 'Blueprint',
    kind: 'name',
    cell: ({ name, version }) => <Link to={blueprintPath(`${name}@${version}`)}>{name}</Link>,
  },
  {
    heading: 'Version',
    kind: 'status',
    class: 'cell-version',
    cell: ({ version, newest }) => (
      <>
        <span class="version">{version}</span> {newest && <Badge shown={newestBlueprint} />}
      </>
    ),
  },
  { heading: 'Source', cell: ({ source }) => source },
  {
    heading: 'Used by',
    cell: ({ usedBy }) => (usedBy.length === 0 ? <span class="muted">none</span> : usedBy.join(', ')),
  },
  {
    heading: 'Description',
    kind: 'text',
    class: 'cell-meaning',
    cell: ({ description, note }) => (
      <>
        {description}
        {note !== '' && <span class="hint">{note}</span>}
      </>
    ),
  },
];
