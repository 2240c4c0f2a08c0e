import { meantOrKnown } from '../../base/config/nearest.js';
import type { Backend, BalancerParams } from '../routing/sites.js';

/** What the checks of a load balancer know. */
export interface CheckContext {
  readonly params: BalancerParams;
  /** The names in the spec. */
  readonly services: readonly string[];
  readonly isHaproxy: boolean;
}

/** Lines in the format of a blueprint's `checks`: `PLACE: MESSAGE`. */
export type Mistakes = Generator<string>;

/** `port`: for the advice if a service has that name. */
export function* unknownBackend(
  { params: { backends = {} }, services }: CheckContext,
  at: string,
  name: string,
  port?: string,
): Mistakes {
  if (Object.hasOwn(backends, name)) return;
  const advice = `. To use that service, add it to backends: ${name}: { service: ${name}, port: ${port} }`;
  yield `${at}: unknown backend "${name}"${meantOrKnown(name, Object.keys(backends))}${port && services.includes(name) ? advice : ''}`;
}

/** For the name of a backend in a virtual host. */
export function* httpBackendMistakes(
  context: CheckContext,
  at: string,
  name: string,
  port?: string,
): Mistakes {
  if (context.params.backends?.[name]?.primaryOnly)
    yield `${at}: backend "${name}" has primaryOnly, which only works for tcp`;
  yield* unknownBackend(context, at, name, port);
}

/** For an entry of the parameter `backends`. */
export function* backendMistakes(context: CheckContext, name: string, backend: Backend): Mistakes {
  const { tls, mirror, checkHost, checkPath, checkPort, primaryOnly } = backend;
  const at = `backends.${name}`;
  yield* serverMistakes(context, name, backend);
  if (tls?.ca === 'cluster' && !tls.clientCertificate)
    yield `${at}.tls.ca: the cluster's CA comes with a certificate; also set clientCertificate: { certificate: NAME }`;
  if (mirror && context.isHaproxy)
    yield `${at}.mirror: haproxy can't mirror requests; use split, or the blueprint nginx-lb`;
  else if (mirror) yield* unknownBackend(context, `${at}.mirror.backend`, mirror.backend);
  if (checkHost && !checkPath) yield `${at}.checkHost: needs checkPath`;
  if (primaryOnly && !checkPath)
    yield `${at}.primaryOnly: needs checkPath, which only the primary answers with 2xx`;
  if (!context.isHaproxy && (checkPath || checkPort))
    yield `${at}.${checkPath ? 'checkPath' : 'checkPort'}: nginx-lb doesn't check servers by itself; remove this, or use the blueprint haproxy`;
}

function* serverMistakes({ services }: CheckContext, name: string, backend: Backend): Mistakes {
  const { service, port, servers, weights } = backend;
  const at = `backends.${name}`;
  if (service && servers) yield `${at}.servers: backend "${name}" has both service and servers; keep one`;
  else if (service) {
    if (!services.includes(service))
      yield `${at}.service: unknown service "${service}"${meantOrKnown(service, services)}`;
    if (!port) yield `${at}: backend "${name}" needs port: the TCP port of service "${service}" on its nodes`;
  } else if (!servers) yield `${at}: backend "${name}" needs service and port, or servers`;
  else if (port || weights)
    yield `${at}: port and weights are for a service; each of the servers has its own address and weight`;
}
