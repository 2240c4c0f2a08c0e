import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import { listed } from '../../base/text/listed.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { type NodePlace, runsOn } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';

interface Content {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

interface Clash {
  readonly unit: string;
  readonly first: string;
  readonly second: string;
  readonly nodes: readonly string[];
}

/**
 * Rejects a spec in which two services on a node need the same systemd unit, unless a `running` revision has them there
 * too. `nodes`: those that use systemd. Units whose name is a template, and services with a count, are left to the agent.
 * @throws ShoalError `invalid_input` with each conflict and its position in `source`
 */
export function checkUnits(
  wanted: Content,
  running: readonly Content[],
  nodes: readonly NodePlace[],
  source: YamlDocument,
): void {
  const keyOf = ({ unit, first, second }: Clash, node: string) =>
    [unit, node, ...[first, second].sort()].join();
  const known = new Set(
    running
      .flatMap((content) => clashesOf(content, nodes))
      .flatMap((clash) => clash.nodes.map((node) => keyOf(clash, node))),
  );
  const problems = clashesOf(wanted, nodes).flatMap((clash) => {
    const names = clash.nodes.filter((node) => !known.has(keyOf(clash, node)));
    if (names.length === 0) return [];
    const where = `${names.length === 1 ? 'node' : 'nodes'} ${listed(names, 3)}`;
    const message = `services "${clash.first}" and "${clash.second}" both need ${clash.unit} on ${where}; run them on different nodes`;
    const path = ['services', clash.second, 'nodes'];
    return [{ message, path: pointer(path), position: source.positionOf(path) }];
  });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

/** Each service clashes with the first one that has its unit on a node. */
function clashesOf({ spec, blueprints }: Content, nodes: readonly NodePlace[]): Clash[] {
  const owners = new Map<string, string>();
  return Object.entries(spec.services).flatMap(([second, service]) => {
    const { process: { unit } = {}, steps = [] } = blueprints.get(service.blueprint) ?? {};
    const isRun = steps.some(({ type, when }) => type === 'service' && when === undefined);
    if (unit === undefined || unit.includes('{') || !isRun || service.count !== undefined) return [];
    const shared = new Map<string, string[]>();
    for (const { name } of nodes.filter((node) => runsOn(service, node))) {
      const first = owners.get(`${unit} ${name}`);
      if (first === undefined) owners.set(`${unit} ${name}`, second);
      else shared.set(first, [...(shared.get(first) ?? []), name]);
    }
    return [...shared].map(([first, names]) => ({ unit, first, second, nodes: names }));
  });
}
