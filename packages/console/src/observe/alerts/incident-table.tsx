import type { IncidentView } from '@shoal/common';
import type { JSX } from 'preact';
import { duration } from '../../data/lib/time.js';
import { Link } from '../../ui/link.js';
import { Badge, look } from '../../ui/status.js';
import { type Column, LongTable } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const ended = look('quiet', 'check', 'ended', 'Its symptoms are gone');
const silenced = look('warn', 'minus', 'silenced', 'It lasts, but receivers don’t get it');
const open = {
  critical: look('bad', 'alert', 'open', 'It lasts'),
  other: look('warn', 'alert', 'open', 'It lasts'),
};

export function IncidentBadge({
  incident: { endedAt, isSilenced, severity },
}: {
  incident: IncidentView;
}): JSX.Element {
  if (endedAt !== null) return <Badge shown={ended} />;
  return <Badge shown={isSilenced ? silenced : open[severity === 'critical' ? severity : 'other']} />;
}

const columns: readonly Column<IncidentView>[] = [
  { heading: 'Status', kind: 'status', cell: (incident) => <IncidentBadge incident={incident} /> },
  {
    heading: 'Cause',
    kind: 'name',
    cell: ({ id, cause }) => (
      <span>
        <Link to={`/incidents/${id}`}>{cause}</Link>
      </span>
    ),
  },
  { heading: 'Began', cell: ({ startedAt }) => <Time at={startedAt} /> },
  {
    heading: 'Lasted',
    cell: ({ startedAt, endedAt }) => (endedAt === null ? '–' : duration(endedAt - startedAt)),
  },
  {
    heading: 'Impact',
    kind: 'text',
    cell: ({ endedAt, visitors, peak }) => (endedAt === null && visitors) || peak || '–',
  },
];

/** Incidents, with links to their pages. */
export function IncidentTable({ incidents }: { incidents: readonly IncidentView[] }): JSX.Element {
  return (
    <LongTable
      caption="Incidents, open ones first"
      columns={columns}
      rows={incidents}
      rowKey={({ id }) => id}
    />
  );
}
