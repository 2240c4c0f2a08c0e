import { formatPath } from '../../base/config/describe-mistake.js';
import { listed } from '../../base/text/listed.js';
import { balancersOf } from '../balancers/balancers.js';
import { guardsOfService } from '../balancers/rule-bypasses.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { isBalancer } from '../blueprint/kind.js';
import { admittedCallers } from '../firewall/check-firewall.js';
import { type NodePlace, runsOn } from '../manifest/resolve-params.js';
import { isExposed } from '../ports/inbound-ports.js';
import { SpecPorts } from '../ports/spec-ports.js';
import { addressReferences } from '../references/address-references.js';
import { callsAmong, serviceGraph } from '../references/service-graph.js';

/** A node, as far as these warnings depend on it. */
export interface CallingNode extends NodePlace {
  /** Its agent runs services without systemd, so it can't have a local proxy. */
  readonly lacksSystemd: boolean;
}

/**
 * A plan's warnings about calls. Advice that a user may have reasons to ignore only comes with a change of a service
 * that it is about: those in `changed`.
 */
export async function callWarnings(
  content: SpecContent,
  nodes: readonly CallingNode[],
  changed: ReadonlySet<string>,
): Promise<string[]> {
  const warnings = [
    ...(await loopbackWarnings(content, nodes)),
    ...proxySuggestions(content, nodes, changed),
    ...callerBypasses(content, nodes, changed),
  ];
  return [...new Set(warnings)];
}

function nodesOf<Node extends NodePlace>(
  { spec }: SpecContent,
  name: string,
  nodes: readonly Node[],
): Node[] {
  return nodes.filter((node) => runsOn({ nodes: spec.services[name]?.nodes ?? [] }, node));
}

async function loopbackWarnings(content: SpecContent, nodes: readonly NodePlace[]): Promise<string[]> {
  const { spec, blueprints } = content;
  const links = new Map(
    callsAmong(serviceGraph({ spec, blueprints }).edges()).map((one) => [
      [one.caller, one.service, one.port].join(),
      one,
    ]),
  );
  const warnings: string[] = [];
  for (const { caller, service, port } of links.values()) {
    const [own, [node]] = [spec.services[service], nodesOf(content, service, nodes)];
    const blueprint = own && blueprints.get(own.blueprint);
    if (!own || !blueprint || !node) continue;
    const ports = await new SpecPorts(service, own, blueprint).on(
      { name: node.name, site: node.site },
      'systemd',
    );
    const local = ports.find((one) => one.port === port && !isExposed(one.address));
    if (local)
      warnings.push(
        `${caller} calls port ${port} of ${service} at its nodes' addresses, but ${service} only listens for it on ${local.address}`,
      );
  }
  return warnings;
}

function proxySuggestions(
  content: SpecContent,
  nodes: readonly CallingNode[],
  changed: ReadonlySet<string>,
): string[] {
  const { spec, blueprints } = content;
  return Object.entries(spec.services).flatMap(([caller, service]) =>
    addressReferences(service, blueprints).flatMap(({ path, name, key, via }) => {
      if (via !== undefined || key === 'host' || !(changed.has(caller) || changed.has(name))) return [];
      const target = blueprints.get(spec.services[name]?.blueprint ?? '');
      // Peers share state, and a client may rely on reading its own writes. A load balancer has pools of its own.
      if (target?.peers || target?.health?.primary || isBalancer(blueprints.get(service.blueprint)))
        return [];
      const [own, instances] = [nodesOf(content, caller, nodes), new Set(nodesOf(content, name, nodes))];
      // Each caller then uses the instance on its own node.
      const isLocal = own.every((node) => instances.has(node));
      if (instances.size < 2 || isLocal || own.some(({ lacksSystemd }) => lacksSystemd)) return [];
      return `${formatPath(['services', caller, ...path])}: { address: ${name} } is only one of ${instances.size} instances, and ${caller} restarts when that one goes away. To call all of them, add "via: proxy"`;
    }),
  );
}

function callerBypasses(
  content: SpecContent,
  nodes: readonly NodePlace[],
  changed: ReadonlySet<string>,
): string[] {
  return Object.keys(content.spec.services).flatMap((service) => {
    const callers = admittedCallers(service, content).filter((caller) => caller !== service);
    const [guard] = callers.length === 0 ? [] : guardsOfService(service, balancersOf(content, nodes));
    if (!guard || ![service, guard.balancer, ...callers].some((name) => changed.has(name))) return [];
    return `${service} admits ${listed(callers, 5)} without ${guard.text}. Don't let a caller pass on outside requests unchecked, or let ${service} check them itself`;
  });
}
