import { plainText, type ServiceStatusView } from '@shoal/common';
import type { EventDraft } from './event-draft.js';

/**
 * The last known state of a service. `running`: its process runs, and no health check has judged it;
 * `failed`: its process doesn't run.
 */
export interface KnownService {
  readonly state: 'healthy' | 'running' | 'unhealthy' | 'failed' | 'unknown';
  /** See `ServiceStatusView`. */
  readonly restarts: number;
}

/** Longest reason within a text, in characters. */
const longestReason = 200;

function stateOf({ process, health }: ServiceStatusView): KnownService['state'] {
  if (process === 'failed') return 'failed';
  if (health === 'healthy' || health === 'unhealthy') return health;
  return process === 'running' ? 'running' : 'unknown';
}

/** The state after `before`: a service stays unhealthy until a check, or its process, proves otherwise. */
export function nextService(before: KnownService | undefined, seen: ServiceStatusView): KnownService {
  const { restarts } = seen;
  const state = stateOf(seen);
  const isUndecided = state === 'unknown' || (state === 'running' && before?.state !== 'failed');
  return { state: isUndecided ? (before?.state ?? state) : state, restarts };
}

/**
 * What happened to a service on a node. `before`: undefined if the node didn't run it. `unseen`: see
 * `NodeContext`.
 */
export function serviceEvents(
  node: string,
  before: KnownService | undefined,
  seen: ServiceStatusView,
  unseen: string,
): EventDraft[] {
  return [...restartEvents(node, before, seen, unseen), ...healthEvents(node, before, seen)];
}

function restartEvents(
  node: string,
  before: KnownService | undefined,
  { service, restarts, exit = '' }: ServiceStatusView,
  unseen: string,
): EventDraft[] {
  if (before === undefined) return [];
  // The count starts again with the agent.
  const times = restarts < before.restarts ? restarts : restarts - before.restarts;
  if (times === 0) return [];
  const often = times === 1 ? '' : ` ${times} times`;
  const why = exit === '' ? '' : `: ${plainText(exit, longestReason)}`;
  return [
    {
      kind: 'service-restarted',
      severity: 'warning',
      node,
      service,
      link: `/services/${service}`,
      text: `${service} on ${node} restarted${often}${unseen}${why}`,
      together: (nodes) => `${service} restarted${unseen} on ${nodes} nodes`,
    },
  ];
}

const isBad = (state: KnownService['state'] | undefined): boolean =>
  state === 'unhealthy' || state === 'failed';

function healthEvents(node: string, before: KnownService | undefined, seen: ServiceStatusView): EventDraft[] {
  const { service } = seen;
  const { state } = nextService(before, seen);
  if (isBad(before?.state) === isBad(state)) return [];
  const about = { node, service, link: `/services/${service}` };
  if (!isBad(state)) {
    return [
      {
        ...about,
        kind: 'service-healthy',
        text: `${service} on ${node} is healthy again`,
        together: (nodes) => `${service} is healthy again on ${nodes} nodes`,
      },
    ];
  }
  const what = state === 'failed' ? "doesn't run" : 'is unhealthy';
  const detail = plainText(seen.detail, longestReason);
  return [
    {
      ...about,
      kind: 'service-unhealthy',
      severity: 'critical',
      text: `${service} on ${node} ${what}${detail === '' ? '' : `: ${detail}`}`,
      together: (nodes) => `${service} ${what} on ${nodes} nodes`,
    },
  ];
}
