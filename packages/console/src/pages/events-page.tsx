import type { JSX } from 'preact';
import { uniqueNames } from '../data/lib/names.js';
import { cluster } from '../data/state/cluster.js';
import { useChoice, useParameter } from '../data/state/parameter.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { eventTopics, topicKeys } from '../observe/events/event-kinds.js';
import { EventList } from '../observe/events/event-list.js';
import { useTimeline } from '../observe/events/use-timeline.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { Segments } from '../ui/segments.js';
import { SelectFilter } from '../ui/select-filter.js';

const topics = topicKeys.map((value) => ({ value, label: eventTopics[value].name }));

/** What happened in the cluster, live, with filters. */
export function EventsPage(_: PageProps): JSX.Element {
  const nodes = useStore(cluster, (state) => state.nodes);
  const [topic, setTopic] = useChoice('topic', topicKeys);
  const [node, setNode] = useParameter('node');
  const [service, setService] = useParameter('service');
  const { kinds } = eventTopics[topic];
  const { events, error, hasOlder, loadOlder } = useTimeline({
    ...(kinds.length === 0 ? {} : { kinds }),
    ...(node === '' ? {} : { node }),
    ...(service === '' ? {} : { service }),
  });
  const services = [...nodes.values()].flatMap((view) => view.services.map((one) => one.service));
  return (
    <Page title="Events">
      <search class="filters">
        <Segments label="Topic" choices={topics} value={topic} onChange={setTopic} />
        <SelectFilter
          label="Service"
          all="all services"
          value={service}
          values={uniqueNames(services)}
          onChange={setService}
        />
        <SelectFilter
          label="Node"
          all="all nodes"
          value={node}
          values={uniqueNames(nodes.keys())}
          onChange={setNode}
        />
      </search>
      {error !== undefined && <ErrorNotice error={error} />}
      {events === undefined && error === undefined && <Loading what="the events" />}
      {events?.length === 0 && (
        <p class="empty">
          {topic === 'all' && node === '' && service === ''
            ? 'Nothing has happened yet. Changes, crashes, alerts and logins appear here.'
            : 'No such events.'}
        </p>
      )}
      {events !== undefined && events.length > 0 && (
        <div class="panel">
          <EventList events={events} label="Events, newest first" />
          {hasOlder && (
            <button type="button" class="button" onClick={loadOlder}>
              Show older events
            </button>
          )}
        </div>
      )}
    </Page>
  );
}
