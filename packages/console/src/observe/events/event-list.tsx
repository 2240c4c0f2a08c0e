import type { EventView } from '@shoal/common';
import type { JSX } from 'preact';
import { visibleText } from '../../data/lib/names.js';
import { noticeParts } from '../../data/lib/notices.js';
import { absoluteTime, hourAndMinute, isoTime } from '../../data/lib/time.js';
import { clock } from '../../data/state/clock.js';
import { nodePath, servicePath } from '../../data/state/router.js';
import { useStore } from '../../data/state/store.js';
import { Icon, type IconName } from '../../ui/icon.js';
import { Link } from '../../ui/link.js';
import { eventTone } from './event-kinds.js';

const icons: Readonly<Partial<Record<EventView['kind'], IconName>>> = {
  'alert-resolved': 'check',
  'service-healthy': 'check',
  'node-returned': 'check',
  'node-joined': 'plus',
  'node-left': 'minus',
  'node-removed': 'minus',
  'node-crashed': 'down',
  'node-unreachable': 'down',
  'service-restarted': 'sync',
  recovery: 'sync',
  'change-rejected': 'cross',
  drain: 'down',
  user: 'user',
  login: 'user',
  'login-failed': 'user',
  'rollout-ended': 'end',
  rollout: 'play',
};

const severities = { critical: 'Critical: ', warning: 'Warning: ', info: '' } as const;

/** Events, newest first, each with links to what it is about. */
export function EventList({ events, label }: { events: readonly EventView[]; label: string }): JSX.Element {
  return (
    <ol class="events" aria-label={label}>
      {events.map((event) => (
        <OneEvent key={event.id} event={event} />
      ))}
    </ol>
  );
}

function OneEvent({ event }: { event: EventView }): JSX.Element {
  const now = useStore(clock);
  const { at, kind, severity, node, service, by, link } = event;
  const { what, more } = noticeParts(event);
  const text = more === '' ? what : `${what}. ${more}`;
  const paths = [
    ...(service === null ? [] : [[servicePath(service), service] as const]),
    ...(node === null ? [] : [[nodePath(node), node] as const]),
  ];
  // Most texts begin with who caused the event.
  const isNamed = by === null || text.toLowerCase().includes(by.toLowerCase());
  const tone = severity === 'info' ? 'quiet' : eventTone(event);
  return (
    <li class={`event tone-${tone}`}>
      <time dateTime={isoTime(at)} title={absoluteTime(at)}>
        {hourAndMinute(at, now)}
      </time>
      <Icon name={icons[kind] ?? (severity === 'info' ? 'dot' : 'alert')} />
      <span class="event-text">
        <span class="visually-hidden">{severities[severity]}</span>
        {visibleText(text)}
        {isNamed ? null : <span class="muted"> · {visibleText(by ?? '')}</span>}
      </span>
      <span class="event-links">
        {paths.map(([path, name]) => (
          <Link key={path} to={path}>
            {name}
          </Link>
        ))}
        {link !== null && !paths.some(([path]) => path === link) && <Link to={link}>Details</Link>}
      </span>
    </li>
  );
}
