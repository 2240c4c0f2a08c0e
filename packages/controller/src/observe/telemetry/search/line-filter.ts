import { accessText } from '@shoal/common/log-threads';
import { logTypeOf } from '@shoal/common/words';
import { fieldsOf, type LineBlock, type PlacedLine } from '../log-line.js';
import type { ReadFilter } from '../packs/pieces.js';
import { hashesOf } from '../packs/words.js';
import { holds } from '../sequence-ranges.js';
import type { LogQuery } from '../storage.js';
import { createMatcher, type LineMatcher, parsePattern } from './pattern.js';
import { prefilterMatchesOf, requiredMatchesOf, shortFormMatters } from './required-matches.js';
import { createTermMatcher } from './term-matcher.js';

/** A query without functions, so that it can be sent to another thread. */
export interface PlainQuery extends Omit<LogQuery, 'within'> {
  readonly within?: Pick<NonNullable<LogQuery['within']>, 'services'>;
}

/** Both ends are included; ms since the epoch. */
export interface Period {
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

/** Selects the lines that a query asks for, except by node and position. */
export interface LineFilter extends ReadFilter {
  /** Whether only the time decides. */
  readonly takesAll: boolean;
  hasSource(service: string, source: string): boolean;
  /** `period`: replaces that of the query. @throws ShoalError `pattern-too-slow` */
  select(node: string, blocks: readonly LineBlock[], period?: Period): PlacedLine[];
}

/** Whether a query includes the lines of a node. */
export function fitsNode(node: string, query: LogQuery): boolean {
  return (query.node === undefined || query.node === node) && (query.within?.hasNode(node) ?? true);
}

/** Whether a query includes the lines of a source. */
export function fitsSource(service: string, source: string, query: PlainQuery): boolean {
  return (
    ((query.service ?? service) === service || query.originalName === service) &&
    logTypeOf(query.source ?? source) === logTypeOf(source) &&
    (query.within?.services?.includes(service) ?? true)
  );
}

/**
 * `budgetMs`: see `createMatcher`.
 * @throws ShoalError `invalid_input` for an invalid search or pattern
 */
export function createLineFilter(query: PlainQuery, budgetMs?: number): LineFilter {
  const { service, source, search, grep, skip } = query;
  const services = query.within?.services;
  const terms = search === undefined ? undefined : createTermMatcher(search);
  const expression = grep === undefined ? undefined : parsePattern(grep);
  const [traces, forPrefilter] = expression
    ? [requiredMatchesOf(expression), prefilterMatchesOf(expression)]
    : [[], []];
  const byPattern =
    expression && patternFilter(createMatcher(grep ?? '', budgetMs), shortFormMatters(expression));
  const hasTraces = (text: string): boolean => traces.every((trace) => trace.test(text));
  const hasSkip = skip !== undefined && Object.keys(skip).length > 0;
  const hasSource = (service: string, source: string): boolean => fitsSource(service, source, query);
  // Output is stored under two names, so its lines have no word in common.
  const sourceWord = source === undefined || logTypeOf(source) === 'output' ? '' : source;
  return {
    hasSource,
    takesAll:
      !hasSkip && [service, source, search, grep, services].every((condition) => condition === undefined),
    words: [
      ...hashesOf(`${query.originalName ? '' : (service ?? '')} ${sourceWord}`),
      ...(terms?.words ?? []),
    ],
    traces: (hasFields) => [...forPrefilter, ...(terms?.traces(hasFields) ?? [])],
    select(node, blocks, { since = 0, until = Number.POSITIVE_INFINITY } = query) {
      const found: PlacedLine[] = [];
      for (const block of blocks) {
        block.lines.forEach((stored, index) => {
          const fits =
            stored[1] >= since &&
            stored[1] <= until &&
            hasSource(stored[2], stored[3]) &&
            !(hasSkip && holds(skip, node, block.header.spool, stored[0])) &&
            hasTraces(stored[4]) &&
            (terms === undefined || terms.matches(stored, node));
          if (fits) found.push({ stored, block, index: block.indexes?.[index] ?? index });
        });
      }
      return byPattern?.(found) ?? found;
    },
  };
}

/** Access logs in JSON also match in the short form that people see. */
function patternFilter(
  match: LineMatcher,
  matters: (line: string) => boolean,
): (lines: readonly PlacedLine[]) => PlacedLine[] {
  return (lines) => {
    const written = match(lines.map(({ stored }) => stored[4]));
    const short = lines.map(({ stored }, index) =>
      written[index] || !stored[4].startsWith('{') || !matters(stored[4])
        ? undefined
        : accessText({ line: stored[4], fields: fieldsOf(stored) }),
    );
    const shown = match(short.filter((text) => text !== undefined));
    let next = 0;
    return lines.filter((_, index) => written[index] || (short[index] !== undefined && shown[next++]));
  };
}
