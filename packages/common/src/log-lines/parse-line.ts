import type { LogSource } from '../blueprint/blueprint.js';
import { parseCombined } from './combined.js';
import { parseJsonLine } from './json-line.js';
import { parseKrakend } from './krakend.js';
import { parseNginxError } from './nginx-error.js';
import type { ParsedLine } from './parsed-line.js';

/** The parsers that blueprints can choose. */
export type ParserName = NonNullable<LogSource['parser']>;

const day = 24 * 3600 * 1000;

/**
 * Parses a line. A line in another format has no fields and is still kept. `readAt`: milliseconds since the
 * epoch.
 */
export function parseLine(parser: ParserName, line: string, readAt: number): ParsedLine {
  const parsed = parsers[parser](line);
  const believable =
    parsed.at !== undefined && Number.isFinite(parsed.at) && parsed.at > 0 && parsed.at < readAt + day;
  return believable ? parsed : { fields: parsed.fields };
}

const parsers: Record<ParserName, (line: string) => ParsedLine> = {
  plain: () => ({ fields: {} }),
  json: parseJsonLine,
  combined: parseCombined,
  'nginx-error': parseNginxError,
  krakend: parseKrakend,
};

/** The names of all parsers. */
export const parserNames: readonly ParserName[] = Object.keys(parsers) as ParserName[];

/** The fields of a line. A parser that this version doesn't know finds none. */
export function fieldsOfLine(parser: string, line: string): ParsedLine['fields'] {
  return Object.hasOwn(parsers, parser) ? parsers[parser as ParserName](line).fields : {};
}
