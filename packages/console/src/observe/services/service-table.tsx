import type { ServiceSummary } from '@shoal/common';
import { causesFirst, newLeaderText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { NoticeText } from '../../ui/notice-text.js';
import { type Column, LongTable } from '../../ui/table.js';
import { trafficColumns } from '../traffic/traffic-table.js';
import { ServiceBadge } from './badges.js';
import { memberWords, sortServices } from './service-state.js';

const columns: readonly Column<ServiceSummary>[] = [
  { heading: 'Status', kind: 'status', cell: (service) => <ServiceBadge service={service} /> },
  {
    heading: 'Service',
    kind: 'name',
    cell: ({ name, hasTraffic }) => (
      <>
        <Link to={servicePath(name)}>{name}</Link>
        {!hasTraffic && <span class="hint"> no access log</span>}
      </>
    ),
  },
  ...trafficColumns<ServiceSummary>(({ hasTraffic, traffic }) => (hasTraffic ? traffic : null)),
  { heading: 'Nodes', cell: memberWords },
  {
    heading: 'Problems',
    kind: 'text',
    class: (service) => (causesFirst(service).length === 0 ? 'cell-reason cell-none' : 'cell-reason'),
    cell: (service) =>
      causesFirst(service).length === 0 ? (
        <span class="muted">none</span>
      ) : (
        <ul class="plain-list">
          {causesFirst(service).map((notice) => (
            <li key={`${notice.code}${notice.text}`}>
              <NoticeText notice={notice} />
            </li>
          ))}
        </ul>
      ),
  },
];

/** Services with their traffic in the last minute, problems first. */
export function ServiceTable({ services }: { services: readonly ServiceSummary[] }): JSX.Element {
  return (
    <>
      <LongTable
        caption="Services, with their traffic in the last minute"
        columns={columns}
        rows={sortServices(services)}
        rowKey={({ name }) => name}
      />
      {services[0]?.trafficSince !== undefined && <p class="hint">{newLeaderText}</p>}
    </>
  );
}
