import {
  evidenceWords,
  formatDuration,
  isRolloutEnded,
  isUnstarted,
  listed,
  nodesDone,
  notWorking,
  partly,
  type RolloutNodeView,
  type RolloutView,
  rolloutState,
  type StepEventView,
  watchWords,
} from '@shoal/common';
import { canaryText } from './canary.js';
import { diffText } from './changes.js';
import { failureLines } from './failure.js';
import { formatTable } from './table.js';
import { ago, type Palette, printable } from './text.js';

/** How long a rollout or a node took: `1.5 s`. */
export function seconds({ startedAt, endedAt }: Pick<RolloutNodeView, 'startedAt' | 'endedAt'>): string {
  return startedAt === null || endedAt === null ? '-' : `${((endedAt - startedAt) / 1000).toFixed(1)} s`;
}

/** The status of a rollout, or of a node in it, in the color for its meaning. */
export function paintRolloutStatus(status: string, paint: Palette): string {
  if (status === 'succeeded') return paint.good(status);
  return status === 'failed' ? paint.bad(status) : paint.warn(status);
}

function paintNodeStatus(node: RolloutNodeView, paint: Palette): string {
  if (node.needsUpgrade) return paint.warn('needs upgrade');
  if (isUnstarted(node)) return paint.warn('not started');
  return paintRolloutStatus(
    node.status === 'undone' ? `${partly({ nodes: [node] })}undone` : node.status,
    paint,
  );
}

/** The failures of a rollout's nodes. */
export function failuresText({ nodes }: RolloutView, paint: Palette): string {
  return nodes
    .map(({ node, failure }) => (failure === null ? '' : failureLines(node, failure, paint)))
    .join('');
}

/** A rollout with its nodes. What it waits for, and what to do next, is at the top. */
export function rolloutText(rollout: RolloutView, paint: Palette): string {
  const { revision, from, strategy, batches, startedAt, endedAt, undone, services = [] } = rollout;
  const status = rolloutState(rollout);
  const how = `${strategy}${batches > 1 ? `, ${batches} batches` : ''}`;
  const end = undone
    ? `${paintRolloutStatus(status, paint)}, ${partly(rollout)}undone${notWorking(rollout)}`
    : paintRolloutStatus(status, paint);
  const took = endedAt === null ? '' : `, took ${seconds(rollout)}`;
  return [
    `revision ${revision} (from ${from || 'nothing'}): ${end}, ${how}, started ${ago(startedAt)}${took}\n`,
    rollout.message === '' ? '' : `${printable(rollout.message)}\n`,
    services.length === 0 ? '' : `Services: ${listed(services, 10)}\n`,
    rollout.queued
      ? ''
      : formatTable(rollout.nodes, [
          { heading: 'BATCH', cell: (n) => (n.batch === 0 ? '-' : String(n.batch)), right: true },
          { heading: 'NODE', cell: (n) => n.node },
          { heading: 'STATUS', cell: (n) => paintNodeStatus(n, paint) },
          { heading: 'TOOK', cell: seconds, right: true },
        ]),
    rollout.canary === undefined ? '' : canaryText(rollout.canary),
    evidenceText(rollout, paint),
    failuresText(rollout, paint),
    watchText(rollout, paint),
  ].join('');
}

