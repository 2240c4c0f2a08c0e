import { type DataRow, dataRows, dataStateTexts } from '@shoal/common/words';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const columns: readonly Column<DataRow>[] = [
  {
    heading: 'Owner',
    kind: 'name',
    cell: ({ service }) =>
      service === null ? 'Controller' : <Link to={`/services/${service}`}>{service}</Link>,
  },
  { heading: 'Data', cell: ({ data }) => data },
  { heading: 'Last backup', cell: ({ lastAt }) => <Time at={lastAt} none="–" /> },
  { heading: 'Left its host', cell: ({ leftHostAt }) => <Time at={leftHostAt} none="–" /> },
  { heading: 'State', cell: ({ state }) => dataStateTexts[state] },
];

/** All data in the cluster, and how current its backups are. */
export function DataList(): JSX.Element | null {
  const status = useStore(cluster, (state) => state.status);
  if (!status) return null;
  return (
    <Section title="All data" class="maintenance">
      <Table
        caption="All data"
        columns={columns}
        rows={dataRows(status)}
        rowKey={({ service }) => service ?? ''}
      />
    </Section>
  );
}
