import type { OperationInput, RolloutOperations, RolloutRequestView } from '@shoal/common';
import type { OperationContext, Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';
import { namedRollout } from './named-rollout.js';
import { watchRollout } from './watches.js';

type Input = OperationInput<'rollout.abort'>;

/** A request for a rollout. */
function request(what: RolloutRequestView['what'], summary: string) {
  return {
    summary,
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: `/rollout/${what}` },
    audit: { input: (input: Input) => input, writtenByPart: () => true },
    async run(input: Input, { parts, actor }: OperationContext<CoreOperationDeps>) {
      const { service: _, ...options } = input;
      const revision = await namedRollout(parts.rollouts, input, 'request');
      return parts.driver.request({ ...options, ...(revision !== undefined && { revision }), what }, actor);
    },
  } as const;
}

/** Rollouts, and requests for them. */
export const rolloutOperations: Rows<RolloutOperations, CoreOperationDeps> = {
  'rollout.get': {
    summary: 'Show a rollout with its nodes and the events of their steps',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/rollout' },
    run: async (input, { parts }) => {
      const rollout = await parts.rollouts.get(await namedRollout(parts.rollouts, input, 'read'));
      const canary = await parts.canary?.of(rollout);
      return canary === undefined ? rollout : { ...rollout, canary };
    },
  },
  'rollout.list': {
    summary: 'List rollouts, newest first',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/rollouts' },
    run: async ({ limit = 100 }, { parts }) => ({ rollouts: await parts.rollouts.list(limit) }),
  },
  'rollout.watch': {
    summary: 'Watch a rollout until it ends',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/rollout/watch' },
    watch: (input, { parts, signal }) => watchRollout(parts, input, signal),
  },
  'rollout.pause': request('pause', 'Pause a rollout: finish the nodes in progress and start no others'),
  'rollout.resume': request('resume', 'Resume a paused rollout'),
  'rollout.promote': request('promote', 'Accept the canary and roll out the revision to the other batches'),
  'rollout.retry': request(
    'retry',
    'Retry the revision on nodes where it failed, was rolled back or was never applied',
  ),
  'rollout.abort': request('abort', 'Abort a rollout and roll back its changes'),
};
