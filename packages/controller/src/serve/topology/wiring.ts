import {
  type BalancerParams,
  type Blueprint,
  balancerParamsOf,
  type DocumentPath,
  type Edge,
  getOrAdd,
  isBalancer,
  levelsOf,
  mainPort,
  type Params,
  type Pool,
  poolsAmong,
  resolveEachLayer,
  type ServiceSpec,
  type SpecContent,
  serviceGraph,
  type TopologyEdge,
} from '@shoal/common';

/** A service of the spec, or servers as `host:port`. */
export type Destination = { readonly service: string } | { readonly addresses: readonly string[] };

/** Something that a service uses. */
export interface Link {
  readonly to: Destination;
  readonly kind: TopologyEdge['kind'];
  /** The address may mean anything, so it only counts if a service of the cluster listens there. */
  readonly isGuess?: boolean;
}

/** A virtual host or a port of a load balancer. */
export interface Listener {
  /** Empty: any name at `port`. */
  readonly hosts: readonly string[];
  readonly port?: number | undefined;
  readonly kind: 'http' | 'tcp';
  readonly links: readonly Link[];
}

/** A service as the map draws it: its edges in the graph of services, its entries, and the addresses in its texts. */
export interface Wiring {
  readonly spec: ServiceSpec;
  readonly blueprint: Blueprint | undefined;
  /** A load balancer, or any other service that passes requests on, such as a gateway. */
  readonly forwardsRequests: boolean;
  readonly mainPort: number | undefined;
  readonly ports: readonly number[];
  /** Those of its local proxy too. */
  readonly pools: readonly Pool[];
  /** The services that it only reaches through its local proxy. */
  readonly called: ReadonlySet<string>;
  readonly listeners: readonly Listener[];
  /** Of several links to one destination, the first has the most exact kind. */
  readonly links: readonly Link[];
}

const known = new WeakMap<object, ReadonlyMap<string, Wiring>>();

/** The wiring of all services by name. It is computed once for each spec. */
export function wiringOf(content: SpecContent): ReadonlyMap<string, Wiring> {
  return getOrAdd(known, content.spec, () => {
    const services = Object.entries(content.spec.services);
    return new Map(services.map(([name, spec]) => [name, wire(name, spec, content)]));
  });
}

function wire(name: string, spec: ServiceSpec, content: SpecContent): Wiring {
  const { blueprints } = content;
  const graph = serviceGraph(content);
  const pools = poolsAmong(graph.from(name));
  const blueprint = blueprints.get(spec.blueprint);
  const layers = blueprint ? resolveEachLayer(blueprint, spec).map(({ params }) => params) : [];
  const routing = balancerParamsOf({ spec: { services: { [name]: spec } }, blueprints });
  const listeners = routing.flatMap(listenersOf);
  const port = mainPort(content.spec, name, blueprints);
  const routed = listeners.flatMap(({ links }) => links);
  const calls = pools.filter(({ isCall }) => isCall);
  const balanced = new Set(pools.filter(({ isCall }) => !isCall).map(({ service }) => service));
  const links = [
    ...routed.filter(({ kind }) => kind === 'http'),
    ...routed,
    ...(routing.length > 0 ? [] : linksOf(graph.from(name, 'backend'), 'http')),
    ...linksOf(graph.from(name, 'call', 'address').filter(passesRequestsOn), 'http'),
    ...(routing.length > 0 ? [] : linksOf(graph.from(name, 'named'), 'needs')),
    ...(routing.length > 0 ? [] : layers.flatMap((params) => mentionedLinks(params, []))),
    ...linksOf(graph.from(name, 'call', 'address'), 'needs'),
    ...linksOf(graph.from(name, 'needs'), 'needs'),
  ];
  return {
    spec,
    blueprint,
    forwardsRequests: isBalancer(blueprint) || links.some(({ kind }) => kind === 'http'),
    mainPort: port,
    ports: [
      ...(port === undefined ? [] : [port]),
      ...layers.flatMap(ownPorts),
      ...routing.flatMap(({ tcp = [] }) => tcp.map(({ listenPort }) => listenPort)),
    ],
    pools,
    called: new Set(calls.map(({ service }) => service).filter((service) => !balanced.has(service))),
    listeners,
    // Calls alone don't make a service a gateway.
    links: [
      ...links.filter(({ kind }) => kind !== 'needs'),
      ...calls.map(({ service, protocol }) => linkTo(service, protocol === 'tcp' ? 'tcp' : 'http')),
      ...links.filter(({ kind }) => kind === 'needs'),
    ],
  };
}

