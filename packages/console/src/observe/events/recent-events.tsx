import type { OperationInput } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { EventList } from './event-list.js';

const everyMs = 5_000;

interface RecentEventsProps {
  /** Only events of this service. */
  readonly service?: string;
  readonly limit: number;
}

/** The last events, with a link to all of them. */
export function RecentEvents({ service, limit }: RecentEventsProps): JSX.Element {
  const filter: OperationInput<'event.list'> = service === undefined ? {} : { service };
  const { data, error } = usePoll((signal) => call('event.list', { ...filter, limit }, signal), everyMs, [
    service,
    limit,
  ]);
  const all = `/events${service === undefined ? '' : `?${new URLSearchParams({ service })}`}`;
  return (
    <Section title="Latest events" aside={<Link to={all}>All events</Link>}>
      {data === undefined && error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the events" />}
      {data?.events.length === 0 && (
        <p class="muted">
          {service === undefined
            ? 'Nothing has happened yet. Changes, crashes and alerts appear here.'
            : `No restarts, alerts or other events of ${service}.`}
        </p>
      )}
      {data !== undefined && data.events.length > 0 && (
        <EventList events={data.events} label="Latest events" />
      )}
    </Section>
  );
}
