import type { NodeView } from '@shoal/common';
import { listed, updateDetails } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { compareNames } from '../../data/lib/names.js';
import { useRequest } from '../../data/lib/use-request.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { UnlessScoped } from '../../ui/unless-scoped.js';
import { StartUpdate } from './start-update.js';

function updatesLook({ updates }: NodeView): Look {
  if (updates === undefined)
    return look('quiet', 'minus', 'not checked', 'Agents from Shoal’s packages check once a day');
  const { security, other, reboot, error, pinned } = updates;
  if (security > 0)
    return look('warn', 'alert', count(security, 'security update'), count(other, 'other update'));
  if (error !== '') return look('warn', 'cross', 'check failed', error);
  if (reboot !== '') return look('warn', 'behind', 'reboot needed', reboot);
  if (pinned.length > 0)
    return look('warn', 'pause', 'held back', 'The spec pins a version with a security update');
  if (other > 0) return look('quiet', 'behind', count(other, 'update'), 'No security updates');
  return look('good', 'check', 'up to date', 'No updates');
}

const columns: readonly Column<NodeView>[] = [
  { heading: 'Node', kind: 'name', cell: ({ name }) => <Link to={`/nodes/${name}`}>{name}</Link> },
  { heading: 'Updates', kind: 'status', cell: (node) => <Badge shown={updatesLook(node)} /> },
  { heading: 'Agent', cell: ({ agentVersion }) => agentVersion },
  { heading: 'System', cell: ({ facts }) => `${facts['os'] ?? '–'} ${facts['osVersion'] ?? ''}` },
  { heading: 'Kernel', cell: ({ facts }) => facts['kernel'] ?? '–' },
  { heading: 'Checked', cell: ({ updates }) => <Time at={updates?.checkedAt} /> },
  { heading: 'Details', kind: 'text', cell: ({ updates }) => updates && updateDetails(updates) },
];

interface HostUpdatesProps {
  readonly mayChange: boolean;
  /** A run is in progress. */
  readonly isBusy: boolean;
  readonly onChange: () => void;
}

/** What each host runs, and the updates that it needs. */
export function HostUpdates({ mayChange, isBusy, onChange }: HostUpdatesProps): JSX.Element {
  const nodes = [...useStore(cluster, (state) => state.nodes).values()].sort((a, b) =>
    compareNames(a.name, b.name),
  );
  const [isAsking, setIsAsking] = useState(false);
  const [silent, setSilent] = useState<readonly string[]>([]);
  const { busy, error, run } = useRequest();
  const check = () => void run(async () => setSilent((await call('system-update.check', {})).silent));
  const close = () => {
    setIsAsking(false);
    onChange();
  };
  const buttons = (
    <div class="actions">
      <button type="button" class="button" disabled={busy || isBusy} onClick={check}>
        {busy ? 'Checking…' : 'Check now'}
      </button>
      <button type="button" class="button primary" disabled={isBusy} onClick={() => setIsAsking(true)}>
        Update hosts…
      </button>
    </div>
  );
  return (
    <>
      {' '}
      <Section title="Hosts" aside={mayChange && nodes.length > 0 && buttons}>
        {error !== undefined && <ErrorNotice error={error} />}
        {silent.length > 0 && <Notice tone="warn" title={`No answer from ${listed(silent, 5)}.`} />}
        {nodes.length === 0 ? (
          <UnlessScoped what="nodes">
            <p class="empty">No nodes yet.</p>
          </UnlessScoped>
        ) : (
          <Table caption="Hosts by name" columns={columns} rows={nodes} rowKey={({ name }) => name} />
        )}
      </Section>
      {isAsking && <StartUpdate onClose={close} />}
    </>
  );
}
