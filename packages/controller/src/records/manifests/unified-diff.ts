import { formatPatch, type StructuredPatchHunk, structuredPatch } from 'diff';

/** Lines of context. */
const context = 3;
/** The most added and removed lines that are searched for: the time grows quadratically with them. */
const maxEditLength = 600;

/**
 * Unified diff of two texts with three lines of context; empty if they are equal. If more than 600 lines are added
 * and removed, everything from the first difference to the last is shown as replaced.
 */
export function unifiedDiff(before: string, after: string, beforeName: string, afterName: string): string {
  if (before === after) return '';
  const { hunks = [replacedBlock(linesOf(before), linesOf(after))] } =
    structuredPatch('', '', before, after, undefined, undefined, { context, maxEditLength }) ?? {};
  const names = { oldFileName: beforeName, newFileName: afterName };
  return formatPatch({ ...names, oldHeader: undefined, newHeader: undefined, hunks }).replace(/^=+\n/, '');
}

/** With their line ends. */
function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

function replacedBlock(before: readonly string[], after: readonly string[]): StructuredPatchHunk {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head += 1;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  const above = before.slice(Math.max(0, head - context), head);
  const below = before.slice(before.length - tail).slice(0, context);
  const [removed, added] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const marked = (mark: string, lines: readonly string[]) =>
    lines.flatMap((line) =>
      line.endsWith('\n') ? mark + line.slice(0, -1) : [mark + line, '\\ No newline at end of file'],
    );
  const [start, unchanged] = [head - above.length + 1, above.length + below.length];
  return {
    oldStart: start,
    oldLines: unchanged + removed.length,
    newStart: start,
    newLines: unchanged + added.length,
    lines: [...marked(' ', above), ...marked('-', removed), ...marked('+', added), ...marked(' ', below)],
  };
}
