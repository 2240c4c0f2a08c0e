import { copyString } from '@shoal/common/log-threads';
import { Prefilter, type RequiredMatch } from './prefilter.js';

/** A long text in parts that end with a line. V8 gets new memory for each string over 128 KB, which is slow. */
export type TextParts = readonly string[];

const partBytes = 48 * 1024;

/** Decodes UTF-8. */
export function textParts(text: Buffer): TextParts {
  const parts: string[] = [];
  for (let start = 0; start < text.length;) {
    const end = text.indexOf(0x0a, start + partBytes) + 1 || text.length;
    parts.push(text.toString('utf8', start, end));
    start = end;
  }
  return parts;
}

/**
 * Each call of the result returns the next `length` characters, and skips the line end after them. It can return
 * undefined for a line that lacks one of the traces.
 */
export function lineReader(
  parts: TextParts,
  traces: readonly RequiredMatch[] = [],
): (length: number) => string | undefined {
  let [index, start] = [0, 0];
  let part = parts[0] ?? '';
  let prefilter = new Prefilter(part, traces);
  const nextPart = (): void => {
    index += 1;
    start = 0;
    part = parts[index] ?? '';
    prefilter = new Prefilter(part, traces);
  };
  const acrossParts = (length: number): string => {
    let line = '';
    for (; index < parts.length && start + length - line.length >= part.length; nextPart())
      line += part.slice(start);
    const from = start;
    start += length - line.length + 1;
    return line + part.slice(from, start - 1);
  };
  return (length) => {
    if (start >= part.length && index < parts.length) nextPart();
    if (index === parts.length) return '';
    const from = start;
    const end = start + length;
    if (end >= part.length) return acrossParts(length);
    start = end + 1;
    if (traces.length === 0) return part.slice(from, end);
    return prefilter.passes(from, end) ? copyString(part.slice(from, end)) : undefined;
  };
}
