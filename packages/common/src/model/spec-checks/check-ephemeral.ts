import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { isNodeBound, storeKinds } from '../manifest/local-data.js';
import { type NodePlace, runsOn } from '../manifest/resolve-params.js';
import { filterOf, isNodeList, type Spec } from '../spec/spec.js';

/** Why a service can't have an ephemeral node. */
export interface EphemeralConflict {
  readonly service: string;
  readonly text: string;
}

/** The services that would keep data on an ephemeral node in this place, or that name it. The spec is as written. */
export function ephemeralConflicts({ spec, blueprints }: SpecContent, node: NodePlace): EphemeralConflict[] {
  return Object.entries(spec.services).flatMap(([service, own]) => {
    const isNamed = isNodeList(own.nodes) && own.nodes.includes(node.name);
    if (isNamed || Object.hasOwn(own.perNode ?? {}, node.name))
      return {
        service,
        text: `${service} names the node ${node.name}, but an ephemeral node can only be selected by labels or location`,
      };
    const blueprint = blueprints.get(own.blueprint);
    if (!runsOn(own, node) || !(storeKinds.includes(kindOf(blueprint)) || isNodeBound(own, blueprint)))
      return [];
    return {
      service,
      text: `${service} would keep data on the ephemeral node ${node.name}. List other nodes for it`,
    };
  });
}

/** The first conflict of each service with one of these nodes. */
export function ephemeralProblems(
  content: SpecContent,
  ephemeral: readonly NodePlace[],
  source: YamlDocument,
): Problem[] {
  const conflicts = ephemeral.flatMap((node) => ephemeralConflicts(content, node));
  return [...new Map(conflicts.toReversed().map((one) => [one.service, one.text]))].map(
    ([service, message]) => {
      const path = ['services', service, 'nodes'];
      return { message, path: pointer(path), position: source.positionOf(path) };
    },
  );
}

/** Labels can't be refused like an unknown node, because an autoscaling group may be empty. */
export function labelWarnings({ services }: Spec, nodes: readonly NodePlace[]): string[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const { labels } = filterOf(service.nodes);
    if (labels === undefined || nodes.some((node) => runsOn(service, node))) return [];
    return `${name} runs nowhere until a node with the label ${labels.join(' and ')} joins`;
  });
}
