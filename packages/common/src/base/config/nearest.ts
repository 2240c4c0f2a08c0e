import { distance } from 'fastest-levenshtein';

/**
 * The candidate that `word` is probably a misspelling of, or undefined. At most 40% of the letters may
 * differ, but always one. Two swapped neighbors count as one difference. Case, full-width letters and
 * surrounding space are ignored. A name with another number is no misspelling: `web-1` must not be removed instead
 * of `web-4`.
 */
export function nearest(word: string, candidates: Iterable<string>): string | undefined {
  const wanted = word.normalize('NFKC').trim().toLowerCase();
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.floor(word.length * 0.4)) + 1;
  for (const candidate of candidates) {
    const found = typos(wanted, candidate.toLowerCase());
    if (found < bestDistance) {
      best = candidate;
      bestDistance = found;
    }
  }
  return best;
}

function typos(word: string, candidate: string): number {
  if (isSwap(word, candidate)) return 1;
  return differsInNumbers(word, candidate) ? Number.POSITIVE_INFINITY : distance(word, candidate);
}

function differsInNumbers(a: string, b: string): boolean {
  return a !== b && a.replaceAll(/\d+/g, '0') === b.replaceAll(/\d+/g, '0');
}

/** Whether the only difference is two swapped neighboring letters. */
function isSwap(a: string, b: string): boolean {
  const at = [...a].findIndex((letter, i) => letter !== b[i]);
  return at >= 0 && b === `${a.slice(0, at)}${a[at + 1] ?? ''}${a[at]}${a.slice(at + 2)}`;
}

/** Returns `; did you mean "blueprint"?` to end a message, or an empty text if no candidate is similar. */
export function didYouMean(word: string, candidates: Iterable<string>): string {
  const candidate = nearest(word, candidates);
  return candidate === undefined ? '' : `; did you mean "${candidate}"?`;
}

/** Like `didYouMean`, but lists the candidates if none is similar: `; available: a, b`. */
export function meantOrKnown(word: string, candidates: readonly string[]): string {
  const meant = didYouMean(word, candidates);
  if (meant !== '') return meant;
  const shown = candidates.slice(0, 8).join(', ');
  return candidates.length === 0
    ? '; none exist yet'
    : `; available: ${shown}${candidates.length > 8 ? ', …' : ''}`;
}
