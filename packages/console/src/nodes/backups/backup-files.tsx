import type { BackupFileView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { formatBytes } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const columns: readonly Column<BackupFileView>[] = [
  { heading: 'File', kind: 'name', cell: ({ name }) => <code>{name}</code> },
  { heading: 'Made', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'Size', cell: ({ bytes }) => formatBytes(bytes) },
];

/** The backups in the folder or bucket. They are listed again when one of the props changes. */
export function BackupFiles(props: { destination: string; lastGoodAt: number | null }): JSX.Element {
  const query = useQuery((signal) => call('backup.list', {}, signal), [props.destination, props.lastGoodAt]);
  return (
    <Section title="Stored backups" class="maintenance">
      <QueryResult query={query} what="the backups">
        {({ backups }) =>
          backups.length === 0 ? (
            <p class="muted">None yet.</p>
          ) : (
            <Table caption="Backups" columns={columns} rows={backups} rowKey={({ name }) => name} />
          )
        }
      </QueryResult>
      <p class="muted">
        To restore one, run on the controller’s host: <code>sudo shoal restore FILE --key KEY_FILE</code>
      </p>
    </Section>
  );
}
