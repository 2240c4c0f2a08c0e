import { listed, memoizeByIdentity } from '@shoal/common';
import { addCounts, countBy, failingCount } from '../../observe/alerts/conditions/request-counts.js';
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

/** The recent requests of the services with errors, by their name, and by that and the id of each vertex behind them. */
const requestCounts = memoizeByIdentity(({ errors, graph }: Snapshot) =>
  countBy(errors, ({ service, node, backend }) => {
    if (backend === null) return service;
    const server = graph.serverAt(backend, graph.services.get(service), node);
    return server && `${service} ${server.vertex.id}`;
  }),
);

/** The share of errors among the requests with these keys of `requestCounts`. 0: too few fail for an alert. */
function errorShareOf(keys: readonly string[], snapshot: Snapshot): number {
  const counts = addCounts(keys.map((key) => requestCounts(snapshot).get(key) ?? []));
  const count = failingCount(counts, snapshot.limits);
  return count === undefined ? 0 : count.errors / count.requests;
}

/** Requests aren't counted by host name. The backends' figures lack the errors of the load balancer, and its own have other sites. */
function errorSharesOf({ name, edges, backends = new Set() }: Vertex, snapshot: Snapshot) {
  return [...edges.keys()].flatMap((balancer) => [
    {
      name,
      errorShare: errorShareOf(
        [...backends].map(({ id }) => `${balancer.name} ${id}`),
        snapshot,
      ),
    },
    { name: balancer.name, errorShare: errorShareOf([balancer.name], snapshot) },
  ]);
}

/** Whether the clients of an entry get no answer, or only errors. */
export function isDown(entry: Vertex, all: Instances, snapshot: Snapshot): boolean {
  const { edges, backends = new Set() } = entry;
  const [balancer] = edges.keys();
  if (balancer === undefined) return false;
  if (isSilent(balancer, all, snapshot)) return true;
  if (backends.size === 0 || !backends.values().every((one) => isSilent(one, all, snapshot))) return false;
  // A load balancer uses unhealthy instances as its last resort, and they may answer well.
  const mayAnswer = ({ state }: Instance) => state === 'unhealthy';
  const hasLastResort = backends.values().some((one) => all.get(one)?.values().some(mayAnswer));
  return !hasLastResort || errorSharesOf(entry, snapshot).some(({ errorShare }) => errorShare > 0);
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
  const [worst] = entries
    .flatMap((entry) => errorSharesOf(entry, snapshot))
    .sort((a, b) => b.errorShare - a.errorShare);
  if (worst === undefined) return undefined;
  const { name, errorShare } = worst;
  if (errorShare === 0) return isSlow ? { text: 'Visitors wait for answers' } : undefined;
  return { text: `Visitors get errors: ${percent(errorShare)} of the requests to ${name} fail`, errorShare };
}
