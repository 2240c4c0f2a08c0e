import { type ClusterEvent, isRolloutEnded, type OperationInput, type StepEventView } from '@shoal/common';
import { subscribeNow } from '../../fleet/nodes/event-bus.js';
import type { CoreOperationDeps } from './deps.js';
import { namedRollout } from './named-rollout.js';

/** For `event.watch`: a `node` event for each node, then every change. */
export async function* watchCluster(
  deps: CoreOperationDeps,
  signal: AbortSignal,
): AsyncGenerator<ClusterEvent> {
  const events = subscribeNow(deps.events, signal);
  for (const node of deps.nodes.views()) yield { type: 'node', node };
  yield* events;
}

function stepKey(event: StepEventView): string {
  return JSON.stringify([event.node, event.service, event.step, event.kind, event.at, event.text]);
}

/** For `rollout.watch`: the steps so far and the rollout, then its changes until it ends. */
export async function* watchRollout(
  deps: CoreOperationDeps,
  input: OperationInput<'rollout.watch'>,
  outer: AbortSignal,
): AsyncGenerator<ClusterEvent> {
  const ended = new AbortController();
  const events = subscribeNow(deps.events, AbortSignal.any([outer, ended.signal]));
  try {
    const revision = await namedRollout(deps.rollouts, input, 'read');
    const { events: steps, ...rollout } = await deps.rollouts.get(revision);
    const sent = new Set(steps.map(stepKey));
    for (const event of steps) yield { type: 'step', event };
    yield { type: 'rollout', rollout };
    if (isRolloutEnded(rollout.status)) return;
    for await (const event of events) {
      if (event.type === 'step' && event.event.revision === rollout.revision) {
        if (!sent.has(stepKey(event.event))) yield event;
      } else if (event.type === 'rollout' && event.rollout.revision === rollout.revision) {
        yield event;
        if (isRolloutEnded(event.rollout.status)) return;
      }
    }
  } finally {
    ended.abort();
  }
}
