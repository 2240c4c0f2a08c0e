import { listed } from '../../base/text/listed.js';
import type { BlueprintSet, SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { mainPort } from '../manifest/backend-ports.js';
import type { ManifestFirewall } from '../manifest/manifest.js';
import { type NodePlace, paramLayers, runsOn } from '../manifest/resolve-params.js';
import type { Pool } from '../references/pools.js';
import type { Edge } from '../references/service-edges.js';
import { poolsAmong, serviceGraph } from '../references/service-graph.js';
import type { Spec } from '../spec/spec.js';
import { withNeed } from './spec-edits.js';

/** A mistake in who may connect to a service. */
export interface ReachabilityMistake {
  readonly service: string;
  readonly key: 'reachableFrom' | 'publicPorts';
  readonly message: string;
}

type Services = Pick<Spec, 'services'>;

function poolsFor(service: string, spec: Services, blueprints: BlueprintSet): Pool[] {
  const edges = serviceGraph({ spec, blueprints }).to(service, 'backend');
  return poolsAmong(edges).filter(({ balancer }) => balancer !== service);
}

/** Blueprints that connect to the service that their parameter `service` names. */
const clientKinds: readonly BlueprintKind[] = ['key-value-client', 'directory-client'];

/** The edges by which other services connect to this one themselves. */
function usesOf(service: string, spec: Services, blueprints: BlueprintSet): Edge[] {
  const isClient = (name: string): boolean =>
    clientKinds.includes(kindOf(blueprints.get(spec.services[name]?.blueprint ?? '')));
  return serviceGraph({ spec, blueprints })
    .to(service)
    .filter(
      ({ from, path, reference }) => reference !== undefined || (path.at(-1) === 'service' && isClient(from)),
    );
}

function closedServices({ services }: Spec): string[] {
  return Object.keys(services).filter((name) => (services[name]?.reachableFrom ?? 'all') !== 'all');
}

function admits({ services }: Services, service: string, who: 'balancers' | 'callers'): boolean {
  return [who, 'balancers-and-callers'].includes(services[service]?.reachableFrom ?? '');
}

/** The callers that a service's `reachableFrom` admits. `isOpen`: all of them, whatever it says. */
export function admittedCallers(
  service: string,
  { spec, blueprints }: SpecContent,
  isOpen = false,
): string[] {
  const uses = isOpen || admits(spec, service, 'callers') ? usesOf(service, spec, blueprints) : [];
  return [...new Set(uses.map(({ from }) => from))];
}

/** What `reachableFrom` means for the nodes of a service. Undefined: its ports are open. */
export function firewallOf(
  service: string,
  spec: Services,
  blueprints: BlueprintSet,
): ManifestFirewall | undefined {
  const own = spec.services[service];
  if (own === undefined || (own.reachableFrom ?? 'all') === 'all') return undefined;
  const pools = admits(spec, service, 'balancers') ? poolsFor(service, spec, blueprints) : [];
  const uses = admits(spec, service, 'callers') ? usesOf(service, spec, blueprints) : [];
  // The main port stays closed after the last load balancer or caller is gone.
  const main = { port: mainPort(spec, service, blueprints) };
  const ports = new Set([main, ...pools, ...uses].flatMap(({ port }) => port ?? []));
  for (const { params } of paramLayers(own))
    if (Number(params['surgePort']) > 0) ports.add(Number(params['surgePort']));
  // Peers may replicate through the port that clients use.
  const peers = blueprints.get(own.blueprint)?.peers === undefined ? [] : [service];
  const clients = [...pools.map(({ balancer }) => balancer), ...uses.map(({ from }) => from)];
  const services = [...new Set([...clients, ...peers])].sort();
  return {
    ports: [...ports].sort((a, b) => a - b),
    services,
    nodes: services.flatMap((name) => [spec.services[name]?.nodes ?? []]),
  };
}

/** The spec in which load balancers need such services, so that a backend admits a new one before it sends requests. */
export function withBackendsFirst(spec: Spec, blueprints: BlueprintSet): Spec {
  return closedServices(spec)
    .flatMap((service) => poolsFor(service, spec, blueprints))
    .reduce((next, { balancer, service }) => withNeed(next, balancer, service, blueprints), spec);
}

/** Where a setting would do nothing, or lock out a service. `unable`: the nodes that can't enforce it. */
export function reachabilityMistakes(
  spec: Spec,
  blueprints: BlueprintSet,
  unable: readonly NodePlace[],
): ReachabilityMistake[] {
  const unenforced = (service: string): string | false => {
    const lacking = unable.filter((node) => runsOn({ nodes: spec.services[service]?.nodes ?? [] }, node));
    const names = lacking.map(({ name }) => name);
    return (
      names.length > 0 &&
      `${listed(names, 5)} can't enforce this. It needs systemd, and the right to change the firewall (CAP_NET_ADMIN)`
    );
  };
  const ofPorts = Object.entries(spec.services).flatMap(([service, { blueprint, publicPorts }]) => {
    const found = publicPorts && blueprints.get(blueprint);
    if (!found) return [];
    const isUnknown = found.ports === undefined && found.process.container === undefined;
    const message = isUnknown ? `blueprint "${found.name}" doesn't declare its ports` : unenforced(service);
    return message ? { service, key: 'publicPorts' as const, message } : [];
  });
  const ofClients = closedServices(spec).flatMap((service) => {
    const { ports = [], services: admitted = [] } = firewallOf(service, spec, blueprints) ?? {};
    const lockedOut = (clients: readonly (readonly [name: string, port: number | undefined])[]) => {
      const refused = clients.filter(([name, port = 0]) => !admitted.includes(name) && ports.includes(port));
      return listed([...new Set(refused.map(([name]) => name))], 5);
    };
    const callers = lockedOut(usesOf(service, spec, blueprints).map(({ from, port }) => [from, port]));
    const balancers = lockedOut(
      poolsFor(service, spec, blueprints).map(({ balancer, port }) => [balancer, port]),
    );
    const messages = [
      ports.length === 0 &&
        'the service has no parameter listenPort or port, and no load balancer or call names a port of it',
      unenforced(service),
      callers !== '' &&
        `this would lock out ${callers}, which uses { address: ${service} }. To admit callers too, write "reachableFrom: balancers-and-callers"`,
      balancers !== '' &&
        `this would lock out the load balancer ${balancers}. To admit it too, write "reachableFrom: balancers-and-callers"`,
    ];
    return messages.flatMap((message) =>
      message ? { service, key: 'reachableFrom' as const, message } : [],
    );
  });
  return [...ofClients, ...ofPorts];
}
