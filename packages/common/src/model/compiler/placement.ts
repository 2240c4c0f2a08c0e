import { getOrAdd } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { type NodePlace, servicesOn } from '../manifest/resolve-params.js';
import { namedNodes } from '../spec/rename-nodes.js';
import { orderServices } from '../spec/service-order.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';

/** Nodes that no service names only differ by their site and labels. */
const placementsIn = memoizeByIdentity((services: Spec['services']) => ({
  named: namedNodes({ services }),
  known: new Map<string, string>(),
}));

/** Returns the same text for nodes whose manifests have the same content. */
export function placementOf({ services }: Pick<Spec, 'services'>, node: NodePlace): string {
  const find = (): string =>
    servicesOn({ services }, node)
      .map((name) => placementOfService(name, services[name] ?? {}, node))
      .join();
  const { named, known } = placementsIn(services);
  const kind = node.labels ? `${node.site}/${node.labels.join()}` : node.site;
  return getOrAdd(known, named.has(node.name) ? `${kind} ${node.name}` : kind, find);
}

const ranksIn = memoizeByIdentity(
  (services: Spec['services']) => new Map(orderServices(services).map((name, rank) => [name, rank])),
);

/** The services of a node, in the order of `orderServices`. */
export function orderedServicesOn(spec: Pick<Spec, 'services'>, node: NodePlace): string[] {
  const ranks = ranksIn(spec.services);
  return servicesOn(spec, node).sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0));
}

/** Returns the same text for nodes on which a service has the same parameters. */
export function placementOfService(
  name: string,
  { perSite = {}, perNode = {} }: Pick<ServiceSpec, 'perSite' | 'perNode'>,
  node: NodePlace,
): string {
  const site = Object.hasOwn(perSite, node.site) ? node.site : null;
  return JSON.stringify([name, site, Object.hasOwn(perNode, node.name) ? node.name : null]);
}
