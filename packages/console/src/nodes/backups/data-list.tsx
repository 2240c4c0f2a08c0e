import { type DataRow, dataRows, dataStateTexts } from '@shoal/common/words';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { DrillButton, DrillCell } from './drill-cell.js';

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
  { heading: 'State', cell: ({ state }) => dataStateTexts[state] },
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
