import type { BackendView, ServiceMember, ServiceSummary } from '@shoal/common';
import type { JSX } from 'preact';
import { Badge, type Look, look } from '../../ui/status.js';
import { type ServiceState, serviceState } from './service-state.js';

const serviceLooks: Readonly<Record<ServiceState, Look>> = {
  down: look('bad', 'down', 'down', 'No node serves it'),
  problem: look('bad', 'alert', 'problem', 'Requests are affected'),
  warning: look('warn', 'alert', 'warning', 'A node or something else needs attention'),
  changing: look('busy', 'sync', 'changing', 'Some nodes are drained or don’t run it yet'),
  stopped: look('warn', 'minus', 'stopped', 'An operator has stopped it on some or all nodes'),
  ok: look('good', 'check', 'healthy', 'All its nodes serve it'),
  empty: look('quiet', 'minus', 'no nodes', 'The spec places it on no node'),
};

export const memberLooks: Readonly<Record<ServiceMember['state'], Look>> = {
  serving: look('good', 'check', 'healthy', 'Load balancers send requests there'),
  draining: look('busy', 'down', 'draining', 'Load balancers send no new requests there'),
  unhealthy: look('bad', 'alert', 'unhealthy', 'Its health check fails'),
  offline: look('bad', 'unlink', 'offline', 'The host is gone'),
  stopped: look('quiet', 'minus', 'stopped', 'An operator has stopped it'),
  missing: look('warn', 'behind', 'missing', 'It should run there, but doesn’t yet'),
};

const backendLooks: Readonly<Record<BackendView['state'], Look>> = {
  up: look('good', 'check', 'healthy', 'The load balancer sends requests there'),
  down: look('bad', 'down', 'down', 'The load balancer can’t reach it or its check fails'),
  draining: look('busy', 'down', 'draining', 'The load balancer sends no new requests there'),
  unknown: look('quiet', 'dot', 'unknown', 'The load balancer doesn’t report a state'),
};

export function ServiceBadge({ service }: { service: ServiceSummary }): JSX.Element {
  return <Badge shown={serviceLooks[serviceState(service)]} />;
}

export function MemberBadge({ state }: { state: ServiceMember['state'] }): JSX.Element {
  return <Badge shown={memberLooks[state]} />;
}

export function BackendBadge({ state }: { state: BackendView['state'] }): JSX.Element {
  return <Badge shown={backendLooks[state]} />;
}
