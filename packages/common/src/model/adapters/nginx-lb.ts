import type { CompiledRoute } from '../routing/routes.js';
import type { BalancerParams } from '../routing/sites.js';
import {
  type BalancerModel,
  balancerModel,
  type Copied,
  type NamedRoute,
  type NamedSite,
  nameSites,
  type PrintedRoute,
} from './balancer.js';
import { parseSnippet, type Snippet } from './nginx-snippet.js';
import type { Rewrite } from './patterns.js';
import type { Policy } from './policy.js';

/** A header's name, and its value in nginx's syntax. A third entry replaces the value if there are trusted proxies. */
type HeaderRow = readonly [name: string, value: string, behindProxy?: string];

/** Only a proxy that may name the user can send these. */
const identity: readonly HeaderRow[] = [
  ['X-Forwarded-User', '""', '$shoal_forwarded_user'],
  ['X-Forwarded-Email', '""', '$shoal_forwarded_email'],
  ['X-Forwarded-Groups', '""', '$shoal_forwarded_groups'],
  ['X-Forwarded-Consumer', '""', '$shoal_forwarded_consumer'],
  ['X-Original-URL', '""', '$shoal_original_url'],
  ['X-Rewrite-URL', '""', '$shoal_rewrite_url'],
];

/** The headers for a checker, besides those that it may set itself. */
const question: readonly HeaderRow[] = [
  ...['Connection', 'Upgrade', 'Content-Length', 'X-Forwarded-Prefix'].map(removed),
  ['X-Forwarded-Method', '$request_method'],
  ['X-Forwarded-Uri', '$request_uri'],
];

/** What the templates of the blueprint `nginx-lb` print. */
export interface NginxLbModel extends BalancerModel, HeadersModel {
  readonly extraConfig: Snippet;
  readonly question: HeaderSet;
  readonly sites: readonly SiteModel[];
  readonly rewrites: boolean;
  readonly rewritesPaths: boolean;
  readonly redirectsBack: readonly NonNullable<Rewrite['back']>[];
  readonly correctsRedirects: boolean;
  readonly mirrors: boolean;
}

type HeaderSet = Readonly<Record<'lines' | 'names', readonly string[]>>;
type HeaderLines = Readonly<Record<'direct' | 'behindProxy', string>>;

interface HeadersModel {
  readonly headers: readonly (HeaderLines & { key: string })[];
  readonly serverHeaders: Record<
    'proxy' | 'grpc',
    readonly (HeaderLines & { name: string | undefined })[] | undefined
  >;
}

interface SiteModel extends Omit<NamedSite, 'site' | 'routes'> {
  readonly routes: readonly RouteModel[];
  /** By tag. */
  readonly policies: Readonly<Record<string, PolicyModel>>;
  readonly rewrites: boolean;
  /** Only present if a route does. */
  readonly splitsByCookie?: true;
  readonly hasRules: boolean;
}

interface RouteModel
  extends PrintedRoute,
    Pick<NamedRoute, 'tag' | 'split'>,
    Copied<CompiledRoute, 'origin' | 'maxBodySize' | 'stream' | 'compress'> {
  readonly splitsByCookie?: true;
  readonly pathEnd: string;
  readonly suffix: string;
  readonly startsPolicy: boolean;
  readonly backends: readonly string[];
  readonly pool: string | undefined;
}

interface PolicyModel extends Omit<Policy, 'requestHeaders' | 'responseHeaders'> {
  readonly lists: readonly string[];
  readonly sets: HeaderSet | undefined;
  readonly added: readonly string[];
  readonly hidden: readonly string[];
}

