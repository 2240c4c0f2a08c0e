import {
  getOrAdd,
  memoizeByIdentity,
  type Notice,
  type TopologyEdge,
  type TopologyHealth,
} from '@shoal/common';
import { hasDeparted } from '../../fleet/nodes/node-view.js';
import { traceCauses } from '../../observe/causes/trace-causes.js';
import type { Vertex } from './graph.js';
import { type Instance, type Instances, isLost } from './instances.js';
import { releaseFor } from './releases.js';
import type { Release, Snapshot } from './snapshot.js';

/** Where trouble begins. */
export type Cause =
  | { readonly kind: 'nodes'; readonly nodes: readonly string[] }
  | {
      readonly kind: 'release' | 'stopped' | 'missing' | 'no-primary' | 'interrupted';
      readonly vertex: Vertex;
    }
  | { readonly kind: 'instances'; readonly vertex: Vertex; readonly instances: readonly Instance[] }
  | { readonly kind: 'alert'; readonly vertex: Vertex; readonly alert: Notice };

/** What is wrong with a vertex, and why. */
export interface Finding {
  /** The causes that are here. */
  readonly own: readonly Cause[];
  /** The causes elsewhere that it suffers from. */
  readonly inherited: readonly Cause[];
  /** Its instances whose symptoms have no cause elsewhere. */
  readonly unexplained: ReadonlySet<Instance>;
  /** What its clients get. `degraded`: errors or slow answers. */
  readonly service: 'normal' | 'degraded' | 'down';
  /** Causes here or behind it that only count if a client has symptoms, such as a failover that has just ended. */
  readonly suspects: readonly Cause[];
}

/** The findings of all vertices, and the lost nodes, which may run nothing. */
export interface Diagnosis {
  readonly findings: ReadonlyMap<Vertex, Finding>;
  readonly lost: readonly Cause[];
}

/** Figures and alerts show errors for this long after their cause has ended, ms. */
const aftermathMs = 60_000;
/** More lost nodes are one cause. */
const mostSingleNodes = 3;
/** For each vertex, so that the work stays linear. */
const mostInherited = 20;
const trafficAlerts = ['change-bad', 'errors-high', 'client-errors-high', 'latency-high'];

type Dependency = Finding & { readonly kind: TopologyEdge['kind'] };

interface Subject {
  readonly vertex: Vertex;
  readonly instances: readonly Instance[];
  readonly lost: readonly Cause[];
  readonly alert: Notice | undefined;
  readonly isUsed: boolean;
}

/** Follows symptoms along the edges, to the last vertex that has them. */
export function diagnose(snapshot: Snapshot, all: Instances): Diagnosis {
  const vertices = [...snapshot.graph.vertices.values()];
  const lost = lostNodes(snapshot);
  const used = new Set(vertices.flatMap(({ edges }) => [...edges.keys()]));
  const alerts = new Map<string, Notice>();
  for (const code of trafficAlerts)
    for (const alert of snapshot.alerts.filter((one) => one.code === code))
      getOrAdd(alerts, `service:${alert.subject.name}`, () => alert);
  const subjectOf = memoizeByIdentity((vertex: Vertex): Subject => {
    const instances = [...(all.get(vertex)?.values() ?? [])];
    const gone = instances
      .filter(({ symptom }) => symptom === 'lost')
      .flatMap(({ node }) => lost.get(node) ?? []);
    return {
      vertex,
      instances,
      lost: [...new Set(gone)],
      alert: alerts.get(vertex.id),
      isUsed: used.has(vertex),
    };
  });
  const findings = traceCauses<Vertex, Finding>(leastSuspectFirst(vertices, all), {
    dependenciesOf: ({ edges }) => edges.keys(),
    judge: (vertex, behind) =>
      all.has(vertex) ? judge(subjectOf(vertex), dependenciesOf(vertex, behind), snapshot) : undefined,
    // Blame can move back and forth in a cycle, so these findings needn't settle.
    mostRounds: 2,
  });
  for (const entry of vertices.filter(({ kind }) => kind === 'entry'))
    if ([...entry.edges.keys()].some((balancer) => all.has(balancer)))
      findings.set(entry, judgeEntry(entry, findings));
  return { findings, lost: [...new Set(lost.values())] };
}

/** The same for a cause in both rounds. */
export function keyOf(cause: Cause): string {
  return `${cause.kind} ${cause.kind === 'nodes' ? cause.nodes[0] : cause.vertex.id}`;
}

