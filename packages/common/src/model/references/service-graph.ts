import { reachable } from '../../base/graph-walks.js';
import { firstOfEach, getOrAdd, groupBy } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { BlueprintSet, SpecContent } from '../blueprint/blueprint-set.js';
import { memoizeAcrossSpecs } from '../blueprint/memoize-across-specs.js';
import type { Spec } from '../spec/spec.js';
import type { Call } from './calls.js';
import type { Pool } from './pools.js';
import { type Edge, type EdgeKind, edgesFrom } from './service-edges.js';

const knownEdges = memoizeAcrossSpecs(edgesFrom);

/**
 * Which service uses which, according to one spec. Get it from `serviceGraph`.
 *
 * A service's edges are found when they are first asked for. So a question about what one service uses costs the same
 * in a spec of any size, and the first one about who uses a service reads the whole spec once. The graph of the
 * next revision takes over the edges that its change can't have affected.
 */
export class ServiceGraph {
  readonly #content: SpecContent;
  readonly #outgoing = new Map<string, readonly Edge[]>();
  #incoming: ReadonlyMap<string, readonly Edge[]> | undefined;

  constructor(content: SpecContent) {
    this.#content = content;
  }

  /** The edges of all services, in the spec's order. `kinds`, here and below: default: all. */
  edges(...kinds: EdgeKind[]): Edge[] {
    return Object.keys(this.#content.spec.services).flatMap((name) => this.from(name, ...kinds));
  }

  /** What a service uses. Empty if the spec has no such service. */
  from(name: string, ...kinds: EdgeKind[]): readonly Edge[] {
    const { services } = this.#content.spec;
    const service = Object.hasOwn(services, name) ? services[name] : undefined;
    if (service === undefined) return [];
    const edges = getOrAdd(this.#outgoing, name, () => knownEdges(name, service, this.#content));
    return ofKinds(edges, kinds);
  }

  /** Who uses a service, in the spec's order. */
  to(name: string, ...kinds: EdgeKind[]): readonly Edge[] {
    this.#incoming ??= groupBy(this.edges(), ({ to }) => to);
    return ofKinds(this.#incoming.get(name) ?? [], kinds);
  }

  /** The services that one can't answer without: those that it needs, and those that it has a pool of. */
  dependencies(name: string): string[] {
    const edges = this.from(name).filter(({ kind, pool }) => kind === 'needs' || pool !== undefined);
    return [...new Set(edges.map(({ to }) => to))];
  }

  /** Its dependencies, theirs, and so on, the nearest first. In a cycle, it isn't among them itself. */
  allDependencies(name: string): string[] {
    return reachable([name], (one) => this.dependencies(one)).slice(1);
  }
}

const graphs = memoizeByIdentity((services: Spec['services']) =>
  memoizeByIdentity((blueprints: BlueprintSet) => new ServiceGraph({ spec: { services }, blueprints })),
);

/** The graph of a spec. Everyone who has the same services and blueprints shares it, for as long as those live. */
export function serviceGraph({ spec, blueprints }: SpecContent): ServiceGraph {
  return graphs(spec.services)(blueprints);
}

function ofKinds(edges: readonly Edge[], kinds: readonly EdgeKind[]): readonly Edge[] {
  return kinds.length === 0 ? edges : edges.filter(({ kind }) => kinds.includes(kind));
}

/** The distinct pools of these edges, those of load balancers first. */
export function poolsAmong(edges: readonly Edge[]): Pool[] {
  const pools = [...ofKinds(edges, ['backend']), ...ofKinds(edges, ['call'])].flatMap(
    ({ pool }) => pool ?? [],
  );
  return firstOfEach(pools, (pool) => JSON.stringify(pool));
}

/** The calls of these edges, one for each reference. */
export function callsAmong(edges: readonly Edge[]): Call[] {
  return edges.flatMap(({ call }) => call ?? []);
}

/** The dependencies of these services, apart from themselves, sorted. */
export function dependenciesOf(services: readonly string[], content: SpecContent): string[] {
  const graph = serviceGraph(content);
  const found = new Set(services.flatMap((name) => graph.dependencies(name)));
  return [...found].filter((name) => !services.includes(name)).sort();
}

/** A revision's content. `written`: its spec without the needs that Shoal has added, if that differs. */
type Revised = SpecContent & { readonly written?: SpecContent['spec'] };

/**
 * The other services whose rollouts one of `services` has to wait for, sorted. `contents`: the revisions before and after.
 *
 * These are their dependencies in any of the revisions. One that they only call, in each revision, is left out: a local
 * proxy follows a release as a load balancer does. A new call has to wait for its service.
 */
export function awaitedServices(services: readonly string[], contents: readonly Revised[]): string[] {
  const found = services.flatMap((name) =>
    contents
      .flatMap((content) => serviceGraph(content).dependencies(name))
      .filter((other) => !contents.every((content) => onlyCalls(name, other, content))),
  );
  return [...new Set(found)].filter((name) => !services.includes(name)).sort();
}

/** Shoal adds a need for each call, so only the spec as it was written shows whether its author asked for one. */
function onlyCalls(caller: string, service: string, { spec, written = spec, blueprints }: Revised): boolean {
  const edges = serviceGraph({ spec: written, blueprints })
    .from(caller, 'needs', 'address', 'call')
    .filter(({ to }) => to === service);
  return edges.length > 0 && edges.every(({ kind }) => kind === 'call');
}