function linkTo(service: string, kind: Link['kind']): Link {
  return { to: { service }, kind };
}

function linksOf(edges: readonly Edge[], kind: Link['kind']): Link[] {
  return edges.map(({ to }) => linkTo(to, kind));
}

/** Whether an address is that of a gateway's backend. */
function passesRequestsOn({ path, reference }: Edge): boolean {
  return isUpstream(path) || (reference?.via !== undefined && path.at(-1) === 'service');
}

function ownPorts(params: Params): number[] {
  return Object.entries(params).flatMap(([key, value]) =>
    /^port$|(?<!^backend|^check)Port$/.test(key) && typeof value === 'number' ? value : [],
  );
}

function listenersOf(params: BalancerParams): Listener[] {
  const { backends = {}, sites = [], tcp = [], paths = [], listenPort, tlsPort, tlsCertificate } = params;
  const linksTo = (names: readonly (string | undefined)[], kind: Link['kind']): Link[] =>
    names.flatMap((name) => {
      const { service, servers = [] } = backends[name ?? ''] ?? {};
      if (service) return linkTo(service, kind);
      return servers.length === 0 ? [] : { to: { addresses: servers.map(({ address }) => address) }, kind };
    });
  const hosts = sites.map((site): Listener => {
    const links = levelsOf(site).flatMap(({ backend, split = {}, login, forwardAuth }) => [
      ...linksTo([backend, ...Object.keys(split)], 'http'),
      ...linksTo([login?.backend, forwardAuth?.backend], 'auth'),
    ]);
    return { hosts: site.hosts, kind: 'http', links };
  });
  const ports = tcp.map((listener): Listener => {
    const links = levelsOf(listener).flatMap(({ backend }) => linksTo([backend], 'tcp'));
    return { hosts: [], port: listener.listenPort, kind: 'tcp', links };
  });
  const links = [params, ...paths].flatMap(({ service }) => (service ? linkTo(service, 'http') : []));
  const anyHost: Listener = { hosts: [], port: tlsCertificate ? tlsPort : listenPort, kind: 'http', links };
  return [...hosts, ...(links.length > 0 ? [anyHost] : []), ...ports];
}

/** Where gateways and proxies list the servers behind them. */
function isUpstream(path: DocumentPath): boolean {
  return /(^|\/)(upstreams?(\/|$)|hosts?\/\d)/.test(path.join('/'));
}

const defaultPorts = new Map(
  Object.entries({
    http: 80,
    https: 443,
    ldap: 389,
    ldaps: 636,
    mysql: 3306,
    postgres: 5432,
    postgresql: 5432,
    redis: 6379,
    rediss: 6379,
  }),
);

/** `address` is `host:port`; undefined if the text is neither that nor a URL. */
export function serverIn(text: string): { scheme: string; address: string | undefined } {
  const [, scheme = '', host, port = defaultPorts.get(scheme)] =
    /^(?:([a-z:+]+):\/\/(?:.*@)?)?([\w.-]+|\[[\da-f:]+\])(?::(\d+))?(?:[/?][^@]*)?$/.exec(text) ?? [];
  return { scheme, address: host === undefined || port === undefined ? undefined : `${host}:${port}` };
}

/** Addresses that parameters have as plain text. Of a URL, only host and port are kept. */
function mentionedLinks(value: unknown, path: DocumentPath): Link[] {
  if (typeof value === 'object' && value !== null) {
    const { url } = value as Params;
    if (Array.isArray(url))
      return mentionedLinks(url.map((part) => (typeof part === 'string' ? part : '*')).join(''), path);
    return Object.entries(value).flatMap(([key, inner]) => mentionedLinks(inner, [...path, key]));
  }
  if (typeof value !== 'string') return [];
  const { scheme, address } = serverIn(value);
  if (address === undefined) return [];
  const to = { addresses: [address] };
  const isHttp = /^(https?)?$/.test(scheme);
  if (isHttp && isUpstream(path)) return [{ to, kind: 'http' }];
  if (path.at(-1) === 'issuer') return [{ to, kind: 'auth' }];
  if (!isHttp && defaultPorts.has(scheme)) return [{ to, kind: 'needs' }];
  // Other URLs are often the service's own public address, or those of its clients.
  return path[0] === 'environment' ? [{ to, kind: 'needs', isGuess: true }] : [];
}
