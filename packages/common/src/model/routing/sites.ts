/*
 * The parameters of the built-in load balancers that decide about a request, as in blueprints/shared/balancers.
 * `readBalancerParams` checks that a service's values have these types. Those that nothing reads are `unknown`.
 */

type Names<Value> = Readonly<Record<string, Value>>;

/** A maintenance page. */
export interface MaintenancePage {
  readonly enabled: boolean;
  readonly message?: string;
  readonly except?: readonly string[];
}

/** The command that turns the page of a virtual host, or of a route as `HOST/PATH`, on or off. */
export function maintenanceCommand(enabled: boolean, place: string): string {
  return `shoal route maintenance ${enabled ? 'on' : 'off'} ${place.includes('*') ? `'${place}'` : place}`;
}

/** Bearer tokens of an OpenID provider. */
export interface TokenRule {
  readonly issuer: string;
  readonly audience: string;
  /** The one that names the consumer. Default `azp`. */
  readonly claim?: string;
  readonly keysUrl?: string;
}

/** Which consumers get in, and how they prove their names. */
export interface ConsumerRule {
  /** Names, or `*`. */
  readonly allow: readonly string[];
  /** Default true. */
  readonly keys?: boolean;
  /** Default `X-Api-Key`. */
  readonly keyHeader?: string;
  readonly tokens?: TokenRule;
}

/** Requests a second, on all nodes of a load balancer together. */
export interface RateLimit {
  readonly perSecond?: number;
  readonly perConsumer?: number;
  /** In place of `perConsumer`. */
  readonly consumers?: Names<number>;
}

/** The rules of a virtual host or a route. */
export interface Rules {
  readonly allow?: readonly string[];
  readonly deny?: readonly string[];
  readonly passwords?: Names<unknown>;
  readonly clientCertificates?: readonly string[];
  readonly login?: { readonly backend: string; readonly groups?: readonly string[] };
  readonly forwardAuth?: {
    readonly backend: string;
    readonly path?: string;
    readonly copyHeaders?: readonly string[];
  };
  readonly consumers?: ConsumerRule;
  /** A route's limit applies besides that of its virtual host: see `limitsOf`. */
  readonly rateLimit?: RateLimit;
  readonly requestHeaders?: Names<unknown>;
  readonly responseHeaders?: Names<unknown>;
  readonly hsts?: { readonly days: number; readonly subdomains?: boolean; readonly preload?: boolean };
  readonly cors?: {
    readonly origins: readonly string[];
    readonly methods?: readonly string[];
    readonly headers?: readonly string[];
    readonly exposeHeaders?: readonly string[];
    readonly credentials?: boolean;
  };
  readonly compress?: boolean;
  readonly maxBodySize?: string;
  readonly readTimeout?: string;
  readonly stream?: boolean;
  readonly maintenance?: MaintenancePage;
}

/** Which requests a route is for. */
export interface RouteMatch {
  /** Default `/`. */
  readonly path?: string | undefined;
  readonly exact?: boolean | undefined;
  readonly headers?: Names<string>;
}

/** Where requests go. */
export interface Destination {
  readonly backend?: string | undefined;
  readonly split?: Names<number> | undefined;
  readonly splitBy?: unknown;
  readonly redirect?: string | undefined;
  readonly redirectStatus?: number | undefined;
  readonly keepPath?: boolean | undefined;
}

/** A route of a virtual host. */
export interface SiteRoute extends RouteMatch, Destination, Rules {
  readonly rewrite?: string;
  readonly public?: boolean;
  /** `adminNetworks` has added this route, or has set its `allow`. No spec can have this key. */
  readonly implied?: 'route' | 'allow';
}

/** A virtual host: an entry of the parameter `sites`. */
export interface VirtualHost extends Destination, Rules {
  readonly hosts: readonly string[];
  readonly tls?: unknown;
  readonly tlsRedirect?: boolean;
  readonly clientCa?: unknown;
  readonly routes?: readonly SiteRoute[];
}

/** An entry of the parameter `backends`. */
export interface Backend
  extends Partial<
    Record<'weights' | 'sticky' | 'readTimeout' | 'primaryOnly' | `check${'Host' | 'Path' | 'Port'}`, unknown>
  > {
  readonly service?: string;
  readonly port?: number;
  readonly servers?: readonly { readonly address: string }[];
  readonly hostHeader?: string;
  readonly tls?: { readonly ca?: unknown; readonly clientCertificate?: unknown };
  readonly mirror?: { readonly backend: string };
}

