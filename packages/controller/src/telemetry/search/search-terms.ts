import { ShoalError } from '@shoal/common/log-threads';

/** A word or phrase that must occur, or with `isNegated` must not. */
export interface TextTerm {
  readonly text: string;
  /** The last word can go on. */
  readonly isPrefix: boolean;
  readonly isNegated: boolean;
}

/** A condition for a field. `text` is the value. */
export interface FieldTerm extends TextTerm {
  readonly field: string;
  readonly comparison: '=' | '<' | '<=' | '>' | '>=';
}

const termPattern =
  /(-(?=\S))?(?:([A-Za-z_@][\w.@-]*)(!=|=|<=|>=|<|>))?(?:"((?:[^"\\]|\\.)*)("?)(\*?)|(\S*))/gs;

function refuse(message: string, hint: string): never {
  throw new ShoalError('log-search-invalid', message, { hint, problems: [{ path: '/search', message }] });
}

/**
 * Parses the `search` of `log.search`.
 * @throws ShoalError `log-search-invalid`
 */
export function parseSearch(search: string): (TextTerm | FieldTerm)[] {
  const matches = [...search.matchAll(termPattern)].filter(([whole]) => whole !== '');
  return matches.map(([whole, minus, field, operator, quoted, closing, star, bare = '']) => {
    if (closing === '')
      refuse(
        `The search has a quote that isn't closed: ${whole}`,
        'Add a " at its end. Write a quote inside as \\".',
      );
    const isPrefix = quoted === undefined ? bare.endsWith('*') : star === '*';
    const text = quoted?.replace(/\\(["\\])/g, '$1') ?? (isPrefix ? bare.slice(0, -1) : bare);
    const isNegated = (minus !== undefined) !== (operator === '!=');
    if (field === undefined) return { text, isPrefix, isNegated };
    const comparison = operator === '!=' ? '=' : (operator as FieldTerm['comparison']);
    if (comparison !== '=' && (isPrefix || Number.isNaN(numberOf(text)))) {
      refuse(`${whole}: expected a number after ${comparison}`, 'To search for this text, put it in quotes.');
    }
    return { field, comparison, text, isPrefix, isNegated };
  });
}

/** NaN if the text isn't a number. */
export function numberOf(text: string | undefined): number {
  return text === undefined || text.trim() === '' ? Number.NaN : Number(text);
}
