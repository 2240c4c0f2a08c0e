import type { NodeView, TrafficFigures } from '@shoal/common';
import type { RecentTraffic } from '../telemetry/storage.js';
import type { Alert } from './track-alerts.js';

/** A node that works. Its address is `10.0.0.` and the number in its name. */
export function nodeNamed(name: string, more: Partial<NodeView> = {}): NodeView {
  return {
    name,
    site: 'berlin',
    address: `10.0.0.${/\d+$/.exec(name)?.[0] ?? 0}:9896`,
    agentVersion: '1.0.0',
    facts: {},
    enrolledAt: 1,
    certificateExpiresAt: 2,
    connected: true,
    lastSeenAt: 3,
    member: 'alive',
    desired: null,
    failed: null,
    running: null,
    state: 'idle',
    services: [],
    gossipKeys: null,
    draining: [],
    drainAsked: [],
    drifts: [],
    lease: null,
    status: 'ok',
    ...more,
  };
}

export function figures(requests: number, errors = 0, p95: number | null = null): TrafficFigures {
  const errorRate = requests === 0 ? null : errors / requests;
  return { requests, perSecond: requests / 10, errors, errorRate, refused: 0, p50: null, p95, p99: null };
}

/** `lb1 lb 10.0.0.2:80`: node, service, and backend if it is about one. */
export function traffic(place: string, requests: number, errors = 0, p95?: number): RecentTraffic {
  const [node = '', service = '', backend = null] = place.split(' ');
  return { node, service, backend, figures: figures(requests, errors, p95 ?? null) };
}

/** An alert that began at 1000. */
export function alertNamed(name: string, more: Partial<Alert> = {}): Alert {
  return {
    code: 'errors-high',
    subject: { kind: 'service', name },
    text: `Service ${name}: 9 % of requests fail`,
    nodes: [],
    since: 1000,
    seenAt: 1000,
    endedAt: null,
    isDue: false,
    isConsequence: false,
    returns: 0,
    revision: null,
    ...more,
  };
}
