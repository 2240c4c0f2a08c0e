import {
  checkWords,
  formatDuration,
  gateWords,
  listed,
  nodeFailureWords,
  type PlanRollout,
  promotionWords,
  strategyWords,
  unwatchedWords,
  watchedWords,
} from '@shoal/common';
import { printable } from './text.js';

/** Maximum number of names per batch; the rest are counted. */
const named = 8;
/** Maximum number of batches that are listed. */
const shownBatches = 12;

/** A planned rollout as text: strategy, batches, what it waits for, and the gate. */
export function plannedRolloutText(rollout: PlanRollout): string {
  const { strategy, batches, atOnce, promoteAfterMs, gate } = rollout;
  if (batches.length === 0) return '\nRollout: none, all nodes already run this\n';
  const isInLine = strategy === 'one-by-one' || batches.length === 1;
  const bound = batches.some((nodes) => nodes.length > atOnce) ? `, at most ${atOnce} at once` : '';
  const promotion = promotionWords(rollout, formatDuration);
  const byCommand = promoteAfterMs === null ? ': shoal rollout promote' : '';
  return [
    `\nRollout: ${strategyWords(strategy, batches.length)}${bound}${isInLine ? `: ${namedNodes(batches.flat())}` : ''}`,
    ...(isInLine ? [] : batchLines(rollout)),
    ...(promotion === undefined ? [] : [`  after the canary it ${promotion}${byCommand}`]),
    `  gate: ${gateWords(gate)}`,
    ...trafficLines(rollout),
    ...checkWords(rollout, (paths) => printable(paths.join(', ')), formatDuration).map(
      (words) => `  ${words}`,
    ),
    `  if a node fails, ${nodeFailureWords(rollout)}`,
    '',
  ].join('\n');
}

/** Which services are judged by their traffic, and which can't be. */
function trafficLines(rollout: PlanRollout): string[] {
  const unseen = unwatchedWords(rollout.unwatched, namedNodes);
  const lines = [
    ...watchedWords(rollout, namedNodes, formatDuration),
    ...(unseen === undefined ? [] : [unseen]),
  ];
  return lines.map((words) => `    the traffic of ${words}`);
}

function batchLines({ strategy, batches }: PlanRollout): string[] {
  const lines = batches
    .slice(0, shownBatches)
    .map(
      (nodes, index) =>
        `  batch ${index + 1}${strategy === 'canary' && index === 0 ? ' (the canary)' : ''}: ${namedNodes(nodes)}`,
    );
  const more = batches.slice(shownBatches);
  return more.length === 0
    ? lines
    : [...lines, `  and ${more.length} more batches, ${more.flat().length} nodes`];
}

/** Lists names. If there are many, it gives their number and the first ones. */
export function namedNodes(names: readonly string[]): string {
  const words = listed(names.map(printable), named);
  return names.length > named ? `${names.length} nodes: ${words}` : words;
}
