import type { BalancerParams, TcpListener } from '../routing/sites.js';
import { hasSharedCertificate } from '../routing/trace-request.js';
import { backendMistakes, type CheckContext, type Mistakes, unknownBackend } from './check-backends.js';
import { extraConfigMistakes } from './check-extra-config.js';
import { sitesMistakes } from './check-sites.js';

const needsProxies = 'PROXY protocol needs trustedProxies: the addresses of the load balancers that send it';

/** What the schemas of a load balancer's parameters can't check. */
export function* balancerMistakes(context: CheckContext): Mistakes {
  const { params } = context;
  const { backends = {}, sites = [], tcp = [], readyPath, healthPort } = params;
  yield* serviceMistakes(params);
  if (params.proxyProtocol && !params.trustedProxies?.length) yield `proxyProtocol: ${needsProxies}`;
  if (readyPath && readyPath === params.healthPath)
    yield `readyPath: ${readyPath} is also healthPath; choose another path, or set healthPath to ""`;
  yield* extraConfigMistakes(context);
  for (const [name, backend] of Object.entries(backends)) yield* backendMistakes(context, name, backend);
  yield* sitesMistakes(context);
  const ports = [params.listenPort, params.adminPort];
  if (hasSharedCertificate(params) || sites.some(({ tls }) => tls)) ports.push(params.tlsPort);
  if (healthPort && ports.includes(healthPort))
    yield `healthPort: this load balancer already uses port ${healthPort}`;
  for (const [index, entry] of tcp.entries()) {
    if ([...ports, healthPort].includes(entry.listenPort))
      yield `tcp.${index}.listenPort: this load balancer already uses port ${entry.listenPort}; for several TLS services on one port, use one entry with routes`;
    ports.push(entry.listenPort);
    yield* tcpMistakes(context, `tcp.${index}`, entry);
  }
}

function* serviceMistakes({
  service,
  backendPort,
  sites = [],
  tcp = [],
  paths = [],
}: BalancerParams): Mistakes {
  if (service && !backendPort)
    yield `service: missing parameter "backendPort": the TCP port of service "${service}" on its nodes`;
  if (service) return;
  if (sites.length + tcp.length === 0)
    yield 'service: there is nothing to serve; set sites, tcp, or service with backendPort';
  if (paths.length > 0) yield 'paths: paths only work together with service; in a virtual host, use routes';
  if (backendPort)
    yield "backendPort: backendPort (or port) is the port of service, which isn't set; the load balancer's own port is listenPort";
}

function* tcpMistakes(context: CheckContext, at: string, entry: TcpListener): Mistakes {
  if (entry.backend === undefined && !entry.routes) yield `${at}: a TCP service needs backend or routes`;
  if (entry.proxyProtocol && !context.params.trustedProxies?.length)
    yield `${at}.proxyProtocol: ${needsProxies}`;
  const seen = new Set<string>();
  for (const [position, { hosts = [], backend }] of entry.routes?.entries() ?? []) {
    for (const [index, host] of hosts.entries()) {
      if (seen.has(host.toLowerCase()))
        yield `${at}.routes.${position}.hosts.${index}: host name "${host}" is already used on port ${entry.listenPort}`;
      seen.add(host.toLowerCase());
    }
    yield* tcpBackendMistakes(context, `${at}.routes.${position}.backend`, backend);
  }
  yield* tcpBackendMistakes(context, `${at}.backend`, entry.backend);
}

function* tcpBackendMistakes(context: CheckContext, at: string, name: string | undefined): Mistakes {
  if (name === undefined) return;
  const { sticky, tls, mirror, hostHeader } = context.params.backends?.[name] ?? {};
  if (sticky === 'cookie' || tls || mirror || hostHeader)
    yield `${at}: backend "${name}" has settings that only work for virtual hosts (sticky: cookie, tls, hostHeader or mirror); add another backend without them`;
  yield* unknownBackend(context, at, name);
}
