import type { RolloutView, StepEventView } from '@shoal/common';
import { stepActivities } from '@shoal/common/words';

/** What one node of a rollout is doing. */
export interface CurrentStep {
  readonly node: string;
  /** Such as `watching the traffic of web`. */
  readonly activity: string;
  /** The last line that the step has reported. It may be empty. */
  readonly detail: string;
  readonly since: number | null;
}

const endings: Readonly<Record<string, string>> = {
  done: 'finished',
  unchanged: 'finished',
  failed: 'failed at',
  undone: 'rolled back',
};

/** For each node that is changing. `events`: those of the rollout, oldest first. */
export function currentSteps({ nodes }: RolloutView, events: readonly StepEventView[]): CurrentStep[] {
  const latest = new Map<string, { event: StepEventView; since: number }>();
  for (const event of events) {
    const before = latest.get(event.node);
    const continues =
      before?.event.step === event.step &&
      before.event.service === event.service &&
      endings[before.event.kind] === undefined;
    latest.set(event.node, { event, since: continues ? before.since : event.at });
  }
  return nodes
    .filter(({ status }) => status === 'offered' || status === 'undoing')
    .map(({ node, startedAt }) => {
      const found = latest.get(node);
      if (found === undefined) return { node, activity: 'preparing', detail: '', since: startedAt };
      const { step, service, kind, text } = found.event;
      const ending = endings[kind];
      const doing =
        (ending === undefined && stepActivities.get(step)) || `${ending ?? 'running'} step “${step}” of`;
      // A file's step reports its whole diff.
      const line = /^@@/m.test(text) ? '' : (text.trim().split('\n').at(-1) ?? '');
      return { node, activity: `${doing} ${service}`, detail: line.slice(0, 200), since: found.since };
    });
}
