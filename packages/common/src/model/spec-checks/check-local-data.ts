import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { listed } from '../../base/text/listed.js';
import { type NamedNode, presentNames } from '../../wire/identity/former-names.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { allowsMove, isNodeBound, moveAdvice, nodeBoundData } from '../manifest/local-data.js';
import { type NodePlace, paramLayers, runsOn } from '../manifest/resolve-params.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';

interface Content {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

type Node = NodePlace & NamedNode;

/** Where a service has data that stays on its node. */
interface Holding {
  /** With a count: the nodes that may have it. */
  readonly nodes: readonly string[];
  readonly copies: number;
  readonly isCounted: boolean;
  readonly paths: readonly string[];
}

/**
 * The services whose `dataPaths` or named volumes a change would split over more nodes, or leave behind. `running`: the
 * revisions that run or are being rolled out, as they were written. What they already have isn't a problem.
 */
export function localDataProblems(
  wanted: Content,
  running: readonly Content[],
  nodes: readonly Node[],
  source: YamlDocument,
): Problem[] {
  return Object.entries(wanted.spec.services).flatMap(([name, service]) => {
    const now = holdingOf(name, wanted, nodes);
    if (now === undefined) return [];
    const before = running.flatMap((content) => holdingOf(name, content, nodes) ?? []);
    const isCurrent = 'localData' in (wanted.blueprints.get(service.blueprint)?.parameters ?? {});
    const mistake = splitMistake(service, now, before) ?? moveMistake(wanted.spec, service, now, before);
    if (mistake === undefined) return [];
    const path = ['services', name, now.isCounted && now.copies > 1 ? 'count' : 'nodes'];
    const update = isCurrent ? '' : `. These keys need "shoal blueprint update ${name}"`;
    const message = `services.${name}: ${mistake}${update}`;
    return { message, path: pointer(path), position: source.positionOf(path) };
  });
}

function holdingOf(name: string, { spec, blueprints }: Content, all: readonly Node[]): Holding | undefined {
  const service = Object.hasOwn(spec.services, name) ? spec.services[name] : undefined;
  if (service === undefined || !isNodeBound(service, blueprints.get(service.blueprint))) return undefined;
  const renamed = presentNames(all);
  const present = (node: string) =>
    all.some((one) => one.name === node) ? node : (renamed.get(node) ?? node);
  // A list may name a node that has been removed.
  const namesOf = (one: ServiceSpec): string[] =>
    Array.isArray(one.nodes)
      ? one.nodes.map(present)
      : all.filter((node) => runsOn(one, node)).map((node) => node.name);
  const pathsOn = (node: string) => {
    const layers = paramLayers(service, all.find((one) => one.name === node) ?? { name: node, site: '' });
    return nodeBoundData(Object.assign({}, ...layers.map(({ params }) => params)) as Params);
  };
  const own = namesOf(service).filter((node) => pathsOn(node).length > 0);
  const workers = Object.values(spec.services).filter(({ params }) => params?.['dataOf'] === name);
  const nodes = [...new Set([...own, ...workers.flatMap(namesOf)])];
  const copies = Math.min(service.count ?? nodes.length, nodes.length);
  return { nodes, copies, isCounted: service.count !== undefined, paths: [...new Set(own.flatMap(pathsOn))] };
}

function splitMistake(
  { params = {} }: ServiceSpec,
  now: Holding,
  before: readonly Holding[],
): string | undefined {
  const covers = (old: Holding) =>
    now.copies <= old.copies && now.paths.every((path) => old.paths.includes(path));
  if (now.copies < 2 || params['localData'] === 'per-node' || before.some(covers)) return undefined;
  const share = params['dataPaths'] === undefined ? 'Run it on one node' : 'To share them, set sharedBy';
  return `${now.copies} nodes would each have their own files in ${listed(now.paths, 3)}, and a client would only see those of one. ${share}. If that is intended, set "localData: cache", or "localData: per-node" for data that needs backups`;
}

function moveMistake(
  spec: Spec,
  { params }: ServiceSpec,
  now: Holding,
  before: readonly Holding[],
): string | undefined {
  const isLeft = (old: Holding) => old.copies > 0 && !old.nodes.some((node) => now.nodes.includes(node));
  const [from] = before.find(isLeft)?.nodes ?? [];
  // It can return to where it ran before a move that has failed.
  if (from === undefined || !before.every(isLeft) || now.copies === 0 || allowsMove(spec, params))
    return undefined;
  return `its data is on ${from}, so it would start empty on ${listed(now.nodes, 3)}. ${moveAdvice(from)}`;
}
