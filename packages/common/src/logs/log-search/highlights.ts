import { accessText } from '../../api/access-text.js';
import type { LogLine } from '../../api/views/cluster-views.js';
import { searchTerms } from './search-text.js';
import { wordPattern } from './word-pattern.js';

/** What to highlight in the lines that a search has found. */
export interface Highlights {
  readonly patterns: readonly RegExp[];
  /** Fields with a condition: their values are highlighted. */
  readonly fields: readonly string[];
}

/** A part of a line's text. */
export interface TextPart {
  readonly text: string;
  readonly isHit: boolean;
}

/** Highlights nothing. */
export const noHighlights: Highlights = { patterns: [], fields: [] };

/** The controller has checked that a pattern is fast on this many characters of a line. */
const longestMarked = 16_384;

/** What the `search` and `grep` of `log.search` look for. An invalid pattern is left out. */
export function highlightsOf({ search = '', grep = '' }: { search?: string; grep?: string }): Highlights {
  const terms = searchTerms(search).filter(({ isNegated }) => !isNegated);
  const words = terms.filter(({ field, text }) => field === undefined && text !== '');
  return {
    patterns: [...words.map(({ text, isPrefix }) => everyWord(text, isPrefix)), ...grepPattern(grep)],
    fields: terms.flatMap(({ field }) => field ?? []),
  };
}

function everyWord(text: string, isPrefix: boolean): RegExp {
  return new RegExp(wordPattern(text, isPrefix), 'gi');
}

function grepPattern(grep: string): RegExp[] {
  if (grep === '') return [];
  try {
    return [grep.startsWith('(?i)') ? new RegExp(grep.slice(4), 'gi') : new RegExp(grep, 'g')];
  } catch {
    return [];
  }
}

/** The text to show. JSON access logs are shortened, except with `raw`, or if that would hide a hit. */
export function shownText(line: LogLine, raw: boolean, { patterns }: Highlights): string {
  const short = raw ? undefined : accessText(line);
  return short !== undefined && patterns.every((pattern) => short.search(pattern) >= 0) ? short : line.line;
}

/** Splits the text of a line into hits and what is between them. */
export function markHits(
  text: string,
  { fields }: Pick<LogLine, 'fields'>,
  highlights: Highlights,
): TextPart[] {
  const values = Object.entries(fields).filter(([name]) => highlights.fields.includes(name));
  const start = text.slice(0, longestMarked);
  const hits = [...highlights.patterns, ...values.map(([, value]) => everyWord(value, false))]
    .flatMap((pattern) => [...start.matchAll(pattern)])
    .map(({ index, 0: hit }) => ({ from: index, to: index + hit.length }))
    .filter(({ from, to }) => to > from)
    .sort((a, b) => a.from - b.from);
  const parts: TextPart[] = [];
  let done = 0;
  for (const { from, to } of hits) {
    if (from > done) parts.push({ text: text.slice(done, from), isHit: false });
    if (to > done) parts.push({ text: text.slice(Math.max(from, done), to), isHit: true });
    done = Math.max(done, to);
  }
  return done < text.length ? [...parts, { text: text.slice(done), isHit: false }] : parts;
}
