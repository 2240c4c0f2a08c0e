import { type RolloutView, type StepEventView, stepActivities } from '@shoal/common';
import { stepLine, stepParts } from './rollout.js';
import { type Palette, printable } from './text.js';

/** Chooses what a short report shows of a rollout's steps. */
export interface StepFilter {
  /** What to print for this event. */
  step(event: StepEventView): string;
  /** What was left out, and is needed now that nodes have failed. */
  rollout(view: RolloutView): string;
  /** Whether the event can explain why a node is slow. */
  explainsWait(event: StepEventView): boolean;
}

/** The output of the steps `conflicts` and `replaces` is a warning about the host. */
function isWarning({ kind, step }: StepEventView): boolean {
  return kind === 'warning' || kind === 'retrying' || step === 'conflicts' || step === 'replaces';
}

/** Texts that are only printed after a failure. */
class HeldLines {
  readonly #texts = new Map<string, string>();

  add(key: string, text: string): void {
    this.#texts.set(key, (this.#texts.get(key) ?? '') + text);
  }

  take(key: string): string {
    const text = this.#texts.get(key) ?? '';
    this.#texts.delete(key);
    return text;
  }
}

/**
 * For a change of the spec: each diff of an existing file once. When a node fails, it prints what it has left out of
 * that node, and from then on every step.
 */
export function diffFilter(paint: Palette): StepFilter {
  const diffs = new Set<string>();
  const held = new HeldLines();
  let hasFailed = false;
  const failure = (node: string): string => {
    hasFailed = true;
    return held.take(node);
  };
  return {
    step(event) {
      const { node, service, step, kind } = event;
      const line = stepLine(event, paint);
      if (hasFailed || kind === 'failed' || kind === 'undone') return failure(node) + line;
      if (isWarning(event)) return line;
      held.add(node, line);
      const { head, body, isCut } = stepParts(event);
      if (kind !== 'started' || !body.some((text) => text.startsWith('@@'))) return '';
      // A new service brings dozens of files, which replace nothing.
      if (head.startsWith('new file ')) return '';
      // The file's path, the lines around a change, and digests of the content can differ between nodes.
      const changed = body
        .filter((text) => /^[+-]/.test(text) && !/^(---|\+\+\+) /.test(text))
        .map((text) => text.replaceAll(/\b[0-9a-f]{12,}\b/g, ''));
      const id = JSON.stringify([service, step, isCut || changed]);
      if (diffs.has(id)) return '';
      diffs.add(id);
      return stepLine(event, paint, { onlyDiff: true });
    },
    rollout: ({ nodes }) => nodes.map((one) => (one.failure === null ? '' : failure(one.node))).join(''),
    explainsWait: () => true,
  };
}

/** The phase that an event begins, to precede the service's name. */
function phaseOf({ step, kind, code }: StepEventView): string | undefined {
  if (kind === 'undone') return 'rolling back';
  // A health check that passes at once reports nothing. It follows the start of the process.
  if (step === 'run' && kind === 'done') return stepActivities.get('health');
  // These two report no start.
  if (kind !== 'started' && step !== 'health' && step !== 'rehearsal') return undefined;
  const isTask = code === 'task-run';
  return (
    stepActivities.get(step) ?? (isTask ? `running the task ${step.slice('task.'.length)} of` : 'updating')
  );
}

/** For a deploy: the phases of that service on each node, and the diffs and output of a step that fails. */
export function phaseFilter(paint: Palette, deployed: string): StepFilter {
  const held = new HeldLines();
  const phases = new Map<string, string>();
  const keyOf = (node: string, { service, step }: Pick<StepEventView, 'service' | 'step'>) =>
    `${node} ${service}/${step}`;
  const failed = new Set<string>();
  const failure = (key: string): string => {
    failed.add(key);
    return held.take(key);
  };
  return {
    step(event) {
      const { node, service, kind } = event;
      const line = stepLine(event, paint);
      if (kind === 'failed') return failure(keyOf(node, event)) + line;
      if (isWarning(event)) return line;
      // The rollback runs the failed step again.
      if (!failed.has(keyOf(node, event))) held.add(keyOf(node, event), line);
      const phase = service === deployed ? phaseOf(event) : undefined;
      if (phase === undefined || phase === phases.get(node)) return '';
      phases.set(node, phase);
      return `  ${paint.dim(`${node}:`)} ${printable(phase)} ${service}\n`;
    },
    rollout: ({ nodes }) =>
      nodes.map((one) => (one.failure === null ? '' : failure(keyOf(one.node, one.failure)))).join(''),
    // Load balancers report each reply of their sockets while they follow the service's drains.
    explainsWait: ({ service, step, kind }) =>
      kind !== 'done' && (service === deployed || stepActivities.has(step)),
  };
}
