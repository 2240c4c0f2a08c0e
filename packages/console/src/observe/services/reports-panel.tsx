import type { ReportSummary, ReportView } from '@shoal/common';
import {
  capitalized,
  escapeInvisible,
  reportCell,
  reportHeading,
  reportOmissions,
} from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { clockTime } from '../../data/lib/time.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { Segments } from '../../ui/segments.js';
import { type Column, Table } from '../../ui/table.js';

interface ReportsProps {
  readonly service: string;
  readonly reports: readonly ReportSummary[];
}

/** The reports of a service's blueprint. Each one runs a command on nodes, so they aren't repeated by themselves. */
export function ReportsPanel({ service, reports }: ReportsProps): JSX.Element | null {
  const [chosen, setChosen] = useState('');
  const report = reports.find(({ name }) => name === chosen) ?? reports[0];
  if (report === undefined) return null;
  const choices = reports.map(({ name }) => ({ value: name, label: capitalized(name) }));
  return (
    <Section
      title="Reports"
      class="reports"
      aside={<Segments label="Report" choices={choices} value={report.name} onChange={setChosen} />}
    >
      <Report key={`${service}/${report.name}`} service={service} report={report} />
    </Section>
  );
}

function Report({ service, report }: { service: string; report: ReportSummary }): JSX.Element {
  const query = useQuery(
    async (signal) => ({
      view: await call('service.report', { name: service, report: report.name }, signal),
      at: Date.now(),
    }),
    [],
  );
  return (
    <>
      <div class="report-head">
        <p>
          {report.description}
          {query.data !== undefined && (
            <span class="muted"> · as of {clockTime(query.data.at).slice(0, 8)}</span>
          )}
        </p>
        <button type="button" class="button" disabled={query.loading} onClick={query.reload}>
          Refresh
        </button>
      </div>
      <QueryResult query={query} what="the report">
        {({ view }) => <ReportTable view={view} />}
      </QueryResult>
    </>
  );
}

type Row = ReportView['rows'][number] & { readonly index: number };

function ReportTable({ view }: { view: ReportView }): JSX.Element {
  const { rows, failures } = view;
  const nodes: Column<Row>[] =
    view.from === 'each' ? [{ heading: 'Node', kind: 'name', cell: ({ node }) => node }] : [];
  const columns = view.columns.map(
    (column): Column<Row> => ({
      heading: capitalized(reportHeading(column)),
      ...(rows.some(({ values }) => typeof values[column] === 'number') ? { kind: 'number' } : {}),
      class: ({ values }) => (column === 'problem' && values[column] ? 'report-problem' : ''),
      cell: ({ values }) => escapeInvisible(reportCell(values[column])),
    }),
  );
  return (
    <>
      {failures.map(({ node, reason }) => (
        <Notice key={node} tone="warn" title={`No report from ${node}`}>
          <p>{reason}</p>
        </Notice>
      ))}
      {rows.length > 0 && (
        <Table
          caption={view.description}
          columns={[...nodes, ...columns]}
          rows={rows.map((row, index) => ({ ...row, index }))}
          rowKey={({ index }) => index}
        />
      )}
      {rows.length === 0 && failures.length === 0 && <p class="empty">Nothing to report.</p>}
      {reportOmissions(view).map((text) => (
        <p key={text} class="hint">
          {text}
        </p>
      ))}
    </>
  );
}
