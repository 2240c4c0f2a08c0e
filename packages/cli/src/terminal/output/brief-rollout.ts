import {
  type ClusterEvent,
  evidenceWords,
  listed,
  type RolloutView,
  type StepEventView,
} from '@shoal/common';
import { createProgress, rolloutText, seconds, stepLine, stepParts, watchText } from './rollout.js';
import { type Palette, printable } from './text.js';

/** After this long without a line, the newest step is shown, in ms. */
const slowMs = 5000;
/** A step that has been shown is repeated after this long, in ms. */
const repeatMs = 30_000;

/** Steps whose output is a warning about the host. */
const warningSteps = ['conflicts', 'replaces'];

/** The progress of a rollout in few lines. Both functions return what to print now. */
export interface BriefProgress {
  event(event: ClusterEvent, now: number): string;
  /** What is going on, if nothing has been printed for a while. */
  tick(now: number): string;
}

/**
 * Prints each diff of an existing file once, and a line for each node. When a node fails, it prints what it has
 * left out of that node, and from then on every step.
 */
export function createBriefProgress(paint: Palette, startedAt: number): BriefProgress {
  const nodeLines = createProgress(paint, { onlyEnds: true });
  const diffs = new Set<string>();
  const leftOut = new Map<string, string>();
  let hasFailed = false;
  let working: readonly string[] = [];
  let newest: StepEventView | undefined;
  let shown: StepEventView | undefined;
  let printedAt = startedAt;

  const failure = (node: string): string => {
    const text = leftOut.get(node) ?? '';
    hasFailed = true;
    leftOut.delete(node);
    return text;
  };
  const step = (event: StepEventView): string => {
    const { node, service, step, kind } = event;
    const line = stepLine(event, paint);
    newest = event;
    if (hasFailed || kind === 'failed' || kind === 'undone') return failure(node) + line;
    if (kind === 'warning' || kind === 'retrying' || warningSteps.includes(step)) return line;
    leftOut.set(node, (leftOut.get(node) ?? '') + line);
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
  };
  const rollout = (view: RolloutView): string => {
    working = (view.notice?.code === 'rollout-on-hold' ? [] : view.nodes)
      .filter(({ status }) => status === 'offered' || status === 'undoing')
      .map(({ node }) => node);
    const failed = view.nodes.filter((one) => one.failure !== null);
    return failed.map(({ node }) => failure(node)).join('') + nodeLines(view);
  };
  return {
    event(event, now) {
      const text =
        event.type === 'step' ? step(event.event) : event.type === 'rollout' ? rollout(event.rollout) : '';
      if (text !== '') printedAt = now;
      return text;
    },
    tick(now) {
      const current = newest !== undefined && working.includes(newest.node) ? newest : undefined;
      const isNews = current !== undefined && current !== shown;
      if (working.length === 0 || now - printedAt < (isNews ? slowMs : repeatMs)) return '';
      [printedAt, shown] = [now, current];
      if (!isNews) return `${paint.dim(`  still waiting for ${listed(working, 5)}`)}\n`;
      return stepLine({ ...current, text: stepParts(current).head }, paint);
    },
  };
}

/** Evidence that needs attention, once for all nodes that have the same. */
function doubts({ nodes }: RolloutView, paint: Palette): string {
  const found = new Map<string, string[]>();
  for (const { node, evidence = [] } of nodes)
    for (const one of evidence) {
      const warning = one.warning === undefined ? [] : [`${one.service}: warning: ${one.warning}`];
      for (const text of [...(one.verified ? [] : [evidenceWords(one)]), ...warning])
        found.set(text, [...(found.get(text) ?? []), node]);
    }
  return [...found]
    .map(([text, names]) => `${paint.warn(printable(`${text} (${listed(names, 3)})`))}\n`)
    .join('');
}

/** The end of a rollout that succeeded: what needs attention, the addresses of the changed services, and how to undo it. */
export function briefRolloutText(
  rollout: RolloutView,
  addresses: ReadonlyMap<string, readonly string[]>,
  paint: Palette,
): string {
  const { revision, from, message, nodes } = rollout;
  const summary = [
    `revision ${revision}: ${paint.good('succeeded')} in ${seconds(rollout)}\n`,
    message === '' ? '' : `${printable(message)}\n`,
    doubts(rollout, paint),
    watchText(rollout, paint),
  ];
  return [
    ...(nodes.some(({ failure }) => failure !== null) ? [rolloutText(rollout, paint)] : summary),
    ...[...addresses].map(([service, all]) =>
      all.length === 0 ? '' : `${service} is at ${printable(listed(all, 3))}\n`,
    ),
    from === 0 ? '' : 'To undo it: shoal undo\n',
  ].join('');
}