/** What shows that each node's change is good. */
function evidenceText({ nodes }: RolloutView, paint: Palette): string {
  const lines = nodes.flatMap(({ node, status, evidence = [] }) =>
    (status === 'succeeded' ? evidence : []).flatMap((one) => {
      const words = printable(`${node} ${evidenceWords(one)}`);
      const warning = one.warning === undefined ? [] : [paint.warn(printable(`  warning: ${one.warning}`))];
      return [one.verified ? words : paint.warn(words), ...warning];
    }),
  );
  return lines.length === 0 ? '' : `Evidence:\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

/** Restoring a whole revision would also undo what other services have released since. */
export function undoCommand({ from, services = [], settings }: RolloutView): string {
  const flags = [...services.map((name) => `--service ${name}`), ...(settings ? ['--settings'] : [])];
  return ['shoal revision restore', from, ...flags].join(' ');
}

/** The state of the watch after a rollout, and what to do; empty if there is none. */
export function watchText(rollout: RolloutView, paint: Palette): string {
  const { revision, watch } = rollout;
  const words = printable(watchWords(rollout, Date.now(), formatDuration) ?? '');
  if (watch?.status === 'watching')
    return `${words}. To wait: shoal rollout watch --wait --revision ${revision}\n`;
  if (watch?.status === 'alerted' && !watch.isCauseUnclear)
    return `${paint.bad(words)}. To undo it: ${undoCommand(rollout)}\n`;
  const isBad = watch?.status === 'restored' || watch?.status === 'alerted';
  return words === '' ? '' : `${isBad ? paint.bad(words) : words}.\n`;
}

/** A table of rollouts. */
export function rolloutTable(rollouts: readonly RolloutView[], paint: Palette): string {
  return formatTable(rollouts, [
    { heading: 'REVISION', cell: (r) => String(r.revision), right: true },
    { heading: 'STATUS', cell: (r) => paintRolloutStatus(rolloutState(r), paint) },
    { heading: 'UNDONE', cell: (r) => (r.undone ? (partly(r).trim() || 'yes') + notWorking(r) : '-') },
    { heading: 'STRATEGY', cell: (r) => r.strategy },
    { heading: 'NODES', cell: (r) => (r.queued ? '-' : nodesDone(r)) },
    { heading: 'STARTED', cell: (r) => ago(r.startedAt) },
    { heading: 'TOOK', cell: seconds, right: true },
    { heading: 'SERVICES', cell: ({ services = [] }) => listed(services, 3) || '-' },
  ]);
}

/** Maximum number of lines shown for a step. The plan's dry run and the console show longer diffs in full. */
const shownLines = 16;

/** The text of a step's event: a sentence, and the lines of a diff or of output. */
export function stepParts({ text }: StepEventView): { head: string; body: string[]; isCut: boolean } {
  const [first = '', ...rest] = text.trimEnd().split('\n');
  const [head, body] = first.startsWith('--- ') ? ['', [first, ...rest]] : [first, rest];
  return { head, body, isCut: body.length > shownLines };
}

/** An event of a step as text. `onlyDiff`: without the node and the diff's header; a long diff keeps its changed lines. */
export function stepLine(
  e: StepEventView,
  paint: Palette,
  { onlyDiff = false }: { onlyDiff?: boolean } = {},
): string {
  const { head, body, isCut } = stepParts(e);
  const all = onlyDiff ? body.slice(body.findIndex((line) => line.startsWith('@@'))) : body;
  const changed = all.filter((line) => /^[@+-]/.test(line));
  const short = onlyDiff && changed.length <= shownLines ? changed : [];
  const shown = isCut ? short : all;
  const lines = shown.map((line) => `    ${diffText(line, paint)}\n`).join('');
  const more = isCut && shown !== changed ? `    ${paint.dim(`(${body.length} lines)`)}\n` : '';
  const file = body.find((line) => line.startsWith('+++ '))?.slice(4) ?? head;
  const title = onlyDiff
    ? `${paint.dim(`  ${e.service}/${e.step}`)} ${printable(file)}`
    : `${paint.dim(`  ${e.node} ${e.service}/${e.step}`)} ${e.kind}${head === '' ? '' : `: ${printable(head)}`}`;
  return `${title}\n${lines}${more}`;
}

const words: Readonly<Record<string, string>> = { offered: 'converging', undoing: 'rolling back' };

/**
 * Returns a function that prints each change of a rollout once: the state of nodes, new batches, and what it
 * waits for. `onlyEnds`: not that a node or a batch starts.
 */
export function createProgress(
  paint: Palette,
  { onlyEnds = false }: { onlyEnds?: boolean } = {},
): (rollout: RolloutView) => string {
  const printed = new Map<string, string>();
  let batch = 0;
  let message = '';
  return (rollout) => {
    const lines: string[] = [];
    for (const n of rollout.nodes) {
      if (printed.get(n.node) === n.status || n.status === 'pending' || n.status === 'untouched') continue;
      // The change doesn't affect this node.
      if (n.batch === 0 && n.status === 'succeeded') continue;
      if (n.status === 'offered' && onlyEnds) continue;
      if (n.status === 'offered' && n.batch > batch) {
        batch = n.batch;
        if (rollout.batches > 1) lines.push(paint.dim(`batch ${batch} of ${rollout.batches}`));
      }
      printed.set(n.node, n.status);
      const took = n.endedAt === null || n.startedAt === null ? '' : ` in ${seconds(n)}`;
      const word = (n.needsUpgrade ? undefined : words[n.status]) ?? paintNodeStatus(n, paint);
      lines.push(`${paint.bold(n.node)}: ${word}${took}`);
    }
    const isAtWork =
      rollout.notice?.code !== 'rollout-on-hold' && rollout.nodes.some(({ status }) => status === 'offered');
    const isNews = rollout.message !== message && rollout.message !== '';
    message = rollout.message;
    // While nodes are changing, their own lines show the progress. The end is reported separately.
    const isShown = !isRolloutEnded(rollout.status) && (rollout.status !== 'running' || !isAtWork);
    if (isNews && isShown)
      lines.push(`${paint.warn(rollout.queued ? 'waiting' : rollout.status)}: ${printable(message)}`);
    return lines.map((line) => `${line}\n`).join('');
  };
}
