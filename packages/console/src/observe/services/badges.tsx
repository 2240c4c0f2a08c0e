import type {
  BackendView,
  ServiceMember,
  ServiceSummary,
  ServiceVerdict,
  TopologyHealth,
} from '@shoal/common';
import type { JSX } from 'preact';
import { Badge, type Look, look } from '../../ui/status.js';

export const healthLooks: Readonly<Record<TopologyHealth, Look>> = {
  failing: look('bad', 'cross', 'failing', 'The cause of a problem is here'),
  affected: look('warn', 'alert', 'affected', 'It suffers from a problem elsewhere'),
  unknown: look('quiet', 'dot', 'unknown', 'Nothing checks it, it doesn’t run yet, or the data is outdated'),
  healthy: look('good', 'check', 'healthy', 'No problem is known'),
};

const serviceLooks: Readonly<Record<ServiceVerdict, Look>> = {
  down: look('bad', 'down', 'down', 'No node serves it'),
  failing: healthLooks.failing,
  affected: healthLooks.affected,
  unknown: healthLooks.unknown,
  warning: look('warn', 'alert', 'warning', 'A node or something else needs attention'),
  changing: look('busy', 'sync', 'changing', 'Some nodes are drained or don’t run it yet'),
  stopped: look('warn', 'minus', 'stopped', 'An operator has stopped it on some or all nodes'),
  healthy: look('good', 'check', 'healthy', 'All its nodes serve it'),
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
  return <Badge shown={serviceLooks[service.verdict]} />;
}

export function MemberBadge({ member: { state, health } }: { member: ServiceMember }): JSX.Element {
  return (
    <Badge shown={state === 'serving' && health !== 'healthy' ? healthLooks[health] : memberLooks[state]} />
  );
}

export function BackendBadge({ state, isFailing }: Pick<BackendView, 'state' | 'isFailing'>): JSX.Element {
  return <Badge shown={isFailing && state !== 'down' ? healthLooks.failing : backendLooks[state]} />;
}
