import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import { getOrAdd } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { listed } from '../../base/text/listed.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { type NodePlace, resolveParams, runsOn } from '../manifest/resolve-params.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';
import { renderTemplate } from '../template/render-template.js';
import { usedVariables } from '../template/used-variables.js';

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
 * too. `nodes`: those that use systemd. Units that `unitsOf` doesn't know, and services with a count, are left to the agent.
 * @throws ShoalError `invalid_input` with each conflict and its position in `source`
 */
export async function checkUnits(
  wanted: Content,
  running: readonly Content[],
  nodes: readonly NodePlace[],
  source: YamlDocument,
): Promise<void> {
  const keyOf = ({ unit, first, second }: Clash, node: string) =>
    [unit, node, ...[first, second].sort()].join();
  const clashes = await clashesOf(wanted, nodes);
  if (clashes.length === 0) return;
  const known = new Set(
    (await Promise.all(running.map((content) => clashesOf(content, nodes))))
      .flat()
      .flatMap((clash) => clash.nodes.map((node) => keyOf(clash, node))),
  );
  const problems = clashes.flatMap((clash) => {
    const names = clash.nodes.filter((node) => !known.has(keyOf(clash, node)));
    if (names.length === 0) return [];
    const where = `${names.length === 1 ? 'node' : 'nodes'} ${listed(names, 3)}`;
    const hasOwn = [clash.second, clash.first].find(
      (name) => wanted.blueprints.get(wanted.spec.services[name]?.blueprint ?? '')?.parameters['ownUnit'],
    );
    const other = hasOwn ? `, or give "${hasOwn}" the parameter ownUnit: true` : '';
    const message = `services "${clash.first}" and "${clash.second}" both need ${clash.unit} on ${where}; run them on different nodes${other}`;
    const path = ['services', clash.second, 'nodes'];
    return [{ message, path: pointer(path), position: source.positionOf(path) }];
  });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

/** Each service clashes with the first one that has its unit on a node. */
async function clashesOf({ spec, blueprints }: Content, nodes: readonly NodePlace[]): Promise<Clash[]> {
  const owners = new Map<string, string>();
  const clashes = new Map<string, Clash & { nodes: string[] }>();
  for (const [second, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    const isRun = blueprint?.steps.some(({ type, when }) => type === 'service' && when === undefined);
    if (!blueprint || !isRun || service.count !== undefined) continue;
    for (const [node, unit] of await unitsOf(second, service, blueprint, nodes)) {
      const first = owners.get(`${unit} ${node}`) ?? second;
      owners.set(`${unit} ${node}`, first);
      if (first === second) continue;
      const key = [unit, first, second].join();
      const clash = clashes.get(key) ?? { unit, first, second, nodes: [] };
      clash.nodes.push(node);
      clashes.set(key, clash);
    }
  }
  return [...clashes.values()];
}

/** Whether a blueprint's unit follows from a service's name and parameters alone. */
const hasKnownUnit = memoizeByIdentity(async ({ process: { unit = '' } }: Blueprint) =>
  (await usedVariables(unit)).every(({ path: [root] }) => root === 'params' || root === 'service'),
);

/** By the service's name. Resolved parameters belong to one blueprint, and are the same object in each revision. */
const renderedUnits = memoizeByIdentity((_params: Params) => new Map<string, Promise<string>>());

/** A service's unit by the names of its nodes. Empty if that depends on more than its name and parameters. */
export async function unitsOf(
  name: string,
  service: ServiceSpec,
  blueprint: Blueprint,
  nodes: readonly NodePlace[],
): Promise<Map<string, string>> {
  const { unit: template = '' } = blueprint.process;
  const units = new Map<string, string>();
  if (!(await hasKnownUnit(blueprint))) return units;
  for (const node of nodes.filter((one) => runsOn(service, one))) {
    const params = resolveParams(blueprint, service, node);
    const unit = await getOrAdd(renderedUnits(params), name, () =>
      renderTemplate(template, 'process.unit', {
        params,
        service: { name: service.originalName ?? name },
      }).catch(() => ''),
    );
    if (unit) units.set(node.name, unit);
  }
  return units;
}
