/** A part of the `search` of `log.search`: a word, a phrase, or a condition for a field. */
export interface SearchTerm {
  /** As it was typed. */
  readonly whole: string;
  readonly field: string | undefined;
  readonly comparison: '=' | '<' | '<=' | '>' | '>=';
  readonly text: string;
  /** The last word can go on. */
  readonly isPrefix: boolean;
  readonly isNegated: boolean;
  readonly hasOpenQuote: boolean;
}

const fieldName = String.raw`[A-Za-z_@][\w.@-]*`;
const termPattern = new RegExp(
  String.raw`(-(?=\S))?(?:(${fieldName})(!=|=|<=|>=|<|>))?(?:"((?:[^"\\]|\\.)*)("?)(\*?)|(\S*))`,
  'gs',
);
/** Longer values are searched by their start, because a search has at most 500 characters. */
const longestValue = 150;

/** Splits a search into its terms. It accepts any text: the controller reports mistakes. */
export function searchTerms(search: string): SearchTerm[] {
  const matches = [...search.matchAll(termPattern)].filter(([whole]) => whole !== '');
  return matches.map(([whole, minus, field, operator, quoted, closing, star, bare = '']) => {
    const isPrefix = quoted === undefined ? bare.endsWith('*') : star === '*';
    const text = quoted?.replace(/\\(["\\])/g, '$1') ?? (isPrefix ? bare.slice(0, -1) : bare);
    const comparison =
      operator === undefined || operator === '!=' ? '=' : (operator as SearchTerm['comparison']);
    const isNegated = (minus !== undefined) !== (operator === '!=');
    return { whole, field, comparison, text, isPrefix, isNegated, hasOpenQuote: closing === '' };
  });
}

/** Whether a search can have a condition for a field with this name. */
export function isSearchableField(name: string): boolean {
  return new RegExp(`^${fieldName}$`).test(name);
}

/** Adds the condition that a field has a value, or with `isNegated` doesn't. It replaces its opposite. */
export function withCondition(search: string, field: string, value: string, isNegated: boolean): string {
  const start = [...value].slice(0, longestValue).join('');
  const quoted = /^[^\s"*]+$/.test(start) ? start : `"${start.replace(/["\\]/g, '\\$&')}"`;
  const written = start === value ? quoted : `${quoted}*`;
  const others = searchTerms(search)
    .map(({ whole }) => whole)
    .filter((whole) => whole !== `${field}=${written}` && whole !== `${field}!=${written}`);
  return [...others, `${field}${isNegated ? '!=' : '='}${written}`].join(' ');
}