function lostNodes({ nodes }: Snapshot): ReadonlyMap<string, Cause> {
  const names = [...nodes.values()]
    .filter((node) => isLost(node) && !hasDeparted(node))
    .map(({ name }) => name);
  const all: Cause = { kind: 'nodes', nodes: names };
  return new Map(
    names.map((name) => [name, names.length > mostSingleNodes ? all : { kind: 'nodes', nodes: [name] }]),
  );
}

/**
 * Of services that call each other and all fail, the last one that the walk reaches is blamed. That should be the one with
 * the highest share of errors: the others only fail where they need it.
 */
function leastSuspectFirst(vertices: readonly Vertex[], all: Instances): Vertex[] {
  const shareOf = (vertex: Vertex): number =>
    Math.max(0, ...Array.from(all.get(vertex)?.values() ?? [], ({ errorShare = 0 }) => errorShare));
  const callers = vertices.filter((vertex) => vertex.wiring?.called.size && shareOf(vertex) > 0);
  return [...callers.sort((a, b) => shareOf(a) - shareOf(b)), ...vertices];
}

/** Without the causes that have come around a cycle: nothing explains itself. */
function dependenciesOf(vertex: Vertex, findings: ReadonlyMap<Vertex, Finding>): Dependency[] {
  const isForeign = (cause: Cause) => cause.kind === 'nodes' || cause.vertex !== vertex;
  return [...vertex.edges].flatMap(([target, kind]) => {
    const found = findings.get(target);
    return found ? { ...found, kind, inherited: found.inherited.filter(isForeign) } : [];
  });
}

function distinct(causes: readonly Cause[]): Cause[] {
  return [...new Map(causes.map((cause) => [keyOf(cause), cause])).values()].slice(0, mostInherited);
}

function causesIn(findings: readonly Finding[]): Cause[] {
  return distinct(findings.flatMap(({ own, inherited }) => [...inherited, ...own]));
}

function failsCheck({ symptom }: Instance): boolean {
  return symptom === 'unhealthy' || symptom === 'unreachable';
}

/** Whether clients get answers from it, good or bad. */
export function answers(instance: Instance): boolean {
  return (instance.state === 'serving' || instance.state === 'draining') && !failsCheck(instance);
}

function lacksPrimary({ vertex, instances }: Subject, { hasAllNodes }: Snapshot): boolean {
  if (vertex.wiring?.blueprint?.health?.primary === undefined || !hasAllNodes) return false;
  return !instances.some((one) => one.primary && answers(one));
}

function isUnavailable(subject: Subject, snapshot: Snapshot): boolean {
  const { vertex, instances } = subject;
  // Of outside servers, only those are known that a load balancer has complained about.
  if (vertex.kind === 'external') return instances.filter(failsCheck).length >= (vertex.servers ?? 1);
  return !instances.some(answers) || lacksPrimary(subject, snapshot);
}

function judge(subject: Subject, dependencies: readonly Dependency[], snapshot: Snapshot): Finding {
  const { vertex, instances, lost, alert, isUsed } = subject;
  const isDown = isUnavailable(subject, snapshot);
  const here = suspectsAt(subject, snapshot);
  const behind = distinct(dependencies.flatMap(({ suspects }) => suspects));
  const outages = causesIn(dependencies.filter(({ service }) => service === 'down'));
  const forErrors = firstOf(
    causesIn(dependencies.filter(({ service }) => service !== 'normal')),
    // A load balancer's requests also fail while it takes a backend out of its pool.
    causesIn(dependencies.filter(({ kind }) => kind !== 'needs')),
    behind,
  );
  // Replicas are unhealthy until they have replaced a lost primary.
  const isElecting = vertex.kind === 'database' && here.length > 0;
  const forChecks = firstOf(isElecting ? lost : [], whyChecksFail(instances, outages, behind));
  const explain = (one: Instance): readonly Cause[] => {
    if (one.symptom === 'unhealthy' && vertex.wiring?.pools.some(({ isCall }) => !isCall)) return [];
    return failsCheck(one) ? forChecks : forErrors;
  };

  const sick = instances.filter(({ symptom }) => symptom !== undefined && symptom !== 'lost');
  const unexplained = sick.filter((one) => explain(one).length === 0);
  const own = [...lost, ...ownCauses(subject, unexplained, snapshot)];
  if (isUsed && isDown && instances.some(({ state }) => state === 'stopped'))
    own.push({ kind: 'stopped', vertex });
  const passedOn = causesIn(
    dependencies.filter(({ kind, service }) => kind === 'http' && service === 'degraded'),
  );
  const inherited = [...new Set(sick.map(explain)), outages, passedOn].flat();
  if (alert !== undefined && own.length + inherited.length === 0) {
    inherited.push(...firstOf(forErrors, here));
    if (inherited.length === 0) own.push({ kind: 'alert', vertex, alert });
  }

  const isDegraded = inherited.length > 0 || alert !== undefined || instances.some((one) => one.answersBadly);
  // A tunnel or TCP proxy is healthy while nothing answers behind it.
  const isCutOff = outages.length > 0 && dependencies.every(({ service }) => service === 'down');
  return {
    own,
    unexplained: new Set(unexplained),
    inherited: distinct(inherited),
    service: isDown || isCutOff ? 'down' : isDegraded ? 'degraded' : 'normal',
    suspects: firstOf(behind, here),
  };
}

