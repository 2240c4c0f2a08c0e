import { type BalancerParams, isGuarded, withSlash } from '../routing/sites.js';
import type { CheckContext, Mistakes } from './check-backends.js';

const sections =
  /^(global|defaults|frontend|backend|listen|peers|resolvers|userlist|cache|ring|mailers|program|http-errors)$/;

/** What in `extraConfig` wouldn't work together with Shoal's own settings. */
export function* extraConfigMistakes({ params, isHaproxy }: CheckContext): Mistakes {
  const text = String(params.extraConfig ?? '');
  const { protection = {} } = params;
  const limits = isHaproxy ? ['track-sc0', 'track-sc1'] : ['limit_req', 'limit_conn'];
  if (
    Object.keys(protection).length > 0 &&
    protection.mode !== 'off' &&
    limits.some((word) => text.includes(word))
  )
    yield `protection: protection can't work together with ${limits.join(' or ')} in extraConfig; remove those, or set protection.mode to "off"`;
  const lines = text.split('\n').filter((line) => !line.trim().startsWith('#'));
  if (!isHaproxy) yield* nginxMistakes(params, lines.join('\n'), text.split(/[\s;{}]+/));
  else for (const line of lines) yield* haproxyMistakes(params, line);
}

function* haproxyMistakes({ paths = [] }: BalancerParams, line: string): Mistakes {
  const words = line.trim().split(/\s+/);
  if (sections.test(words[0] ?? ''))
    yield `extraConfig: "${words[0]}" starts a new section, which would take Shoal's later rules out of the frontend; use only lines for a frontend`;
  else if (words[0] === 'http-request' && words[1] === 'allow')
    yield `extraConfig: "http-request allow" skips Shoal's later rules, which choose the backend; use "http-request deny unless CONDITION"`;
  else if (/path|url/.test(line))
    for (const [index, { path, rewrite }] of paths.entries())
      if (rewrite && words.some((word) => `${word.replaceAll('^', '')}/`.startsWith(`${path}/`)))
        yield `extraConfig: paths[${index}] rewrites ${path} before extraConfig sees it; match the new path, or use a virtual host with routes`;
}

function* nginxMistakes(params: BalancerParams, code: string, words: readonly string[]): Mistakes {
  if (code.includes('proxy_params'))
    yield "extraConfig: proxy_params repeats headers that Shoal sets, and passes on the client's own X-Forwarded-For; remove that include";
  for (const statement of code.replace(/["']/g, '').split(/[;{}\n]/)) {
    const [, modifier, prefix] = /^location\s*(\^~)?\s*(\/\S*)$/.exec(statement.trim()) ?? [];
    if (prefix !== undefined) yield* locationMistakes(params, prefix, modifier !== undefined);
  }
  if (!params.sites?.some(isGuarded)) return;
  if (words.includes('satisfy'))
    yield 'extraConfig: "satisfy" could let requests pass the access rules; remove it';
  else if (words.includes('location'))
    yield "extraConfig: a location wins over routes, so their access rules wouldn't hold there; replace it with a route";
}

function* locationMistakes(
  { paths = [], sites = [] }: BalancerParams,
  prefix: string,
  beatsRoutes: boolean,
): Mistakes {
  for (const [index, { path }] of paths.entries())
    if (path.startsWith(prefix))
      yield `extraConfig: "location ${prefix}" doesn't apply to ${path}, because paths[${index}] wins; write "location ~ ^${prefix}" to replace that path`;
  const route = sites
    .flatMap(({ routes = [] }) => routes.filter(({ headers }) => !headers))
    .find(
      ({ path = '/', exact }) => path.startsWith(prefix) || (!exact && prefix.startsWith(withSlash(path))),
    );
  if (route && !beatsRoutes)
    yield `extraConfig: "location ${prefix}" doesn't apply where the route ${route.path ?? '/'} matches; write "location ^~ ${prefix}" to replace the route there`;
}
