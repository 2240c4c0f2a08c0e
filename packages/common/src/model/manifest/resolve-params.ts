import { coerceQuoted } from '../../base/config/coerce-quoted.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { getOrAdd } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint, ParameterSchema } from '../blueprint/blueprint.js';
import { memoizeByService } from '../spec/intern-services.js';
import { isNodeList, type Params, type ParamValue, type ServiceSpec, type Spec } from '../spec/spec.js';

/** The part of a node that selectors and overrides use. */
export interface NodePlace {
  readonly name: string;
  readonly site: string;
  /** From its join token. Absent: none. */
  readonly labels?: readonly string[] | undefined;
}

/** Longer lists of nodes are looked up in a set, because callers ask for every node of the cluster. */
const longestSearched = 16;
const setOf = memoizeByIdentity((names: readonly string[]) => new Set(names));

/** Whether a service runs on a node. */
export function runsOn(service: Pick<ServiceSpec, 'nodes'>, node: NodePlace): boolean {
  const { nodes } = service;
  if (nodes === 'all') return true;
  if (!isNodeList(nodes)) {
    const { site = node.site, labels = [] } = nodes;
    return site === node.site && labels.every((label) => node.labels?.includes(label));
  }
  return nodes.length <= longestSearched ? nodes.includes(node.name) : setOf(nodes).has(node.name);
}

/** Callers ask for every node, and most services name only a few. */
const placedIn = memoizeByIdentity((services: Spec['services']) => {
  const all = Object.entries(services).map(([name, { nodes }], index) => ({ name, nodes, index }));
  const byNode = new Map<string, typeof all>();
  for (const one of all)
    for (const node of Array.isArray(one.nodes) ? setOf(one.nodes) : [])
      getOrAdd(byNode, node, () => []).push(one);
  return { byNode, bySelector: all.filter(({ nodes }) => !Array.isArray(nodes)) };
});

/** The names of the services that run on a node, in the spec's order. */
export function servicesOn({ services }: Pick<Spec, 'services'>, node: NodePlace): string[] {
  const { byNode, bySelector } = placedIn(services);
  const own = [...(byNode.get(node.name) ?? []), ...bySelector.filter((one) => runsOn(one, node))];
  return own.sort((a, b) => a.index - b.index).map(({ name }) => name);
}

/** One place in a service that sets parameters. */
export interface ParamLayer {
  /** The path within the service: `['params']`, `['perNode', 'n1']`. */
  readonly path: DocumentPath;
  readonly params: Params;
}

/** Parameters after defaults and overrides. */
export interface ResolvedParams {
  /** By the parameters' present names. */
  readonly params: Params;
  /** Converts a path in `params` to the path within the service at which the spec sets that value. */
  readonly sourceOf: (path: DocumentPath) => DocumentPath;
  /** The paths of the layers after `params`. */
  readonly overrides: readonly DocumentPath[];
}

/** The layers of a service, with overrides last: all of them, or those that apply to a node. */
export function paramLayers(service: ServiceSpec, node?: NodePlace): ParamLayer[] {
  const own = { path: ['params'], params: service.params ?? {} };
  if (service.perSite === undefined && service.perNode === undefined) return [own];
  const overrides = (key: 'perSite' | 'perNode', only: string | undefined) => {
    const layers = service[key] ?? {};
    return (only === undefined ? Object.keys(layers) : [only])
      .filter((name) => Object.hasOwn(layers, name))
      .map((name) => ({ path: [key, name], params: layers[name] ?? {} }));
  };
  return [own, ...overrides('perSite', node?.site), ...overrides('perNode', node?.name)];
}

/** The key by which a layer sets a parameter: its name or its former name. Undefined if it doesn't. */
export function keyIn(params: Params, name: string, { formerName }: ParameterSchema): string | undefined {
  return [name, formerName].find((key) => key !== undefined && Object.hasOwn(params, key));
}

const coercedValues = new WeakMap<object, { readonly schema: ParameterSchema; readonly value: ParamValue }>();

/** Remembers lists and mappings, because callers resolve them for every node. */
function coerced(schema: ParameterSchema, written: ParamValue): ParamValue {
  if (typeof written !== 'object' || written === null) return coerceQuoted(schema, written);
  const known = coercedValues.get(written);
  if (known?.schema === schema) return known.value;
  const value = coerceQuoted(schema, written);
  coercedValues.set(written, { schema, value });
  return value;
}

/** Applies layers to the blueprint's defaults. Values are replaced as a whole. */
export function resolveLayers(
  { parameters }: Pick<Blueprint, 'parameters'>,
  layers: readonly ParamLayer[],
): ResolvedParams {
  const params: Record<string, ParamValue> = {};
  const sources = new Map<string | number, DocumentPath>();
  for (const [name, schema] of Object.entries(parameters)) {
    let value = schema.default as ParamValue | undefined;
    for (const layer of layers) {
      const key = keyIn(layer.params, name, schema);
      if (key === undefined || layer.params[key] === undefined) continue;
      value = coerced(schema, layer.params[key]);
      sources.set(name, [...layer.path, key]);
    }
    if (value !== undefined) params[name] = value;
  }
  const sourceOf = (path: DocumentPath) => {
    const source = sources.get(path[0] ?? '');
    return source === undefined ? ['params', ...path] : [...source, ...path.slice(1)];
  };
  return { params, sourceOf, overrides: layers.slice(1).map(({ path }) => path) };
}

/** By the paths of their overrides. */
const resolvedStacks = memoizeByService(() => new Map<string, ResolvedParams>());

/** `resolveLayers` for layers of this service. Callers ask for each node and revision, and get the same object. */
function resolveStack(
  blueprint: Pick<Blueprint, 'parameters'>,
  service: ServiceSpec,
  layers: readonly ParamLayer[],
): ResolvedParams {
  const key = layers
    .slice(1)
    .map(({ path }) => path.join(' '))
    .join(' ');
  return getOrAdd(resolvedStacks(blueprint, service), key, () => resolveLayers(blueprint, layers));
}

/**
 * The parameters of a service on one node: the blueprint's defaults, overridden by `params`, then `perSite`,
 * then `perNode`. Parameters without a value are left out.
 */
export function resolveParams(blueprint: Blueprint, service: ServiceSpec, node: NodePlace): Params {
  return resolveStack(blueprint, service, paramLayers(service, node)).params;
}

/** The parameters that `params` gives, and those that each override gives on top of it. */
export const resolveEachLayer: (
  blueprint: Pick<Blueprint, 'parameters'>,
  service: ServiceSpec,
) => readonly ResolvedParams[] = memoizeByService((blueprint, service) => {
  const layers = paramLayers(service);
  const base = layers.slice(0, 1);
  const stacks = [base, ...layers.slice(1).map((layer) => [...base, layer])];
  return stacks.map((stack) => resolveStack(blueprint, service, stack));
});

/**
 * The parameters of a service on these nodes, once for each combination of layers. If it runs on none of them:
 * those that `params` gives.
 */
export function resolveOnNodes(
  blueprint: Pick<Blueprint, 'parameters'>,
  service: ServiceSpec,
  nodes: readonly NodePlace[],
): readonly ResolvedParams[] {
  const eachLayer = resolveEachLayer(blueprint, service);
  const hasOverrides = eachLayer.length > 1;
  const placed = hasOverrides ? nodes.filter((node) => runsOn(service, node)) : [];
  if (placed.length === 0) return eachLayer.slice(0, 1);
  const stacks = placed.map((node) => paramLayers(service, node));
  return [...new Set(stacks.map((layers) => resolveStack(blueprint, service, layers)))];
}
