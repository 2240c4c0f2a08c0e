import { type DataRow, dataRows, dataStateTexts } from '@shoal/common/words';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { DrillButton, DrillCell } from './drill-cell.js';

const looks: Readonly<Record<DataRow['state'], Look>> = {
  ok: look('good', 'check', dataStateTexts.ok, 'A recent backup has left its host'),
  local: look('warn', 'alert', dataStateTexts.local, 'It would be lost with its host'),
  late: look('warn', 'alert', dataStateTexts.late, 'The last backup is too old'),
  paused: look('warn', 'alert', dataStateTexts.paused, 'A restore isn’t confirmed yet'),
  none: look('bad', 'cross', dataStateTexts.none, 'Nothing can be restored'),
  failing: look('bad', 'cross', dataStateTexts.failing, 'The last backup or restore drill has failed'),
  unknown: look('quiet', 'dot', dataStateTexts.unknown, 'No node reports a backup'),
  unmanaged: look('quiet', 'dot', dataStateTexts.unmanaged, 'Shoal makes no backups of it'),
};

const columns: readonly Column<DataRow>[] = [
  {
    heading: 'Owner',
    kind: 'name',
    cell: ({ service }) =>
      service === null ? (
        <span class="nowrap">Controller</span>
      ) : (
        <Link to={`/services/${service}`}>{service}</Link>
      ),
  },
  { heading: 'Data', cell: ({ data }) => data },
  { heading: 'Last backup', cell: ({ lastAt }) => <Time at={lastAt} none="–" /> },
  { heading: 'Left its host', cell: ({ leftHostAt }) => <Time at={leftHostAt} none="–" /> },
  { heading: 'State', cell: ({ state }) => <Badge shown={looks[state]} /> },
  { heading: 'Restore drill', cell: (row) => <DrillCell row={row} /> },
];
const actions: Column<DataRow> = {
  heading: 'Actions',
  kind: 'actions',
  cell: (row) => <DrillButton row={row} />,
};

/** All data in the cluster, and how current its backups are. */
export function DataList({ mayDrill }: { mayDrill: boolean }): JSX.Element | null {
  const status = useStore(cluster, (state) => state.status);
  if (!status) return null;
  return (
    <Section title="All data" class="maintenance">
      <Table
        caption="All data"
        columns={mayDrill ? [...columns, actions] : columns}
        rows={dataRows(status)}
        rowKey={({ service }) => service ?? ''}
      />
    </Section>
  );
}
