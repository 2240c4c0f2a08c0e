/** A frame of a stack trace in Ruby, PHP, Node.js, Java or Python, also after Rails' tags, or a property of a Node.js error. */
const frame =
  /^(?:\[[^\]]*\] +)*(?:\s+(?:at|from) \S|#\d+ \S|\S+:\d+:in [`'][^']*'$| {2}File "| {4}\S| {2}\w+: .*,$)/;
const error = /\b(?:error|fatal|exception|aborted|failed|panic)\b|[a-z](?:Error|Exception)\b/i;

/** Shortens each stack trace to its first two and last two lines. */
export function withShortTraces(lines: readonly string[]): string[] {
  const kept: string[] = [];
  let frames: string[] = [];
  for (const line of [...lines, undefined]) {
    if (line !== undefined && frame.test(line)) {
      frames.push(line);
      continue;
    }
    if (frames.length > 5) frames.splice(2, frames.length - 4, `  (${frames.length - 4} more lines)`);
    kept.push(...frames, ...(line === undefined ? [] : [line]));
    frames = [];
  }
  return kept;
}

/**
 * At most `most` lines of a failed program's output. These are the last ones, unless they don't have its error: a
 * program whose output is buffered prints that after its errors.
 */
export function failureExcerpt(output: readonly string[], most: number): readonly string[] {
  if (output.length <= most) return output;
  const lines = withShortTraces(output);
  const at = lines.findLastIndex((line) => error.test(line) && !frame.test(line));
  const [before, after] = [Math.floor(most / 2), Math.floor(most / 4)];
  if (at === -1 || at - after >= lines.length - most) return lines.slice(-most);
  const first = Math.max(0, at - before);
  const [around, end] = [lines.slice(first, at + after), lines.slice(before + after + 1 - most)];
  const skipped = lines.length - first - around.length - end.length;
  return skipped > 1 ? [...around, `(${skipped} more lines)`, ...end] : lines.slice(first, first + most);
}
