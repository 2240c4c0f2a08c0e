import { type SearchTerm, ShoalError, searchTerms } from '@shoal/common/log-threads';

function refuse(message: string, hint: string): never {
  throw new ShoalError('log-search-invalid', message, { hint, problems: [{ path: '/search', message }] });
}

/**
 * Parses the `search` of `log.search`.
 * @throws ShoalError `log-search-invalid`
 */
export function parseSearch(search: string): SearchTerm[] {
  const terms = searchTerms(search);
  for (const { whole, hasOpenQuote, comparison, text, isPrefix } of terms) {
    if (hasOpenQuote) {
      refuse(
        `The search has a quote that isn't closed: ${whole}`,
        'Add a " at its end. Write a quote inside as \\".',
      );
    }
    if (comparison !== '=' && (isPrefix || Number.isNaN(numberOf(text)))) {
      refuse(`${whole}: expected a number after ${comparison}`, 'To search for this text, put it in quotes.');
    }
  }
  return terms;
}

/** NaN if the text isn't a number. */
export function numberOf(text: string | undefined): number {
  return text === undefined || text.trim() === '' ? Number.NaN : Number(text);
}