/** Compiles valid parameters. */
export function nginxLbModel(params: BalancerParams): NginxLbModel {
  const named = nameSites(params);
  const shared = balancerModel(params, named);
  const rewrites = [...shared.paths, ...named.flatMap(({ routes }) => routes)].flatMap(
    ({ rewrite }) => rewrite ?? [],
  );
  const extraConfig = parseSnippet(String(params.extraConfig ?? ''));
  const backends = Object.values(params.backends ?? {});
  // A checker may decide by a header that it also sets, so it gets the client's.
  const copied = shared.copiedHeaders.map((name): HeaderRow => [name, `$http_${name.replaceAll('-', '_')}`]);
  // The templates of versions without this parameter lack the variables.
  const passed = 'trustUserHeaders' in params ? identity : [];
  return {
    ...shared,
    ...headersModel(shared, rewrites.length > 0, extraConfig, passed),
    extraConfig,
    question: headerSet([...question, ...copied]),
    sites: named.map(siteModel),
    rewrites: rewrites.length > 0,
    rewritesPaths: shared.paths.some(({ rewrite }) => rewrite),
    redirectsBack: rewrites.flatMap(({ back }) => back ?? []),
    correctsRedirects: rewrites.length > 0 || backends.some(({ hostHeader }) => hostHeader),
    mirrors: backends.some(({ mirror }) => mirror),
  };
}

function removed(name: string): HeaderRow {
  return [name, '""'];
}

/** What a location sets, and the `names` of the server block's headers that it therefore doesn't repeat. */
function headerSet(rows: readonly HeaderRow[]): HeaderSet {
  return { lines: rows.map((row) => row.join(' ')), names: rows.map(([name]) => name.toLowerCase()) };
}

/** `headers`: for the http block. `serverHeaders`: those in force in a server block, by protocol. */
function headersModel(
  { uses, copiedHeaders }: BalancerModel,
  rewrites: boolean,
  snippet: Snippet,
  withoutRules: readonly HeaderRow[],
): HeadersModel {
  const prefix = rewrites ? '$shoal_prefix' : '';
  const rows: HeaderRow[] = [
    ['X-Real-IP', '$remote_addr'],
    ['X-Forwarded-For', '$remote_addr', '$shoal_forwarded_for'],
    ['X-Forwarded-Proto', '$scheme', '$shoal_forwarded_proto'],
    ['X-Forwarded-Host', '$shoal_host', '$shoal_forwarded_host'],
    ['X-Forwarded-Port', '$shoal_client_port', '$shoal_forwarded_port'],
    ['X-Request-ID', '$request_id'],
    ['Forwarded', '""', '"$shoal_forwarded"'],
    ['X-Forwarded-Prefix', `"${prefix}"`, `"$shoal_forwarded_prefix${prefix}"`],
  ];
  if (uses.includes('access')) {
    for (const name of ['User', 'Email', 'Groups'])
      rows.push([`X-Forwarded-${name}`, `$shoal_${name.toLowerCase()}`]);
    rows.push(...['X-Original-URL', 'X-Rewrite-URL', ...copiedHeaders].map(removed));
  } else rows.push(...withoutRules);
  const directive = (protocol: string, [name, value, behindProxy = value]: HeaderRow) => {
    const start = `${protocol}_set_header ${name}`;
    return {
      key: start.toLowerCase(),
      direct: `${start} ${value};`,
      behindProxy: `${start} ${behindProxy};`,
    };
  };
  const protocols = ['proxy', 'grpc'];
  const headers = [
    ...protocols.map((protocol) => directive(protocol, ['Host', '$shoal_host'])),
    directive('proxy', ['Connection', '$shoal_connection']),
    directive('proxy', ['Upgrade', '$shoal_upgrade']),
    ...protocols.flatMap((protocol) => rows.map((row) => directive(protocol, row))),
  ];
  const inForce = [
    ...snippet.headers.map(({ key, line }) => ({ key, direct: line, behindProxy: line })),
    ...headers.filter(({ key }) => !snippet.server.keys.includes(key)),
  ];
  const [proxy, grpc] = protocols.map((protocol) =>
    inForce.flatMap(({ key, ...lines }) =>
      key.startsWith(`${protocol}_set_header `) ? { ...lines, name: key.split(' ')[1] } : [],
    ),
  );
  return { headers, serverHeaders: { proxy, grpc } };
}