/** An outage fails the checks of all instances or of none. Only afterwards do they recover one by one. */
function whyChecksFail(
  instances: readonly Instance[],
  outages: readonly Cause[],
  suspects: readonly Cause[],
): readonly Cause[] {
  if (!instances.some(answers)) return firstOf(outages, suspects);
  return outages.length > 0
    ? []
    : suspects.filter(({ kind }) => kind === 'interrupted' || kind === 'release');
}

function firstOf(...choices: readonly (readonly Cause[])[]): readonly Cause[] {
  return choices.find(({ length }) => length > 0) ?? [];
}

function suspectsAt(subject: Subject, snapshot: Snapshot): readonly Cause[] {
  const { vertex, instances, lost } = subject;
  if (instances.every(({ state }) => state === 'missing')) return [{ kind: 'missing', vertex }];
  if (lacksPrimary(subject, snapshot)) return firstOf(lost, [{ kind: 'no-primary', vertex }]);
  const release = releaseFor(snapshot.releases, vertex.name);
  const { service, step = 'gate' } = release?.failure ?? {};
  // Its answers reached clients. They may have broken a caller although they had no errors.
  if (service === vertex.name && step === 'gate' && isRecent(release, snapshot.now))
    return [{ kind: 'release', vertex }];
  if (snapshot.now - snapshot.interruptedAt(vertex.name) > aftermathMs) return [];
  return firstOf(lost, [{ kind: 'interrupted', vertex }]);
}

/** Whether nodes may still run it, or figures may still show its errors. */
function isRecent(release: Release | undefined, now: number): boolean {
  return release?.state === 'failed' || now - (release?.endedAt ?? now) <= aftermathMs;
}

/** A release is blamed if only the instances that it has changed have symptoms. */
function ownCauses(
  { vertex, alert }: Subject,
  sick: readonly Instance[],
  { releases, now }: Snapshot,
): Cause[] {
  if (alert?.actions.some(({ code }) => code === 'revision-restore'))
    return [{ kind: 'alert', vertex, alert }];
  const release = releaseFor(releases, vertex.name);
  const hasFailed = release?.failure?.service === vertex.name;
  const isChanged = (one: Instance) =>
    !['pending', 'untouched', 'offline', undefined].includes(one.rollout) &&
    !(release?.state === 'undone' && one.symptom === 'unhealthy');
  const isBlamed = hasFailed || (release?.state === 'running' && sick.every(isChanged));
  const others = isRecent(release, now) && isBlamed ? sick.filter((one) => !isChanged(one)) : sick;
  return [
    ...(others.length > 0 ? [{ kind: 'instances', vertex, instances: others } as const] : []),
    ...((hasFailed && isRecent(release, now)) || others.length < sick.length
      ? [{ kind: 'release', vertex } as const]
      : []),
  ];
}

/** A host name doesn't suffer from what is behind the other names of its load balancer. */
function judgeEntry(
  { edges, backends = new Set() }: Vertex,
  findings: ReadonlyMap<Vertex, Finding>,
): Finding {
  const harmful = (vertices: Iterable<Vertex>) =>
    [...vertices]
      .flatMap((vertex) => findings.get(vertex) ?? [])
      .filter(({ service }) => service !== 'normal');
  const inherited = distinct([
    ...harmful(edges.keys()).flatMap(({ own }) => own),
    ...causesIn(harmful(backends)),
  ]);
  return {
    own: [],
    unexplained: new Set(),
    inherited,
    service: inherited.length > 0 ? 'degraded' : 'normal',
    suspects: [],
  };
}

/** The health of an instance of the vertex with this finding. */
export function instanceHealth(one: Instance, finding: Finding | undefined): TopologyHealth {
  if (one.symptom === undefined) return one.isConfirmed ? 'healthy' : 'unknown';
  return one.symptom === 'lost' || finding?.unexplained.has(one) ? 'failing' : 'affected';
}
