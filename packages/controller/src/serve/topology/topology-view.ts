import type { TopologyInstance, TopologyVertex, TopologyView } from '@shoal/common';
import type { Fault } from '../../observe/causes/causes.js';
import { countWords } from '../status/cluster-status.js';
import { type Diagnosis, type Finding, instanceHealth } from './diagnose.js';
import type { Vertex } from './graph.js';
import type { Instance, Instances } from './instances.js';
import type { LinkTraffic } from './link-traffic.js';
import type { Snapshot } from './snapshot.js';
import { isDown, isSilent } from './visitors.js';

/** A snapshot with all that follows from it. */
export interface Analysis {
  readonly snapshot: Snapshot;
  readonly instances: Instances;
  readonly diagnosis: Diagnosis;
  readonly faults: readonly Fault[];
}

const mostInstances = 12;
const mostRefused = 3;
/** Vertices of further faults are still marked. */
export const mostFaults = 50;
const natural = new Intl.Collator('en', { numeric: true });

/** The map as operations return it. */
export function topologyView(analysis: Analysis, traffic: LinkTraffic): TopologyView {
  const { snapshot, instances, diagnosis, faults } = analysis;
  const refusals = snapshot.refusals();
  const shown = shownVertices(analysis);
  const failing = new Set(faults.flatMap(({ vertices }) => vertices));
  const affected = new Set(faults.flatMap((fault) => fault.affected));
  const running = new Set(
    [...instances].flatMap(([vertex, own]) =>
      [...own.values()].some((one) => one.isConfirmed) ? vertex : [],
    ),
  );
  const isCutOff = (vertex: Vertex) =>
    vertex.kind === 'entry'
      ? affected.has(vertex.id) && isDown(vertex, instances, snapshot)
      : failing.has(vertex.id) && isSilent(vertex, instances, snapshot);
  // What is down logs nothing, so its last minute only has the good requests from before.
  const isMisleading = (vertex: Vertex) =>
    (affected.has(vertex.id) && traffic.mayLackErrors(vertex)) ||
    (isCutOff(vertex) && !traffic.ofVertex(vertex)?.errors);
  const works = (vertex: Vertex): boolean => {
    if (vertex.kind === 'entry') return [...vertex.edges.keys(), ...(vertex.backends ?? [])].every(works);
    const { requests = 0, errors = 0 } = traffic.ofVertex(vertex) ?? {};
    return vertex.kind === 'external' ? requests > errors : running.has(vertex);
  };
  const vertices = [...shown].map((vertex): TopologyVertex => {
    const { id, kind, name, detail } = vertex;
    const figures = isMisleading(vertex) ? undefined : traffic.ofVertex(vertex);
    const health = failing.has(id)
      ? 'failing'
      : affected.has(id)
        ? 'affected'
        : works(vertex)
          ? 'healthy'
          : 'unknown';
    const backends =
      vertex.backends && [...vertex.backends].filter((one) => shown.has(one)).map((one) => one.id);
    const own = vertex.wiring ? [...(instances.get(vertex)?.values() ?? [])] : [];
    const refused = (vertex.wiring && refusals.get(name)?.slice(0, mostRefused)) ?? [];
    return {
      id,
      kind,
      name,
      detail,
      health,
      ...(kind === 'entry' && isCutOff(vertex) && { isDown: true }),
      ...(figures && { traffic: figures }),
      ...(backends && { backends }),
      ...(refused.length > 0 && { refused }),
      ...instanceViews(own, diagnosis.findings.get(vertex)),
    };
  });
  const edges = [...shown].flatMap((from) =>
    [...from.edges].flatMap(([to, kind]) => {
      const figures = isMisleading(from) ? undefined : traffic.ofEdge(from, to);
      return shown.has(to) ? { from: from.id, to: to.id, kind, ...figures } : [];
    }),
  );
  const listed = faults
    .slice(0, mostFaults)
    .map(({ notice, vertices: where, affected: suffering, logs }) => ({
      notice,
      vertices: where,
      affected: suffering,
      logs,
    }));
  return { vertices, edges, faults: listed };
}

/** The services in the scope, with their entries and outside servers. */
function shownVertices({ snapshot: { graph }, instances }: Analysis): ReadonlySet<Vertex> {
  const services = new Set<Vertex>([...graph.services.values()].filter((one) => instances.has(one)));
  const used = new Set([...services].flatMap(({ edges }) => [...edges.keys()]));
  const isShown = (vertex: Vertex) => {
    if (vertex.kind === 'entry') return [...vertex.edges.keys()].some((one) => services.has(one));
    return (vertex.kind === 'external' ? used : services).has(vertex);
  };
  return new Set([...graph.vertices.values()].filter(isShown).sort((a, b) => natural.compare(a.id, b.id)));
}

function instanceViews(
  all: readonly Instance[],
  finding: Finding | undefined,
): Pick<TopologyVertex, 'counts' | 'instances' | 'rollout'> {
  const healthOf = (one: Instance) => instanceHealth(one, finding);
  const listed = new Set<Instance>();
  const priorities: readonly ((one: Instance) => unknown)[] = [
    (one) => one.primary,
    (one) => healthOf(one) === 'failing',
    (one) => one.rollout === 'offered' || one.rollout === 'undoing' || one.rollout === 'failed',
    (one) => healthOf(one) !== 'healthy',
    () => true,
  ];
  for (const matches of priorities)
    for (const one of all) if (listed.size < mostInstances && matches(one)) listed.add(one);
  const instances = [...listed].map((one): TopologyInstance => {
    const { node, state, reason, primary, rollout } = one;
    return {
      node,
      state,
      health: healthOf(one),
      reason,
      ...(primary && { primary }),
      ...(rollout && { rollout }),
    };
  });
  const changed = all.map(({ rollout }) => rollout).filter((status) => status !== undefined);
  return {
    counts: countWords(all.map(healthOf)),
    instances: instances.sort((a, b) => natural.compare(a.node, b.node)),
    ...(changed.length > 0 && { rollout: countWords(changed) }),
  };
}
