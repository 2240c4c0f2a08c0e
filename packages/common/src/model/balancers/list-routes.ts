import { isMapping } from '../../base/config/is-mapping.js';
import { getOrAdd } from '../../base/maps.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { schemaAt } from '../blueprint/schema-places.js';
import { mainPort } from '../manifest/backend-ports.js';
import type { NodePlace } from '../manifest/resolve-params.js';
import { limitsOf } from '../routing/rate-limits.js';
import type { ListedBackend, ListedRoute, ListedRule, RouteList } from '../routing/route-views.js';
import { applicationRoutes, type CompiledRoute } from '../routing/routes.js';
import type { Backend, BalancerParams, TcpListener, VirtualHost } from '../routing/sites.js';
import { hasSharedCertificate, serverWords } from '../routing/trace-request.js';
import { backendRules, entryRules, limitRule } from '../routing/trace-rules.js';
import { balancersOf } from './balancers.js';

/** The result for a service that is no load balancer. */
export const noRoutes: RouteList = {
  tables: [],
  supportsHosts: false,
  supportsRules: false,
  servicePorts: {},
};

/** The virtual hosts, routes and TCP ports of a service on these nodes. It has no passwords, and no headers that are set. */
export function listRoutes(content: SpecContent, service: string, nodes: readonly NodePlace[]): RouteList {
  const { spec, blueprints } = content;
  const tables = new Map<string, { nodes: string[]; routes: ListedRoute[] }>();
  for (const { params, nodes: names } of balancersOf(content, nodes).filter(
    (one) => one.service === service,
  )) {
    const routes = [
      ...(params.sites ?? []).flatMap((site) => siteRoutes(params, site)),
      ...serviceRoutes(params),
      ...(params.tcp ?? []).flatMap((listener) => tcpRoutes(params, listener)),
    ];
    getOrAdd(tables, JSON.stringify(routes), () => ({ nodes: [], routes })).nodes.push(...names);
  }
  if (tables.size === 0) return noRoutes;
  const sites = blueprints.get(spec.services[service]?.blueprint ?? '')?.parameters['sites'];
  const loginServices = Object.entries(spec.services).flatMap(([name, { blueprint }]) =>
    kindOf(blueprints.get(blueprint)) === 'login-proxy' ? name : [],
  );
  const ports = Object.keys(spec.services).map((name) => [name, mainPort(spec, name, blueprints)]);
  return {
    tables: [...tables.values()],
    supportsHosts: sites !== undefined,
    supportsRules: schemaAt(sites, [0, 'passwords']) !== undefined,
    servicePorts: Object.fromEntries(ports.filter(([, port]) => port !== undefined)),
    ...(loginServices.length > 0 && { loginServices }),
  };
}

function siteRoutes(params: BalancerParams, site: VirtualHost): ListedRoute[] {
  const routes = applicationRoutes(site);
  return [...routes.slice(-1), ...routes.slice(0, -1)].map((route) => {
    const { origin, path, exact = false, headers = {}, shares, redirect, rewrite } = route;
    return {
      hosts: site.hosts,
      ...listenerOf(params, site.tls),
      ...(origin === 'spec' && { match: { path, exact, headers } }),
      backends: shares.map(([name, percent]) => backendView(name, params.backends?.[name], percent)),
      ...(redirect && { redirect }),
      ...(rewrite && { rewrite }),
      rules: rulesOf(site, route),
      ...(route.implied === 'route' && { isImplied: true }),
    };
  });
}

function rulesOf(site: VirtualHost, route: CompiledRoute): ListedRule[] {
  const { inForce, origin } = route;
  const open = route.public
    ? [{ rule: 'public', text: "without the virtual host's access rules, except deny" }]
    : [];
  const limits = limitsOf(site, route).map((limit) => {
    const { rule, text } = limitRule(limit);
    return { rule, text, isInherited: origin === 'spec' && !limit.isOfRoute };
  });
  const others = [
    ...open,
    ...entryRules(inForce, { method: 'GET', headers: new Map() }),
    ...backendRules(inForce),
  ].map(({ rule, text }) => ({ rule, text, isInherited: origin === 'spec' && !Object.hasOwn(route, rule) }));
  return [...others, ...limits];
}

function serviceRoutes(params: BalancerParams): ListedRoute[] {
  const { service, paths = [], backendPort = params.port ?? 0 } = params;
  if (!service) return [];
  const shared = { hosts: [], ...listenerOf(params), rules: [] };
  return [
    { ...shared, backends: [backendView(service, { service, port: backendPort })] },
    ...paths
      .toSorted((one, other) => other.path.length - one.path.length)
      .map(({ path, rewrite, ...backend }) => ({
        ...shared,
        match: { path, exact: false, headers: {} },
        backends: [backendView(backend.service, backend)],
        ...(rewrite && { rewrite }),
      })),
  ];
}

function tcpRoutes({ backends }: BalancerParams, listener: TcpListener): ListedRoute[] {
  const { listenPort: port, tls, routes = [] } = listener;
  return [...routes, { hosts: [], backend: listener.backend }].flatMap(({ hosts = [], backend }) =>
    backend === undefined
      ? []
      : {
          hosts,
          protocol: 'tcp',
          port,
          ...(tls !== undefined && { certificate: certificateName(tls) }),
          backends: [backendView(backend, backends?.[backend])],
          rules: [],
        },
  );
}

function listenerOf(
  params: BalancerParams,
  tls?: unknown,
): Pick<ListedRoute, 'protocol' | 'port' | 'certificate'> {
  if (!tls && !hasSharedCertificate(params)) return { protocol: 'http', port: params.listenPort ?? 80 };
  const certificate = certificateName(tls ?? params.tlsCertificate);
  return { protocol: 'https', port: params.tlsPort ?? 443, certificate };
}

function certificateName(tls: unknown): string {
  return isMapping(tls) ? String(tls['certificate'] ?? '') : '';
}

function backendView(name: string, backend: Backend = {}, percent = 100): ListedBackend {
  const { service } = backend;
  return { name, percent, servers: serverWords(backend), ...(service && { service }) };
}