/** An entry of the parameter `tcp`. */
export interface TcpListener {
  readonly listenPort: number;
  readonly backend?: string;
  readonly tls?: unknown;
  readonly proxyProtocol?: unknown;
  readonly routes?: readonly { readonly hosts?: readonly string[]; readonly backend?: string }[];
}

/** Older versions of the blueprints lack some of these. */
export type BalancerParams = Partial<{
  readonly listenPort: number;
  readonly tlsPort: number;
  readonly tlsCertificate: unknown;
  readonly tlsCertificates: readonly { readonly serverName?: unknown }[];
  readonly adminPort: number;
  readonly healthPort: number;
  readonly serverName: unknown;
  readonly proxyProtocol: unknown;
  readonly trustedProxies: readonly unknown[];
  readonly trustUserHeaders: unknown;
  readonly protection: { readonly mode?: unknown };
  readonly tlsRedirect: boolean;
  readonly clientCa: unknown;
  readonly splitCookie: unknown;
  readonly healthPath: string;
  readonly readyPath: string;
  readonly maxBodySize: string;
  readonly lostTimeout: unknown;
  readonly readTimeout: unknown;
  readonly retryOnTimeout: unknown;
  readonly holdTimeout: unknown;
  readonly extraConfig: unknown;
  readonly service: string;
  readonly backendPort: number;
  readonly port: number;
  readonly paths: readonly { path: string; service: string; port: number; rewrite?: string }[];
  readonly backends: Names<Backend>;
  readonly sites: readonly VirtualHost[];
  readonly tcp: readonly TcpListener[];
}>;

/** The rules that decide who gets in, in the order in which they are checked. */
export const accessRules = [
  'deny',
  'allow',
  'clientCertificates',
  'passwords',
  'consumers',
  'login',
  'forwardAuth',
] as const;

/** All rules. */
export const ruleNames: readonly (keyof Rules)[] = [
  ...accessRules,
  ...(['requestHeaders', 'responseHeaders', 'hsts', 'cors', 'compress'] as const),
  ...(['maxBodySize', 'readTimeout', 'stream', 'maintenance', 'rateLimit'] as const),
];

/** The routes of a virtual host or a TCP listener, and then that one itself. */
export function levelsOf<Own, Route>(owner: Own & { readonly routes?: readonly Route[] }): (Own | Route)[] {
  return [...(owner.routes ?? []), owner];
}

/** Whether it or one of its routes has an access rule. */
export function isGuarded(site: VirtualHost): boolean {
  return levelsOf(site).some(hasAccessRule);
}

/** For a size such as `512k`. */
export function bytesOf(size: string): number {
  return Number.parseInt(size, 10) * 1024 ** ('kmg'.indexOf(size.slice(-1).toLowerCase()) + 1);
}

/** How all paths below this one begin. */
export function withSlash(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}

/** Whether it sets an access rule itself. */
export function hasAccessRule(rules: Rules): boolean {
  return accessRules.some((name) => rules[name] !== undefined);
}

/** The name in a Host header: in lower case, without port and final dot. */
export function hostName(header: string): string {
  return header.toLowerCase().replace(/:\d*$/, '').replace(/\.$/, '');
}

/** The virtual host for a result of `hostName`, and its name that matches: an exact one, or the longest wildcard. */
export function siteFor<Site extends Pick<VirtualHost, 'hosts'>>(
  sites: readonly Site[],
  name: string,
): { readonly site: Site; readonly host: string } | undefined {
  let best: { site: Site; host: string } | undefined;
  for (const site of sites) {
    for (const host of site.hosts) {
      const lower = host.toLowerCase();
      if (lower === name) return { site, host };
      const isBelow = lower.startsWith('*.') && name.endsWith(lower.slice(1));
      if (isBelow && host.length > (best?.host.length ?? 0)) best = { site, host };
    }
  }
  return best;
}

/** Whether a route is for this decoded and normalized path. */
export function coversPath({ path = '/', exact }: RouteMatch, read: string): boolean {
  if (exact === true) return read === path;
  return path === '/' || read === path || read.startsWith(withSlash(path));
}

/** The first route that matches. `headers`: by names in lower case. */
export function routeFor<Route extends RouteMatch>(
  routes: readonly Route[],
  read: string,
  headers: ReadonlyMap<string, string>,
): Route | undefined {
  return routes.find(
    (route) =>
      coversPath(route, read) &&
      Object.entries(route.headers ?? {}).every(([name, value]) => headers.get(name.toLowerCase()) === value),
  );
}

/** Whether a text from `readBalancerParams` has a part whose value isn't known. */
export function hasReference(value: string): boolean {
  return /\{ (secret|address|host|certificate|signingKey): /.test(value);
}
