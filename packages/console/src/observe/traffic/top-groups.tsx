import type { TrafficGrouping } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { TrafficTable } from './traffic-table.js';

const everyMs = 5_000;
const most = 10;

interface TopGroupsProps {
  readonly title: string;
  readonly service: string;
  readonly by: Exclude<TrafficGrouping, 'all'>;
}

/** The groups with the most requests to a service in the last 15 minutes. */
export function TopGroups({ title, service, by }: TopGroupsProps): JSX.Element {
  const { data, error } = usePoll(
    (signal) => call('traffic.query', { by, service, points: 15, limit: most }, signal),
    everyMs,
    [by, service],
  );
  const hasRequests = data?.groups.some(({ total }) => total.requests > 0) ?? false;
  return (
    <Section
      title={title}
      aside={
        <span class="hint">
          last 15 min{data?.missing !== undefined && `, without controller ${data.missing.join(', ')}`}
        </span>
      }
    >
      {data === undefined && error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the requests" />}
      {data !== undefined && !hasRequests && <p class="muted">No requests.</p>}
      {data !== undefined && hasRequests && <TrafficTable by={by} view={data} />}
    </Section>
  );
}
