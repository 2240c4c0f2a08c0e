import type { EventKind, EventView } from '@shoal/common';
import { visibleText } from '../../data/lib/names.js';
import type { ChartMark } from '../charts/marks.js';

/** Kinds of events that people look for together. */
export const eventTopics = {
  all: { name: 'All', kinds: [] },
  alerts: { name: 'Alerts', kinds: ['alert', 'alert-resolved', 'under-attack'] },
  changes: {
    name: 'Changes',
    kinds: [
      'rollout',
      'rollout-ended',
      'change-rejected',
      'drift',
      'recovery',
      'maintenance',
      'certificate',
      'signing-key',
    ],
  },
  nodes: {
    name: 'Nodes',
    kinds: [
      'addition',
      'node-crashed',
      'node-unreachable',
      'node-returned',
      'node-joined',
      'node-left',
      'node-removed',
      'node-changed',
      'drain',
      'drain-ended',
    ],
  },
  services: {
    name: 'Services',
    kinds: ['service-unhealthy', 'service-restarted', 'service-switchover', 'service-healthy'],
  },
  access: { name: 'Users and logins', kinds: ['user', 'login', 'login-failed'] },
  cluster: { name: 'Other', kinds: ['backup', 'controller-changed', 'controller-started', 'license'] },
} as const satisfies Readonly<Record<string, { name: string; kinds: readonly EventKind[] }>>;

export type EventTopic = keyof typeof eventTopics;

export const topicKeys = Object.keys(eventTopics) as [EventTopic, ...EventTopic[]];

/** Kinds of events that explain a change in the traffic. */
export const markedKinds: readonly EventKind[] = ['rollout', 'drain', 'node-crashed', 'service-restarted'];

const tones = { critical: 'bad', warning: 'warn', info: 'busy' } as const;

/** The color of an event. */
export function eventTone({ severity }: Pick<EventView, 'severity'>): ChartMark['tone'] {
  return tones[severity];
}

/** The marks in charts about a service or node: events about others are left out. */
export function marksOf(
  events: readonly EventView[],
  about: { readonly service?: string; readonly node?: string },
): readonly ChartMark[] {
  const concerns = (found: string | null, wanted: string | undefined) =>
    found === null || wanted === undefined || found === wanted;
  return events
    .filter(({ service, node }) => concerns(service, about.service) && concerns(node, about.node))
    .map((event) => ({ at: event.at, tone: eventTone(event), text: visibleText(event.text) }));
}
