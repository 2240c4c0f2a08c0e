import type { IncidentView } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { withFullStop } from '../data/lib/format.js';
import { visibleText } from '../data/lib/names.js';
import { absoluteTime, duration } from '../data/lib/time.js';
import { nodePath, servicePath } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { IncidentBadge } from '../observe/alerts/incident-table.js';
import { SilenceButton } from '../observe/alerts/new-silence.js';
import { useIncidents } from '../observe/alerts/use-incidents.js';
import { type Fact, FactList } from '../ui/fact-list.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { NoticeText } from '../ui/notice-text.js';
import { Loading, Page, Section } from '../ui/page.js';
import { Lasting } from '../ui/text.js';

/** One incident, live: its cause, what visitors get, what came before, and what may help. */
export function IncidentPage({ params }: PageProps): JSX.Element {
  const { data, error } = useIncidents();
  const incident = data?.find(({ id }) => id === params['id']);
  if (incident !== undefined) return <IncidentContent incident={incident} />;
  return (
    <Page title="Incident">
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the incident" />}
      {data !== undefined && (
        <p>
          There is no such incident among the last 100 that you may see. <Link to="/alerts">Show them</Link>
        </p>
      )}
    </Page>
  );
}

const mostNodes = 10;

function factsOf({ startedAt, endedAt, visitors, reason, peak, service, nodes }: IncidentView): Fact[] {
  const places = [
    ...(service === null ? [] : [[servicePath(service), service] as const]),
    ...nodes.slice(0, mostNodes).map((node) => [nodePath(node), node] as const),
  ];
  const where = (
    <ul class="inline-list">
      {places.map(([path, name]) => (
        <li key={path}>
          <Link to={path}>{name}</Link>
        </li>
      ))}
    </ul>
  );
  const facts: Fact[] = [
    ['Visitors', visitors !== undefined && withFullStop(visitors || 'No errors are seen')],
    ['Evidence', reason !== '' && withFullStop(visibleText(reason))],
    ['Where', where],
    ['Began', absoluteTime(startedAt)],
    ['Lasted', endedAt === null ? <Lasting key="now" since={startedAt} /> : duration(endedAt - startedAt)],
    ['Peak', peak !== '' && withFullStop(peak)],
  ];
  return facts.filter(([, value]) => value !== false);
}

function ListSection({
  title,
  empty,
  items,
}: {
  title: string;
  empty: string;
  items: readonly ComponentChildren[];
}): JSX.Element {
  return (
    <Section title={title}>
      {items.length === 0 ? <p class="muted">{empty}</p> : <ul class="plain-list incident-list">{items}</ul>}
    </Section>
  );
}

function IncidentContent({ incident }: { incident: IncidentView }): JSX.Element {
  const { cause, service, nodes, endedAt, isSilenced, actions, changes, newLines, consequences } = incident;
  const target = service === null ? { node: nodes[0] ?? '' } : { service };
  return (
    <Page
      title={cause}
      heading={
        <>
          {cause} <IncidentBadge incident={incident} />
        </>
      }
      actions={endedAt === null && !isSilenced && <SilenceButton target={target} />}
    >
      <div class="columns">
        <Section title="What happened">
          <FactList facts={factsOf(incident)} />
        </Section>
        <ListSection
          title="What may help"
          empty="Nothing is known."
          items={actions.map((action) => (
            <li key={action.command}>
              <NoticeText notice={{ text: '', actions: [action] }} />
            </li>
          ))}
        />
      </div>
      <ListSection
        title="Changed shortly before"
        empty="Shoal changed nothing there in the ten minutes before."
        items={changes.map(({ at, text, link }) => (
          <li key={`${at} ${text}`}>
            <span class="muted">{absoluteTime(at)}</span>{' '}
            {link === null ? text : <Link to={link}>{text}</Link>}
          </li>
        ))}
      />
      {service !== null && (
        <ListSection
          title="New in the logs"
          empty="The service has logged nothing new."
          items={newLines.map(({ line, count }) => (
            <li key={line}>
              <span class="muted">{count}×</span> <code>{visibleText(line)}</code>
            </li>
          ))}
        />
      )}
      <ListSection
        title="Consequences"
        empty="No other alert follows from it."
        items={consequences.map((text) => <li key={text}>{withFullStop(visibleText(text))}</li>)}
      />
    </Page>
  );
}
