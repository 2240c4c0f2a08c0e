import type { LogLine } from '@shoal/common';
import { fieldsOf, hasOwnFields, type StoredLine } from '../log-line.js';
import { hashesOf, wordEnd, wordStart } from '../packs/words.js';
import { escapeText } from './pattern.js';
import { type FieldTerm, numberOf, parseSearch, type TextTerm } from './search-terms.js';

/** The terms of a search, ready to run. */
export interface TermMatcher {
  /** Hashes of words that each matching line has. */
  readonly words: readonly number[];
  /** See `Wanted`. */
  mayBeIn(text: string, hasFields: boolean): boolean;
  matches(line: StoredLine): boolean;
}

/** Parsers convert these, so their values needn't occur in the line. */
const convertedFields = ['level', 'seconds'];

/** @throws ShoalError `log-search-invalid` */
export function createTermMatcher(search: string): TermMatcher {
  const terms = parseSearch(search);
  const texts = terms
    .filter((term) => !('field' in term))
    .map((term) => ({ ...term, pattern: patternOf(term) }));
  const conditions = terms.filter((term) => 'field' in term);
  const written = conditions.filter(isAsWritten);
  // Looking for these is much cheaper than parsing the line.
  const traces = written.flatMap(({ text }) => text.match(/[A-Za-z0-9]+/g) ?? []);
  const hasTraces = (text: string): boolean => traces.every((trace) => text.includes(trace));
  const required = texts.filter(({ isNegated }) => !isNegated);
  return {
    words: [...required, ...written].flatMap(({ text, isPrefix }) =>
      hashesOf(isPrefix ? text.replace(/[A-Za-z0-9]+$/, '') : text),
    ),
    mayBeIn: (text, hasFields) =>
      (hasFields || hasTraces(text)) && required.every(({ pattern }) => pattern.test(text)),
    matches(line) {
      if (!texts.every(({ pattern, isNegated }) => pattern.test(line[4]) !== isNegated)) return false;
      if (conditions.length === 0) return true;
      if (!hasTraces(line[4]) && !hasOwnFields(line)) return false;
      const fields = fieldsOf(line);
      return conditions.every((term) => isTrue(term, fields) !== term.isNegated);
    },
  };
}

function patternOf({ text, isPrefix }: TextTerm): RegExp {
  const literal = escapeText(text);
  // Looking back afterwards lets V8 search for the text first.
  const start = /^[A-Za-z0-9]/.test(text) ? `(?<=${wordStart}${literal})` : '';
  return new RegExp(`${literal}${start}${!isPrefix && /[A-Za-z0-9]$/.test(text) ? wordEnd : ''}`, 'i');
}

/** Whether the words of the value occur in each line that has it. */
function isAsWritten({ field, comparison, text, isNegated }: FieldTerm): boolean {
  // JSON can write 0.01 as 0.010 or 1e-2.
  if (!Number.isNaN(numberOf(text)) && !/^\d{1,15}$/.test(text)) return false;
  return comparison === '=' && !isNegated && !convertedFields.includes(field) && /^[\w ./:@-]*$/.test(text);
}

function isTrue({ field, comparison, text, isPrefix }: FieldTerm, fields: LogLine['fields']): boolean {
  const value = Object.hasOwn(fields, field) ? fields[field] : undefined;
  if (comparison === '=') return isPrefix ? value?.startsWith(text) === true : (value ?? '') === text;
  const difference = numberOf(value) - numberOf(text);
  return (
    (comparison.endsWith('=') && difference === 0) ||
    (comparison.startsWith('<') ? difference < 0 : difference > 0)
  );
}