function siteModel({ number, uses, redirectsToHttps, spellings, routes }: NamedSite): SiteModel {
  const located = new Set<string>();
  const routeModel = ({ route, id, tag, policy, rewrite, split, splitsByCookie }: NamedRoute): RouteModel => {
    const { position, path, exact, origin, backend, splitBy, redirect, redirectStatus, keepPath } = route;
    const { maxBodySize, stream, compress } = route.inForce;
    // Routes with the same tag share the named locations of a backend.
    const backends = route.shares.map(([name]) => name).filter((name) => !located.has(`${name}@${tag}`));
    for (const name of backends) located.add(`${name}@${tag}`);
    const below = path === '/' ? '' : '(/|\\z)';
    return {
      ...{
        id,
        position,
        origin,
        path,
        pathEnd: exact ? '\\z' : below,
        hasHeaders: route.headers !== undefined,
      },
      ...{ tag, suffix: tag && `_${tag}`, startsPolicy: policy !== undefined, maxBodySize, stream, compress },
      ...{ rewrite, backends, splitBy, redirect, redirectStatus, keepPath },
      split: split?.filter(({ percent }) => percent > 0),
      ...(splitsByCookie && { splitsByCookie }),
      pool: split ? `$shoal_split_${id}` : backend && `${backend}_pool`,
    };
  };
  const policies = routes.flatMap(({ policy, tag, route }) =>
    policy ? [[tag, policyModel(policy, tag, route.origin === 'login')]] : [],
  );
  return {
    ...{ number, uses, redirectsToHttps, spellings, routes: routes.map(routeModel) },
    policies: Object.fromEntries(policies),
    rewrites: routes.some(({ rewrite }) => rewrite),
    ...(routes.some((route) => route.splitsByCookie) && { splitsByCookie: true }),
    hasRules: uses.length > 0 || policies.length > 0,
  };
}

/** `sets`: the headers of requests. `added` and `hidden`: those of answers. */
function policyModel(
  { requestHeaders, responseHeaders, networks, ...policy }: Policy,
  tag: string,
  isLoginPage: boolean,
): PolicyModel {
  const { checker, hsts, cors } = policy;
  const sets = requestHeaders.map(
    ({ name, value }): HeaderRow => [name, value ? `$shoal_value_${value}` : '""'],
  );
  for (const [index, name] of checker?.copyHeaders.entries() ?? []) sets.push([name, `$shoal_copy_${index}`]);
  if (isLoginPage) sets.push(['X-Auth-Request-Redirect', '$shoal_return']);
  const quoted = (text: string): string =>
    `"${text.replace(/[\\"]/g, '\\$&').replaceAll('$', '$&{shoal_dollar}')}"`;
  const replaced = responseHeaders.map(({ name, value }) => ({ name, value: value && quoted(value) }));
  const isOpen = cors?.origins.includes('*');
  if (hsts) replaced.push({ name: 'Strict-Transport-Security', value: `$shoal_hsts_${tag}` });
  if (cors)
    replaced.push({ name: 'Access-Control-Allow-Origin', value: isOpen ? '*' : `$shoal_origin_${tag}` });
  const added = replaced.flatMap(({ name, value }) => (value ? `${name} ${value}` : []));
  if (cors && !isOpen) added.push('Vary Origin');
  if (checker) added.push('Set-Cookie $shoal_cookie');
  if (checker?.isLogin) added.push(...[0, 1, 2].map((part) => `Set-Cookie $shoal_cookie_${part}`));
  return {
    ...{ ...policy, added, lists: Object.keys(networks), networks },
    sets: sets.length > 0 ? headerSet(sets) : undefined,
    hidden: replaced.map(({ name }) => name),
  };
}
