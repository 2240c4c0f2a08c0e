import { type SearchTerm, wordPattern } from '@shoal/common/log-threads';
import { fieldsOf, hasOwnFields, type StoredLine } from '../log-line.js';
import type { RequiredMatch } from '../packs/prefilter.js';
import { hashesOf } from '../packs/words.js';
import { numberOf, parseSearch } from './search-terms.js';

/** The terms of a search, ready to run. */
export interface TermMatcher {
  /** Hashes of words that each matching line has. */
  readonly words: readonly number[];
  /** See `Wanted`. */
  traces(hasFields: boolean): readonly RequiredMatch[];
  matches(line: StoredLine, node: string): boolean;
}

/** Their values needn't occur in the line: parsers convert them, or they are its origin. */
const unwrittenFields = ['level', 'seconds', 'node', 'service', 'source'];

/** @throws ShoalError `log-search-invalid` */
export function createTermMatcher(search: string): TermMatcher {
  const terms = parseSearch(search);
  const texts = terms
    .filter((term) => term.field === undefined)
    .map((term) => ({ ...term, pattern: wordPattern(term.text, term.isPrefix) }));
  const conditions = terms.filter((term) => term.field !== undefined);
  const written = conditions.filter(isAsWritten);
  // Looking for these is much cheaper than parsing the line.
  const traces = written.flatMap(({ text }) => text.match(/[A-Za-z0-9]+/g) ?? []);
  const hasTraces = (text: string): boolean => traces.every((trace) => text.includes(trace));
  const required = texts.filter(({ isNegated }) => !isNegated);
  const ofWords = required.map(({ pattern }) => [new RegExp(pattern, 'gi')]);
  const ofValues = traces.map((trace) => [new RegExp(trace, 'g')]);
  return {
    words: [...required, ...written].flatMap(({ text, isPrefix }) =>
      hashesOf(isPrefix ? text.replace(/[A-Za-z0-9]+$/, '') : text),
    ),
    traces: (hasFields) => (hasFields ? ofWords : [...ofWords, ...ofValues]),
    matches(line, node) {
      if (!texts.every(({ pattern, isNegated }) => pattern.test(line[4]) !== isNegated)) return false;
      if (conditions.length === 0) return true;
      if (!hasTraces(line[4]) && !hasOwnFields(line)) return false;
      const fields = fieldsOf(line);
      const origin = { node, service: line[2], source: line[3] };
      return conditions.every((term) => {
        const field = term.field ?? '';
        return isTrue(term, ownValue(fields, field) ?? ownValue(origin, field)) !== term.isNegated;
      });
    },
  };
}

/** Whether the words of the value occur in each line that has it. */
function isAsWritten({ field = '', comparison, text, isNegated }: SearchTerm): boolean {
  // JSON can write 0.01 as 0.010 or 1e-2.
  if (!Number.isNaN(numberOf(text)) && !/^\d{1,15}$/.test(text)) return false;
  return comparison === '=' && !isNegated && !unwrittenFields.includes(field) && /^[\w ./:@-]*$/.test(text);
}

function ownValue(fields: Readonly<Record<string, string>>, name: string): string | undefined {
  return Object.hasOwn(fields, name) ? fields[name] : undefined;
}

function isTrue({ comparison, text, isPrefix }: SearchTerm, value: string | undefined): boolean {
  if (comparison === '=') return isPrefix ? value?.startsWith(text) === true : (value ?? '') === text;
  const difference = numberOf(value) - numberOf(text);
  return (
    (comparison.endsWith('=') && difference === 0) ||
    (comparison.startsWith('<') ? difference < 0 : difference > 0)
  );
}
