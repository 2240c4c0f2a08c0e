import type { AuditEntry, AuditResult } from '@shoal/common';
import { claimedName, escapeInvisible, inputSummary } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { absoluteTime } from '../../data/lib/time.js';
import { useQuery } from '../../data/lib/use-query.js';
import { QueryResult } from '../../ui/query-result.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import type { AuditFilter } from './audit-filters.js';
import { EntryDetails } from './entry-details.js';

const pageSize = 50;

const looks: Readonly<Record<AuditResult, Look>> = {
  ok: look('good', 'check', 'ok', 'It succeeded'),
  failed: look('bad', 'cross', 'failed', 'It was allowed, but failed'),
  refused: look('warn', 'minus', 'refused', 'It wasn’t allowed, or wasn’t valid'),
  started: look('quiet', 'behind', 'started', 'It is in progress, or was interrupted'),
};

function resultLook({ result, count }: AuditEntry): Look {
  const shown = looks[result] ?? looks.failed;
  return count === undefined ? shown : { ...shown, word: `${shown.word} ${count}×` };
}

function User({ entry }: { entry: AuditEntry }): JSX.Element {
  const claimed = claimedName(entry);
  const name = claimed ?? entry.actor;
  if (name === '') return <span class="muted">unknown</span>;
  return (
    <span>
      {escapeInvisible(name)} {claimed !== undefined && <span class="muted">(unverified)</span>}
    </span>
  );
}

const columns: readonly Column<AuditEntry>[] = [
  { heading: 'Operation', kind: 'name', cell: ({ operation }) => <code>{escapeInvisible(operation)}</code> },
  { heading: 'Result', kind: 'status', cell: (entry) => <Badge shown={resultLook(entry)} /> },
  { heading: 'Time', class: 'cell-together', cell: ({ at }) => absoluteTime(at) },
  { heading: 'User', class: 'audit-text audit-user', cell: (entry) => <User entry={entry} /> },
  { heading: 'From', cell: ({ address, door }) => address ?? door },
  { heading: 'Input', class: 'audit-text', cell: (entry) => escapeInvisible(inputSummary(entry)) || '–' },
];

/** The matching entries, page by page. */
export function AuditEntries({ filter }: { filter: AuditFilter }): JSX.Element {
  const [positions, setPositions] = useState<readonly string[]>([]);
  const [opened, setOpened] = useState<AuditEntry>();
  const before = positions.at(-1);
  const query = useQuery(
    (signal) =>
      call('audit.list', { ...filter, limit: pageSize, ...(before === undefined ? {} : { before }) }, signal),
    [before],
  );
  const details: Column<AuditEntry> = {
    heading: 'Actions',
    kind: 'actions',
    cell: (entry) => (
      <button type="button" class="button small" onClick={() => setOpened(entry)}>
        <span>
          Details<span class="visually-hidden"> of entry {entry.sequence}</span>
        </span>
      </button>
    ),
  };
  return (
    <QueryResult query={query} what="the audit log">
      {({ entries, next }) => (
        <>
          {entries.length === 0 ? (
            <p class="empty">No matching entries.</p>
          ) : (
            <Table
              caption="Audit entries, newest first"
              columns={[...columns, details]}
              rows={entries}
              rowKey={({ sequence, id }) => sequence ?? id}
            />
          )}
          {(before ?? next) !== undefined && (
            <div class="actions">
              <button
                type="button"
                class="button"
                disabled={before === undefined}
                onClick={() => setPositions(positions.slice(0, -1))}
              >
                Newer
              </button>
              <button
                type="button"
                class="button"
                disabled={next === undefined || next === before}
                onClick={() => setPositions(positions.concat(next ?? []))}
              >
                Older
              </button>
            </div>
          )}
          {opened !== undefined && <EntryDetails entry={opened} onClose={() => setOpened(undefined)} />}
        </>
      )}
    </QueryResult>
  );
}
