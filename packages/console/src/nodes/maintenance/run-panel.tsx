import type { MaintenanceNodeStatus, MaintenanceNodeView, MaintenanceRunView } from '@shoal/common';
import { maintenanceNodeWords, maintenanceSummary } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import type { IconName } from '../../ui/icon.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, look, type Tone } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const looks: Readonly<Record<MaintenanceNodeStatus, readonly [Tone, IconName, string]>> = {
  pending: ['quiet', 'behind', 'Waiting for its turn'],
  preparing: ['busy', 'sync', 'Nothing is interrupted yet'],
  working: ['busy', 'sync', 'The host is being changed'],
  checking: ['busy', 'sync', 'Its health and traffic are watched'],
  done: ['good', 'check', 'Changed and healthy'],
  unchanged: ['quiet', 'check', 'There was nothing to do'],
  skipped: ['warn', 'minus', 'It was left out'],
  failed: ['bad', 'cross', 'The change failed on this host'],
  undone: ['quiet', 'check', 'Runs its previous version again'],
};

const columns: readonly Column<MaintenanceNodeView>[] = [
  { heading: 'Node', kind: 'name', cell: ({ node }) => <Link to={`/nodes/${node}`}>{node}</Link> },
  {
    heading: 'Status',
    kind: 'status',
    cell: ({ status }) => {
      const [tone, icon, meaning] = looks[status];
      return <Badge shown={look(tone, icon, maintenanceNodeWords[status], meaning)} />;
    },
  },
  { heading: 'Details', kind: 'text', cell: ({ message }) => message },
];

interface RunPanelProps {
  readonly run: MaintenanceRunView;
  readonly mayChange: boolean;
  readonly onChange: () => void;
}

/** The progress or result of a run on each node. */
export function RunPanel({ run, mayChange, onChange }: RunPanelProps): JSX.Element {
  const request = useRequest();
  const now = run.status === 'stopping';
  const abort = () => void request.run(() => call('maintenance.abort', { id: run.id, now }).then(onChange));
  const button = (
    <button type="button" class="button small" disabled={request.busy} onClick={abort}>
      {now ? 'Stop without waiting' : 'Stop after the current hosts'}
    </button>
  );
  return (
    <Section
      title={maintenanceSummary(run)}
      class="maintenance"
      aside={mayChange && run.endedAt === null && button}
    >
      <p class="muted">
        Started by {run.by} <Time at={run.startedAt} />
      </p>
      {request.error !== undefined && <ErrorNotice error={request.error} />}
      {run.cause !== '' && <Notice tone={run.status === 'failed' ? 'bad' : 'warn'} title={run.cause} />}
      <Table
        caption="Nodes in the order of the run"
        columns={columns}
        rows={run.nodes}
        rowKey={({ node }) => node}
      />
      {run.nodes
        .filter(({ output }) => output !== '')
        .map(({ node, output, status }) => (
          <details key={node} open={status === 'failed'}>
            <summary>Output of {node}</summary>
            <pre class="snippet">{output}</pre>
          </details>
        ))}
    </Section>
  );
}
