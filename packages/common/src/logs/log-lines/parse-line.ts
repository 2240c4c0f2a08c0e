import type { LogSource } from '../../model/blueprint/blueprint.js';
import { parseCombined } from './combined.js';
import { leadingTime, parseJsonLine } from './json-line.js';
import { parseKrakend } from './krakend.js';
import { parseLogfmt } from './logfmt.js';
import { parseNginxError } from './nginx-error.js';
import type { ParsedLine } from './parsed-line.js';

/** The parsers that blueprints can choose. */
export type ParserName = NonNullable<LogSource['parser']>;

/** Earlier times come from a clock that isn't set. Milliseconds since the epoch. */
export const earliestLogTime: number = Date.UTC(2000, 0, 1);
/** A line can't be written after it was read, but clocks are adjusted. Milliseconds. */
const mostAheadMs = 300_000;

/**
 * Parses a line. A line in another format has no fields and is still kept. `readAt`: milliseconds since the
 * epoch.
 */
export function parseLine(parser: ParserName, line: string, readAt: number): ParsedLine {
  const parsed = parseEntry(parser, line);
  return isBelievable(parsed.at, readAt) ? parsed : { fields: parsed.fields };
}

/** The time that `parseLine` finds. If a JSON line begins with its time, the rest isn't read. */
export function timeOfLine(parser: ParserName, line: string, readAt: number): number | undefined {
  const at = (parser === 'json' ? leadingTime(line) : undefined) ?? parseEntry(parser, line).at;
  return isBelievable(at, readAt) ? at : undefined;
}

function isBelievable(at: number | undefined, readAt: number): boolean {
  return at !== undefined && at >= earliestLogTime && at <= readAt + mostAheadMs;
}

/** Of a stack trace, only the first line is parsed. A JSON object may span several lines. */
function parseEntry(parser: ParserName, entry: string): ParsedLine {
  const end = entry.indexOf('\n');
  const isOneRecord = end < 0 || (parser === 'json' && !entry.slice(0, end).trimEnd().endsWith('}'));
  return parsers[parser](isOneRecord ? entry : entry.slice(0, end));
}

const parsers: Record<ParserName, (line: string) => ParsedLine> = {
  plain: () => ({ fields: {} }),
  json: parseJsonLine,
  logfmt: parseLogfmt,
  combined: parseCombined,
  'nginx-error': parseNginxError,
  krakend: parseKrakend,
};

/** The names of all parsers. */
export const parserNames: readonly ParserName[] = Object.keys(parsers) as ParserName[];

/** The fields of a line. A parser that this version doesn't know finds none. */
export function fieldsOfLine(parser: string, line: string): ParsedLine['fields'] {
  return Object.hasOwn(parsers, parser) ? parseEntry(parser as ParserName, line).fields : {};
}
