import type { RolloutView, StepEventView } from '@shoal/common';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { currentSteps } from '../data/lib/current-steps.js';
import { count } from '../data/lib/format.js';
import { duration } from '../data/lib/time.js';
import { clock } from '../data/state/clock.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from './icon.js';
import { mergeSteps } from './steps.js';

const mostShown = 3;

/** What the changing nodes are doing now, and for how long. */
export function CurrentSteps(props: {
  rollout: RolloutView;
  events: readonly StepEventView[];
}): JSX.Element | null {
  const now = useStore(clock);
  const steps = currentSteps(props.rollout, props.events);
  if (steps.length === 0) return null;
  return (
    <ul class="plain-list current-steps" aria-label="Current steps">
      {steps.slice(0, mostShown).map(({ node, activity, detail, since }) => (
        <li key={node}>
          <Icon name="sync" class="turning" /> {node}: {activity}
          <span class="muted">
            {since !== null && now - since >= 1000 && ` (${duration(now - since)})`}
            {detail !== '' && ` – ${detail}`}
          </span>
        </li>
      ))}
      {steps.length > mostShown && <li class="muted">and {count(steps.length - mostShown, 'more node')}</li>}
    </ul>
  );
}

/** The steps of the rollout. For nodes that roll back, this includes the steps of their previous revision. */
export function useRolloutEvents(
  rollout: RolloutView | undefined,
  stored: readonly StepEventView[] | undefined,
): readonly StepEventView[] {
  const live = useStore(cluster, (state) => state.steps);
  return useMemo(() => {
    if (rollout === undefined) return [];
    const { revision, startedAt, nodes, services } = rollout;
    const previous = new Map(nodes.map((node) => [node.node, node.previous]));
    // The previous revision can be that of another service's rollout.
    const isRollback = ({ at, node, service, revision }: StepEventView) =>
      at >= startedAt && revision === previous.get(node) && (services?.includes(service) ?? true);
    const belongs = (event: StepEventView) => event.revision === revision || isRollback(event);
    return mergeSteps(stored ?? [], live.filter(belongs));
  }, [rollout, stored, live]);
}
