import { setImmediate } from 'node:timers/promises';
import { pointer } from '../../base/config/validate.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import { hasEnoughProblems, problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { listed } from '../../base/text/listed.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { parameterPlaces } from '../blueprint/schema-places.js';
import { placementOf } from '../compiler/placement.js';
import { keyIn, paramLayers, resolveLayers, servicesOn } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';
import { usedVariables } from '../template/used-variables.js';
import { portsClash } from './listening-port.js';
import {
  familyOf,
  type NodeWithAddress,
  type SpecPort,
  type SpecPorts,
  sharedSpecPorts,
  textsOfPort,
} from './spec-ports.js';

/** Two services that need the same port on the same nodes. */
interface Clash {
  readonly first: string;
  readonly second: string;
  /** The port of the second service. */
  readonly port: SpecPort;
  readonly nodes: NodeWithAddress[];
}

/**
 * Rejects a spec in which two services on a node need the same port, according to the `ports` of their
 * blueprints. Only certain conflicts are reported: they must exist with both supervisors, and addresses that
 * only the host knows are ignored. Throws `invalid_input` with each conflict and its position in `source`,
 * the spec's document. Services with a count are left out, because they get nodes on which their ports are free.
 */
export async function checkPorts(
  spec: Spec,
  blueprints: BlueprintSet,
  nodes: readonly NodeWithAddress[],
  source: YamlDocument,
): Promise<void> {
  const problems: Problem[] = [];
  for (const clash of await clashesOf(spec, blueprints, nodes)) {
    if (hasEnoughProblems(problems)) break;
    const { first, second, port } = clash;
    const path = await placeOf(spec, blueprints, clash);
    const names = clash.nodes.map(({ name }) => name);
    const where = names.length === 1 ? `node ${names[0]}` : `nodes ${listed(names, 3)}`;
    const kind = port.protocol === 'udp' ? 'UDP port' : 'port';
    const message = `services "${first}" and "${second}" both listen on ${kind} ${port.port} of ${where}; give one of them another port`;
    problems.push({
      message,
      path: pointer(path),
      position: source.positionOf(path, path.length > 2 ? 'value' : 'key'),
    });
  }
  if (problems.length > 0) throw problemsError(problems, 'spec-port-conflict');
}

async function clashesOf(
  spec: Spec,
  blueprints: BlueprintSet,
  nodes: readonly NodeWithAddress[],
): Promise<readonly Clash[]> {
  const services = new Map<string, { name: string; ports: SpecPorts }>();
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint?.ports !== undefined && service.count === undefined)
      services.set(name, { name, ports: sharedSpecPorts(name, service, blueprint) });
  }
  const found = new Map<string, Clash>();
  /** Kinds of nodes whose ports can't clash, whatever their addresses are. */
  const safe = new Set<string>();
  for (const node of nodes) {
    const placed = servicesOn(spec, node).flatMap((name) => services.get(name) ?? []);
    if (placed.length < 2) continue;
    const kind = `${familyOf(node)} ${placementOf(spec, node)}`;
    if (safe.has(kind)) continue;
    // Rendering never waits, so many nodes would hold up everything else.
    await setImmediate();
    const portsWith = (supervisor: 'systemd' | 'process') =>
      Promise.all(placed.map(async ({ name, ports }) => ({ name, ports: await ports.on(node, supervisor) })));
    const used = await portsWith('systemd');
    if (!repeatsNumber(used)) {
      if (!placed.some(({ ports }) => ports.isPerNode)) safe.add(kind);
      continue;
    }
    const certain = new Set(clashesOn(node, await portsWith('process')).map(keyOf));
    for (const clash of clashesOn(node, used)) {
      const key = keyOf(clash);
      if (!certain.has(key)) continue;
      const known = found.get(key);
      if (known === undefined) found.set(key, clash);
      else known.nodes.push(node);
    }
  }
  return [...found.values()];
}

function repeatsNumber(services: readonly { readonly ports: readonly SpecPort[] }[]): boolean {
  const numbers = services.flatMap(({ ports }) => [...new Set(ports.map(({ port }) => port))]);
  return new Set(numbers).size < numbers.length;
}

function keyOf({ first, second, port }: Clash): string {
  return `${first} ${second} ${port.protocol} ${port.port}`;
}

function clashesOn(
  node: NodeWithAddress,
  services: readonly { readonly name: string; readonly ports: readonly SpecPort[] }[],
): readonly Clash[] {
  return services.flatMap(({ name: second, ports }, index) =>
    services
      .slice(0, index)
      .flatMap(({ name: first, ports: taken }) =>
        ports
          .filter((port) => taken.some((other) => portsClash(port, other)))
          .map((port) => ({ first, second, port, nodes: [node] })),
      ),
  );
}

/**
 * The path at which the spec sets the second service's port, or of the service itself if the port is a
 * default.
 */
async function placeOf(
  { services }: Spec,
  blueprints: BlueprintSet,
  { second, port, nodes: [node] }: Clash,
): Promise<DocumentPath> {
  const service = services[second];
  const blueprint = blueprints.get(service?.blueprint ?? '');
  if (service === undefined || blueprint === undefined) return ['services', second];
  const layers = paramLayers(service, node);
  const { params, sourceOf } = resolveLayers(blueprint, layers);
  const used = await usedVariables(textsOfPort(port.definition)[0] ?? '');
  const names = used.flatMap(({ path: [root, name = ''] }) => (root === 'params' ? [name] : []));
  const given = Object.entries(blueprint.parameters)
    .filter(([name, schema]) => layers.some((layer) => keyIn(layer.params, name, schema) !== undefined))
    .map(([name]) => name);
  const setting = names.filter((name) => given.includes(name));
  // An entry can list several ports, so prefer the value that is this port.
  const exact = parameterPlaces(blueprint, params).find(
    ({ path, value }) => value === port.port && setting.includes(String(path[0])),
  );
  const path = exact?.path ?? setting.slice(0, 1);
  return ['services', second, ...(path.length === 0 ? [] : sourceOf(path))];
}
