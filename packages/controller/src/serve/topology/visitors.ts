import { listed } from '@shoal/common';
import { countBy, failingCount } from '../../observe/alerts/conditions/request-counts.js';
import { percent } from '../../observe/alerts/percent.js';
import type { VisitorImpact } from '../../observe/causes/causes.js';
import { answers } from './diagnose.js';
import type { Vertex } from './graph.js';
import type { Instance, Instances } from './instances.js';
import type { Snapshot } from './snapshot.js';

/** Whether none of its instances answers. False if some of them may be outside the scope. */
export function isSilent(vertex: Vertex, all: Instances, { hasAllNodes }: Snapshot): boolean {
  const own = all.get(vertex);
  return hasAllNodes && vertex.wiring !== undefined && own !== undefined && !own.values().some(answers);
}

/** Undefined: too few of its requests fail for an alert. */
function errorShareAt({ name }: Vertex, { errors, limits }: Snapshot): number | undefined {
  const counts = countBy(errors, ({ service, backend }) =>
    service === name && backend === null ? name : undefined,
  );
  const count = failingCount(counts.get(name) ?? [], limits);
  return count && count.errors / count.requests;
}

/** Whether the clients of an entry get no answer, or only errors. */
export function isDown({ edges, backends = new Set() }: Vertex, all: Instances, snapshot: Snapshot): boolean {
  const [balancer] = edges.keys();
  if (balancer === undefined) return false;
  if (isSilent(balancer, all, snapshot)) return true;
  if (backends.size === 0 || !backends.values().every((one) => isSilent(one, all, snapshot))) return false;
  // A load balancer uses unhealthy instances as its last resort, and they may answer well.
  const mayAnswer = ({ state }: Instance) => state === 'unhealthy';
  const hasLastResort = backends.values().some((one) => all.get(one)?.values().some(mayAnswer));
  return !hasLastResort || errorShareAt(balancer, snapshot) !== undefined;
}

/** What the clients of these entries get. `isSlow`: the cause makes requests wait. Undefined: no harm is known. */
export function visitorImpact(
  entries: readonly Vertex[],
  isSlow: boolean,
  all: Instances,
  snapshot: Snapshot,
): VisitorImpact | undefined {
  const down = entries.filter((entry) => isDown(entry, all, snapshot)).map(({ name }) => name);
  if (down.length > 0) return { text: `Visitors can't use ${listed(down, 3)}`, errorShare: 1 };
  const [worst] = [...new Set(entries.flatMap(({ edges }) => [...edges.keys()]))]
    .map((balancer) => ({ name: balancer.name, errorShare: errorShareAt(balancer, snapshot) ?? 0 }))
    .sort((a, b) => b.errorShare - a.errorShare);
  if (worst === undefined) return undefined;
  const { name, errorShare } = worst;
  if (errorShare === 0) return isSlow ? { text: 'Visitors wait for answers' } : undefined;
  return { text: `Visitors get errors: ${percent(errorShare)} of the requests to ${name} fail`, errorShare };
}
