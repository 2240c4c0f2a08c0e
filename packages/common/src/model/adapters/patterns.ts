// Regular expressions in PCRE's syntax, for both load balancers.
import type { CompiledRoute } from '../routing/routes.js';
import type { SiteRoute } from '../routing/sites.js';
import { blank, separator } from '../routing/spellings.js';

const { raw } = String;
const dotSegment = raw`${separator}(?:[.]|%(?:25)?2e){1,2}(?:[/\x5c;? ]|%(?:25)?(?:2[03f]|5c|3[bf])|\z)`;
const blankDirectory = `${separator}(?:${blank}*+(?:;|%(?:25)?3b)[^? ]*?|${blank}++)${separator}`;

/**
 * `ambiguous`: a path as it was sent, which backends may split differently. `authority`: a path in which URL parsers
 * see a host name. `host`: a valid Host header.
 */
export const patterns: Readonly<Record<'ambiguous' | 'authority' | 'host', string>> = {
  ambiguous: `(?i)^[^? ]*?(?:${dotSegment}|${separator}{9}|#|${blankDirectory})`,
  authority: raw`^/[/\x5c]`,
  host: raw`(?![.]|.*[.][.])(?:[A-Za-z0-9_.-]+|\[[0-9A-Fa-f:.]+\])(?::[0-9]*)?\z`,
};

/** Matches "SENT DECODED" if the decoded path may mean the route's path, but it wasn't sent that way. */
export function otherSpellingPattern({ path, exact, public: isPublic }: CompiledRoute): string {
  const slashes = raw`(?:[/\x5c]++|%2f|%5c){1,17}+`;
  const segments = (path.match(/[^/]+/g) ?? []).map((segment) => {
    const letters = segment.replace(/./g, (letter) => `(?:${letter.replace('.', '[.]')}|%..)`);
    return raw`${slashes}${letters}[.\s]*+(?:;[^/\x5c]*+)?`;
  });
  const publicEnd = path.endsWith('/') ? raw`${slashes}(?:[;?#]|\z)` : raw`(?:[?#]|\z)`;
  const exactEnd = isPublic ? publicEnd : raw`(?:${slashes})?(?:[;?#]|\z)`;
  const end = exact ? exactEnd : raw`(?:[/\x5c?#]|%2f|%5c|\z)`;
  return raw`(?s)^(?!\Q${path}\E[${exact ? '' : '/'}? ])\S*+ (?i)${segments.join('')}${end}`;
}

/** What a route's `rewrite` does to requests, and to the backend's redirects. */
export interface Rewrite {
  readonly id: string;
  readonly to: string;
  /** Matches the path as it was sent, however it spells the prefix. Its group has the rest. */
  readonly sent: string;
  /** The same for the decoded path. */
  readonly decoded: string;
  /** For X-Forwarded-Prefix. */
  readonly prefix?: string;
  /** `pattern` matches "ID HOST LOCATION" if a redirect needs `path` between its groups 2 and 3. */
  readonly back?: { readonly pattern: string; readonly path: string };
}

/** Undefined if the route has no `rewrite`. */
export function compileRewrite(
  { path = '/', exact, rewrite: to }: SiteRoute,
  id: string,
): Rewrite | undefined {
  if (to === undefined) return undefined;
  const [outside, inside] = [path.replace(/\/$/, ''), to.replace(/(?<!\/)\/+$/, '')];
  const hasSlash = to.endsWith('/');
  const prefix = `(?:(?:/|%2f)++(?:(?!%2f)[^/?])++){${outside.split('/').length - 1}}`;
  const sent = `(?i)^${exact ? '[^?]*' : prefix + (hasSlash ? '(?:/|%2f)?' : '')}(.*)$`;
  const decoded = `^${(exact ? path : outside).replaceAll('.', '[.]')}${hasSlash ? '/?' : ''}(.*)$`;
  if (exact || inside === outside) return { id, to, sent, decoded };
  const pattern = [
    raw`^${id} (\S*) ((?i:https?:)?//(?i:\1)(?::80|:443)?|(?=/(?![/\x5c])))`,
    inside.startsWith(`${outside}/`) ? '' : raw`(?!\Q${outside}\E(?:[/?#]|$))`,
    raw`\Q${inside}\E(?=[/?#]|$)${outside === '' ? raw`[/\x5c]*` : ''}(.*)$`,
  ].join('');
  return { id, to, sent, decoded, back: { pattern, path }, ...(inside === '' && { prefix: outside }) };
}
