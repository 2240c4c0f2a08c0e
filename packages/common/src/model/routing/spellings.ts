import type { SiteRoute } from './sites.js';

/** A pattern for what a backend may read as a slash. */
export const separator: string = String.raw`(?:[/\x5c]|%(?:25)?(?:2f|5c))`;
const dotSegment = new RegExp(
  String.raw`${separator}(?:\.|%(?:25)?2e){1,2}(?:$|${separator}|;|%(?:25)?(?:3b|3f|23|20))`,
  'i',
);
/** A pattern for what a backend may drop at the end of a name. */
export const blank = '(?:[.]|%(?:25)?(?:2[0e]|0[9a-d]))';
/** Nothing is left of it for backends that drop parameters, and dots and white space at the end of a name. */
const blankDirectory = new RegExp(`${separator}(?:${blank}*(?:;|%(?:25)?3b).*?|${blank}+)${separator}`, 'i');
/** In a path that was decoded once. */
const looseSeparator = String.raw`(?:[/\\]|%2f|%5c)`;

function decoded(path: string): string {
  return path.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** A path as routes see it: decoded once, with slashes merged and dot segments resolved. Undefined: it is invalid. */
export function readPath(sent: string): string | undefined {
  if (!sent.startsWith('/') || /%(?![0-9a-f]{2})|%00/i.test(sent)) return undefined;
  const segments = decoded(sent).split('/');
  const kept: string[] = [];
  for (const segment of segments) {
    if (segment === '..' && kept.pop() === undefined) return undefined;
    if (!/^\.{0,2}$/.test(segment)) kept.push(segment);
  }
  if (/^\.{0,2}$/.test(segments.at(-1) ?? '')) kept.push('');
  return `/${kept.join('/')}`;
}

/** Why backends may disagree about the segments of a path; undefined: they don't. */
export function ambiguityOf(sent: string): string | undefined {
  if (dotSegment.test(sent)) return 'the path has "." or ".." as a segment';
  if (new RegExp(`${separator}{9}`, 'i').test(sent)) return 'the path has nine or more slashes in a row';
  return blankDirectory.test(sent) ? 'a directory in the path has a blank name' : undefined;
}

/** Whether a backend may take a path for that of a route, although it isn't written like it. */
export function isOtherSpelling(sent: string, { path = '/', exact, public: isPublic }: SiteRoute): boolean {
  if (sent === path || (!exact && (path === '/' || sent.startsWith(`${path}/`)))) return false;
  // Segment by segment, because one pattern for the whole path could backtrack for long.
  let rests = [decoded(sent)];
  for (const segment of path.split('/').filter(Boolean)) {
    const letters = [...segment]
      .map((letter) => `(?:[${letter.replace(/[\\\]^]/, '\\$&')}]|%[0-9a-f]{2})`)
      .join('');
    const patterns = ['[^/]*', `[^]*?(?=${looseSeparator}|$)`].map(
      (parameter) => new RegExp(String.raw`^${looseSeparator}+${letters}[.\t-\r ]*(?:;${parameter})?`, 'i'),
    );
    const after = (rest: string) => patterns.flatMap((one) => (one.test(rest) ? rest.replace(one, '') : []));
    rests = [...new Set(rests.flatMap(after))];
  }
  const slashes = path.endsWith('/') ? '+' : isPublic ? '{0}' : '*';
  const end = exact ? `^${looseSeparator}${slashes}(?:$|[?#]|;[^/]*$)` : `^(?:$|[?#]|${looseSeparator})`;
  return rests.some((rest) => new RegExp(end, 'i').test(rest));
}

/** The path that the backend gets from a route with `rewrite`. What follows the route's path stays as it was sent. */
export function rewritten(sent: string, { path = '/', exact }: SiteRoute, rewrite: string): string {
  if (exact) return rewrite;
  const segments = path.split('/').filter(Boolean).length;
  const slash = rewrite.endsWith('/') ? '(?:/|%2f)?' : '';
  const prefix = new RegExp(`^(?:(?:/|%2f)+(?:(?!%2f)[^/])+){${segments}}${slash}`, 'i');
  return rewrite + sent.replace(prefix, '');
}
