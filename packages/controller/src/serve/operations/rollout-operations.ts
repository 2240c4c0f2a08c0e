import type { RolloutOperations, RolloutRequestView } from '@shoal/common';
import type { OperationDefinition, Rows } from './definition.js';
import { watchRollout } from './watches.js';

type RequestName = `rollout.${RolloutRequestView['what']}`;

/** A request for the newest rollout. */
function request<N extends Exclude<RequestName, 'rollout.abort'>>(
  name: N,
  what: RolloutRequestView['what'],
  summary: string,
): OperationDefinition<N> {
  const row: OperationDefinition<'rollout.pause'> = {
    name: 'rollout.pause',
    summary,
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: `/rollout/${what}` },
    audit: { input: (input) => input, writtenByPart: () => true },
    run: (input, { parts, actor }) => parts.driver.request({ ...input, what }, actor),
  };
  // All these rows have the same input and output.
  return { ...row, name } as unknown as OperationDefinition<N>;
}

/** Rollouts, and requests for the newest one. */
export const rolloutOperations: Rows<RolloutOperations> = {
  'rollout.get': {
    name: 'rollout.get',
    summary: 'Show a rollout with its nodes and the events of their steps',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/rollout' },
    run: async ({ revision }, { parts }) => {
      const rollout = await parts.rollouts.get(revision);
      const canary = await parts.canary?.of(rollout);
      return canary === undefined ? rollout : { ...rollout, canary };
    },
  },
  'rollout.list': {
    name: 'rollout.list',
    summary: 'List rollouts, newest first',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/rollouts' },
    run: async ({ limit = 100 }, { parts }) => ({ rollouts: await parts.rollouts.list(limit) }),
  },
  'rollout.watch': {
    name: 'rollout.watch',
    summary: 'Watch a rollout until it ends',
    role: 'viewer',
    scope: 'filtered',
    stream: true,
    http: { method: 'GET', path: '/rollout/watch' },
    watch: ({ revision }, { parts, signal }) => watchRollout(parts, revision, signal),
  },
  'rollout.pause': request(
    'rollout.pause',
    'pause',
    'Pause a rollout: finish the nodes in progress and start no others',
  ),
  'rollout.resume': request('rollout.resume', 'resume', 'Resume a paused rollout'),
  'rollout.promote': request(
    'rollout.promote',
    'promote',
    'Accept the canary and roll out the revision to the other batches',
  ),
  'rollout.retry': request(
    'rollout.retry',
    'retry',
    'Retry the revision on nodes where it failed, was rolled back or was never applied',
  ),
  'rollout.abort': {
    name: 'rollout.abort',
    summary: 'Abort a rollout and roll back its changes',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/rollout/abort' },
    audit: { input: (input) => input, writtenByPart: () => true },
    run: (input, { parts, actor }) => parts.driver.request({ ...input, what: 'abort' }, actor),
  },
};
