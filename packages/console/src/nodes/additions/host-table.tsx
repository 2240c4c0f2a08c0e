import type { AdditionHostView, AdditionView } from '@shoal/common';
import { capitalized } from '@shoal/common/words';
import type { JSX } from 'preact';
import { nodePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { hostLooks } from './looks.js';

const findingWords = { problem: 'Problem', warning: 'Warning', skipped: 'Not checked', ok: 'OK' } as const;

const columns: readonly Column<AdditionHostView>[] = [
  {
    heading: 'Host',
    kind: 'name',
    cell: ({ target: { name }, status }) =>
      status === 'added' ? <Link to={nodePath(name)}>{name}</Link> : name,
  },
  { heading: 'Status', kind: 'status', cell: ({ status }) => <Badge shown={hostLooks[status]} /> },
  {
    heading: 'SSH',
    cell: ({ target: { user, host, port = 22 } }) => `${user}@${host}${port === 22 ? '' : `, port ${port}`}`,
  },
  { heading: 'Location', cell: ({ target, check }) => check?.site ?? target.site ?? 'default' },
  {
    heading: 'System',
    cell: ({ check }) => (check?.system ? `${check.system.name}, ${check.system.architecture}` : '–'),
  },
  { heading: 'Details', kind: 'text', class: 'host-details', cell: (host) => <Details host={host} /> },
];

/** All hosts of an addition, each problem with its remedy. */
export function HostTable({ hosts }: Pick<AdditionView, 'hosts'>): JSX.Element {
  const nameOf = ({ target }: AdditionHostView) => target.name;
  return <Table caption="Hosts to add" columns={columns} rows={hosts} rowKey={nameOf} nodeOf={nameOf} />;
}

function Details({
  host: { status, check, problem, progress, access },
}: {
  host: AdditionHostView;
}): JSX.Element {
  if (progress !== null) {
    return (
      <p>
        <code class="step-name">{progress.step}</code> {progress.text}
      </p>
    );
  }
  const checked = status === 'added' ? [] : (check?.findings ?? []);
  const findings = problem === null ? checked : [{ ...problem, status: 'problem' } as const];
  return (
    <>
      {findings.map((finding) => (
        <div key={finding.text} class={`finding-${finding.status}`}>
          <strong>{findingWords[finding.status]}:</strong> {finding.text}
          {finding.remedy !== null && <p class="muted">{capitalized(finding.remedy)}</p>}
        </div>
      ))}
      {status === 'ready' && findings.length === 0 && <p class="muted">No problems</p>}
      {status === 'added' && Boolean(check?.adoptable.length) && (
        <p>Can be adopted: {check?.adoptable.join(', ')}</p>
      )}
      {access === 'deleted' && <p class="muted">Key deleted</p>}
    </>
  );
}
