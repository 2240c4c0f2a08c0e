/** The existing services that a recipe can share, or must make room for. This module works in browsers. */

import { paramLayers, runsOn } from '../../model/manifest/resolve-params.js';
import { isNodeList, type NodeSelector, type ServiceSpec } from '../../model/spec/spec.js';
import { blueprintName, defaultPorts } from './ports.js';
import type { Choice } from './question.js';
import type { RecipeContext } from './recipe.js';

/** A service of the spec. */
export type NamedService = ServiceSpec & { readonly name: string };

/** The answer that asks for a service of the recipe's own. */
export const newService = 'new';

/** The answer for a backend that is no service of the cluster. */
export const outside = 'outside';

function mayOverlap(a: NodeSelector, b: NodeSelector, { nodes = [] }: RecipeContext): boolean {
  if (a === 'all' || b === 'all') return true;
  if (isNodeList(a)) return a.some((name) => mayInclude(b, name));
  if (isNodeList(b)) return b.some((name) => mayInclude(a, name));
  return a.site === undefined || b.site === undefined || a.site === b.site;

  function mayInclude(selector: NodeSelector, name: string): boolean {
    if (isNodeList(selector)) return selector.includes(name);
    const node = nodes.find((one) => one.name === name);
    return node === undefined || runsOn({ nodes: selector }, node);
  }
}

/** The services that may run on one of these nodes. */
export function neighbors(around: RecipeContext, nodes: NodeSelector): NamedService[] {
  return Object.entries(around.spec.services)
    .map(([name, service]) => ({ ...service, name, nodes: service.nodes ?? 'all' }))
    .filter((service) => mayOverlap(nodes, service.nodes, around));
}

/** The service that runs the systemd unit of this program's package on one of the nodes. A host has only one such unit. */
export function unitOwner(
  around: RecipeContext,
  nodes: NodeSelector,
  program: 'haproxy' | 'nginx' | 'krakend',
): string | undefined {
  const own = (around.nodes ?? []).filter((node) => runsOn({ nodes }, node));
  if (own.length > 0 && own.every(({ facts }) => facts['supervisor'] === 'process')) return undefined;
  const blueprints = [program, `${program}-lb`, `adopted-${program}`];
  return neighbors(around, nodes).find(
    (service) => blueprints.includes(blueprintName(service)) && service.params?.['ownUnit'] !== true,
  )?.name;
}

/** The web servers and applications that a new service on these nodes can call. Its local proxy needs systemd. */
export function callable(around: RecipeContext, nodes: NodeSelector): NamedService[] {
  const own = (around.nodes ?? []).filter((node) => runsOn({ nodes }, node));
  if (own.some(({ facts }) => facts['supervisor'] === 'process')) return [];
  return neighbors(around, 'all').filter((service) => {
    const { port, listenPort } = service.params ?? {};
    const blueprint = blueprintName(service);
    const isServer = Object.hasOwn(defaultPorts, blueprint)
      ? blueprint === 'nginx'
      : Boolean(port ?? listenPort);
    return isServer && service.name !== outside;
  });
}

/**
 * The services of these blueprints whose parameters `keys` can be added to. An override would hide the addition, and a
 * pinned version may not understand it.
 */
export function shareable(
  services: readonly NamedService[],
  blueprints: readonly string[],
  keys: readonly string[],
): NamedService[] {
  return services.filter((service) => {
    const [, ...overrides] = paramLayers(service);
    const isOverridden = overrides.some(({ params }) => keys.some((key) => key in params));
    return blueprints.includes(service.blueprint) && service.name !== newService && !isOverridden;
  });
}

/** Those on the recipe's nodes, a new one, and then those elsewhere. The first is the default. */
export function serviceChoices(
  services: readonly NamedService[],
  around: RecipeContext,
  nodes: NodeSelector,
): Choice[] {
  const near = services.filter((service) => mayOverlap(nodes, service.nodes, around));
  const far = services.filter((service) => !near.includes(service));
  return [
    ...near.map(({ name }) => ({ value: name, label: `Share ${name}` })),
    { value: newService, label: 'Add a new one' },
    ...far.map(({ name }) => ({ value: name, label: `Share ${name}, on other nodes` })),
  ];
}
