import type { LogSourceUsage } from '@shoal/common';
import { logSourceTitle, logUsageText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { formatBytes, formatNumber } from '../../data/lib/format.js';
import { duration } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading } from '../../ui/page.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const columns: readonly Column<LogSourceUsage>[] = [
  {
    heading: 'Source',
    kind: 'name',
    cell: ({ service, source }) => (service === '' ? 'Other logs' : `${service} / ${logSourceTitle(source)}`),
  },
  { heading: 'Oldest line', cell: ({ oldestAt }) => <Time at={oldestAt} /> },
  { heading: 'Lines', kind: 'number', cell: ({ lines }) => formatNumber(lines) },
  { heading: 'Size', kind: 'number', cell: ({ bytes }) => formatBytes(bytes) },
];

/** A button that shows how far back each source reaches, and how much space it takes. */
export function LogUsage(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        Storage
      </button>
      {isOpen && <UsageDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function UsageDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { data, error } = usePoll((signal) => call('log.usage', {}, signal), 10_000, []);
  return (
    <Dialog title="Log storage" onClose={onClose}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the sources" />}
      {data !== undefined && <p>{logUsageText(data, { bytes: formatBytes, duration })}</p>}
      <MissingHistory missing={data?.missing} what="log lines" />
      {data !== undefined && data.sources.length > 0 && (
        <Table
          caption="Stored logs by source"
          columns={columns}
          rows={data.sources}
          rowKey={({ service, source }) => `${service}/${source}`}
        />
      )}
      <DoneButton onClick={onClose} />
    </Dialog>
  );
}
