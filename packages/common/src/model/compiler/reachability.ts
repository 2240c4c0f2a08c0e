import { listed } from '../../base/text/listed.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import type { ManifestFirewall } from '../manifest/manifest.js';
import { knownPoolsOf, type Pool } from '../references/pools.js';
import { type NodePlace, paramLayers, runsOn } from '../manifest/resolve-params.js';
import { addressReferences } from '../references/address-references.js';
import type { Spec } from '../spec/spec.js';
import { withNeed } from './logins.js';

/** A mistake in a service's `reachableFrom`. */
export interface ReachabilityMistake {
  readonly service: string;
  readonly message: string;
}

function poolsFor(service: string, spec: Spec, blueprints: BlueprintSet): Pool[] {
  const pools = knownPoolsOf(spec, blueprints);
  return pools.filter((pool) => pool.service === service && pool.balancer !== service && !pool.isCall);
}

function closedServices({ services }: Spec): string[] {
  return Object.keys(services).filter((name) => services[name]?.reachableFrom === 'balancers');
}

/** What `reachableFrom: balancers` means for the nodes of a service. Undefined: it doesn't have that setting. */
export function firewallOf(
  service: string,
  spec: Spec,
  blueprints: BlueprintSet,
): ManifestFirewall | undefined {
  const own = spec.services[service];
  if (own?.reachableFrom !== 'balancers') return undefined;
  const pools = poolsFor(service, spec, blueprints);
  // The main port stays closed after the last load balancer is gone.
  const ports = new Set([mainPort(spec, service, blueprints) ?? [], pools.map(({ port }) => port)].flat());
  for (const { params } of paramLayers(own))
    if (Number(params['surgePort']) > 0) ports.add(Number(params['surgePort']));
  // Peers may replicate through the port that clients use.
  const peers = blueprints.get(own.blueprint)?.peers === undefined ? [] : [service];
  const services = [...new Set([...pools.map(({ balancer }) => balancer), ...peers])].sort();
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

/** Where the setting would do nothing, or lock out a service. `unable`: the nodes that can't enforce it. */
export function reachabilityMistakes(
  spec: Spec,
  blueprints: BlueprintSet,
  unable: readonly NodePlace[],
): ReachabilityMistake[] {
  return closedServices(spec).flatMap((service) => {
    const { ports = [], services: admitted = [] } = firewallOf(service, spec, blueprints) ?? {};
    const lacking = unable.filter((node) => runsOn({ nodes: spec.services[service]?.nodes ?? [] }, node));
    const clients = Object.entries(spec.services)
      .filter(([name]) => !admitted.includes(name))
      .filter(([, other]) =>
        addressReferences(other, blueprints).some(
          ({ key, name, via }) => (key === 'address' || via) && name === service,
        ),
      );
    const messages = [
      ports.length === 0 &&
        'the service has no parameter listenPort or port, and no load balancer names a port of it',
      lacking.length > 0 &&
        `${listed(
          lacking.map(({ name }) => name),
          5,
        )} can't enforce this. It needs an agent of 0.3.0 or newer, systemd, and the right to change the firewall (CAP_NET_ADMIN)`,
      clients.length > 0 &&
        `this would lock out ${listed(
          clients.map(([name]) => name),
          5,
        )}, which uses { address: ${service} }. Send its requests through a load balancer, or remove this setting`,
    ];
    return messages.flatMap((message) => (message ? { service, message } : []));
  });
}
