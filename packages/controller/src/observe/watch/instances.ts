import { isDeepStrictEqual } from 'node:util';
import {
  type CodedText,
  coded,
  type GateRules,
  persistentFaults,
  type ServiceEvidence__Output,
  type ServiceStatusView,
  sumOfWindows,
  type TrafficWindow,
  withoutMissingFiles,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { NodeQuestions, Period, Reading } from './ask-nodes.js';
import { findCause } from './causes.js';
import {
  type ControlGroup,
  type Finding,
  isStarving,
  laterRules,
  nextFinding,
  trafficProblem,
} from './finding.js';
import type { InstanceFacts } from './node-result.js';
import { findSwitchover } from './switchover.js';
import type { Topology } from './topology.js';

/** A changed service on one node. */
export interface Instance {
  readonly node: string;
  readonly service: string;
  readonly own: ServiceEvidence__Output | undefined;
  readonly rules: GateRules;
  /** The end of the minute that it is compared with, ms since the epoch. Earlier than its turn after a bad revision. */
  goodUntil: number;
  /** When its turn began, and when its change was done. */
  readonly startedAt: number;
  readonly changedAt: number;
  /** Crashes that it had by then. */
  readonly restarts: number;
  /** Its node is waiting for the result. */
  isFresh: boolean;
  /** See `PoolJoins.warning`. Empty if it is no new backend. */
  poolWarning?: string | undefined;
  finding: Finding;
  before?: TrafficWindow | undefined;
  after?: TrafficWindow | undefined;
  pooled?: InstanceFacts['pooled'];
  unhealthyAt?: number | undefined;
}

export interface InspectDeps {
  readonly nodes: Pick<Nodes, 'places' | 'view' | 'measured' | 'connection' | 'place' | 'primaries'>;
  readonly questions: NodeQuestions;
  /** Undefined: there was no revision. */
  readonly old: Topology | undefined;
  readonly topology: Topology;
  readonly isUnchanged: (node: string) => boolean;
  /** Names another rollout's release of a service that this one calls, if that may be what breaks it now. */
  readonly calledRelease: (service: string) => string | undefined;
  readonly now: () => number;
}

/** How much traffic is compared, ms. */
const windowMs = 60_000;
/** A service that is unhealthy for this long has a problem, ms. */
const unhealthyMs = 10_000;
const mostWitnesses = 5;
/** Missing files are counted on so many nodes of a service. */
const mostCounted = 100;
/** So many instances of a service are examined for other causes; the others share the result. */
const mostExamined = 3;

/** Looks at the instances of one service, and updates their findings. */
export async function inspectInstance(
  service: string,
  instances: readonly Instance[],
  deps: InspectDeps,
): Promise<void> {
  const { questions, topology, now } = deps;
  const at = now();
  const sinceOf = ({ finding }: Instance): number => Math.min(at, Math.max(finding.since, at - windowMs));
  const periods = instances.map((one) => ({ node: one.node, since: sinceOf(one), until: at }));
  const [pooled, witnesses, missingFiles] = await Promise.all([
    questions.atBalancers(topology, service, periods),
    askWitnesses(service, instances, deps),
    countMissingFiles(service, instances, deps),
  ]);
  const isPooled = pooled !== undefined && pooled.seenBy !== '';
  const reading = isPooled ? pooled : await questions.atNodes(service, periods);
  const persistentSinceOf = ({ finding }: Instance): number =>
    Math.min(at, Math.max(finding.persistentSince ?? finding.since, at - windowMs));
  const moved = instances
    .filter((one) => persistentSinceOf(one) !== sinceOf(one))
    .map((one) => ({ node: one.node, since: persistentSinceOf(one), until: at }));
  const whole = await (isPooled && moved.length > 0
    ? questions.atBalancers(topology, service, moved)
    : questions.atNodes(service, moved));
  await askBaselines(service, instances, isPooled, deps);
  // Also those that the rollout changes: a primary hands over before each restart, even for a good change.
  const needed = topology.graph.allDependencies(service);
  const causes: (string | undefined)[] = [];
  for (const instance of instances) {
    const { node, before, isFresh } = instance;
    const logged = reading.windows.get(node);
    const after = logged && pooled && !isPooled ? withoutMissingFiles(logged) : logged;
    const isOut = isOutOfUse(instance, deps);
    const others = isOut ? undefined : witnesses(node);
    const rules = rulesNow(instance);
    const longer = moved.some((one) => one.node === node) ? whole?.windows.get(node) : after;
    const persistent = longer && persistentFaults(before, longer, rules).failure;
    const inTraffic = (after && trafficProblem(before, after, rules, others)) ?? persistent;
    const seen =
      inTraffic && isPooled
        ? coded('seen-by-balancers', { balancers: reading.seenBy }, inTraffic)
        : inTraffic;
    const problem = isOut ? undefined : (seen ?? ailment(instance, at, deps));
    if (problem !== undefined && causes.length < mostExamined) {
      const trouble = {
        node,
        service,
        before,
        rules,
        since: persistent === undefined ? sinceOf(instance) : persistentSinceOf(instance),
        isUnchanged: deps.isUnchanged,
      };
      causes.push(await findCause(trouble, deps));
    }
    const switchover =
      problem &&
      (findSwitchover(needed, deps.nodes, instance.finding.troubleAt ?? at, at) ??
        (isFresh ? undefined : deps.calledRelease(service)));
    instance.after = after;
    instance.finding = nextFinding(instance.finding, {
      at,
      problem,
      cause: causes.at(-1),
      switchover,
      after,
      isFresh,
      isPersistent: persistent !== undefined,
      isNarrow:
        inTraffic !== undefined &&
        after !== undefined &&
        trafficProblem(before, { ...after, routes: [], consumers: [] }, rules, others) === undefined,
    });
    if (isOut) instance.finding = { ...instance.finding, persistentSince: at };
    instance.pooled = pooled && {
      ...pooled,
      before,
      after: pooled.windows.get(node),
      missingFiles,
      isStarving: after !== undefined && isStarving(before, after, others),
    };
  }
}

/** During the turn of the nodes in progress. All nodes count, because old versions are asked for new files too. */
async function countMissingFiles(
  service: string,
  instances: readonly Instance[],
  { questions, topology, nodes, now }: InspectDeps,
): Promise<number> {
  const starts = instances.filter(({ isFresh }) => isFresh).map(({ startedAt }) => startedAt);
  if (starts.length === 0) return 0;
  const period = { since: Math.min(...starts), until: now() };
  const places = topology.nodesOf(service, nodes.places()).slice(0, mostCounted);
  const reading = await questions.atBalancers(
    topology,
    service,
    places.map(({ name }) => ({ node: name, ...period })),
  );
  return [...(reading?.windows.values() ?? [])].reduce((sum, { missingFiles = 0 }) => sum + missingFiles, 0);
}

function rulesNow({ rules, isFresh, before }: Instance): GateRules {
  // After an outage of the controller, the agents may have forgotten the time before.
  const limit = before?.ms === 0 ? { maxErrorRateIncrease: Math.max(0.5, rules.maxErrorRateIncrease) } : {};
  return { ...(isFresh ? rules : laterRules(rules)), ...limit };
}

async function askBaselines(
  service: string,
  instances: readonly Instance[],
  isPooled: boolean,
  deps: InspectDeps,
): Promise<void> {
  const { questions, old } = deps;
  const missing = instances.filter(({ before }) => before === undefined);
  if (missing.length === 0) return;
  const periods = missing.map(({ node, goodUntil }) => minuteBefore(node, goodUntil));
  const pooled = isPooled && old ? await questions.atBalancers(old, service, periods) : undefined;
  const { windows } = pooled ?? (await questions.atNodes(service, periods));
  for (const instance of missing) instance.before = windows.get(instance.node);
  // Agents remember five minutes at most, and a series of bad revisions can take longer.
  const earlier = missing.filter(({ goodUntil, startedAt }) => goodUntil < startedAt);
  const forgotten = earlier.filter(({ before }) => before && before.ms < windowMs / 2);
  // The service may be newer than the last bad revision. Then its last minute is used, unless that has errors.
  const idle = earlier.filter((one) => one.before?.requests === 0 && !forgotten.includes(one));
  const emptyWindows = idle.map(({ before }) => before);
  const again = [...forgotten, ...idle];
  for (const one of again) Object.assign(one, { goodUntil: one.startedAt, before: undefined });
  await askBaselines(service, again, isPooled, deps);
  for (const [index, one] of idle.entries()) if (one.before?.errors !== 0) one.before = emptyWindows[index];
}

function minuteBefore(node: string, at: number): Period {
  return { node, since: at - windowMs, until: at };
}

/** How the other backends of its pools are doing, if the load balancers should be sending requests to all. */
async function askWitnesses(
  service: string,
  instances: readonly Instance[],
  { questions, old, topology, nodes, now }: InspectDeps,
): Promise<(node: string) => ControlGroup | undefined> {
  const pools = topology.httpPools(service);
  const isSpread =
    isDeepStrictEqual(old?.httpPools(service), pools) &&
    !pools.some((pool) => pool.isSticky || pool.prefersSite);
  const silent = instances.filter(({ after }) => (after?.requests ?? 0) === 0);
  if (!isSpread || silent.length === 0) return () => undefined;
  const names = topology.nodesOf(service, nodes.places()).map(({ name }) => name);
  const asked = names.slice(-mostWitnesses);
  const at = now();
  const goodUntil = Math.min(...silent.map((one) => one.goodUntil));
  // Only the last seconds, because all clients may have left meanwhile.
  const [had, have] = await Promise.all(
    [
      asked.map((node) => minuteBefore(node, goodUntil)),
      asked.map((node) => ({ node, since: at - 5000, until: at })),
    ].map((periods) => questions.atBalancers(topology, service, periods)),
  );
  const without = (reading: Reading | undefined, node: string): TrafficWindow =>
    sumOfWindows(
      asked.flatMap((name) => (name === node ? [] : (reading?.windows.get(name) ?? []))),
      'side by side',
    );
  return (node) => ({ before: without(had, node), after: without(have, node) });
}

/** What a node last reported about a service. */
export function statusOf(
  { node, service }: Pick<Instance, 'node' | 'service'>,
  { nodes }: Pick<InspectDeps, 'nodes'>,
): ServiceStatusView | undefined {
  return nodes.measured(node)?.services.find((one) => one.service === service);
}

/** How often a service has crashed on a node. */
export function restartsOf(node: string, service: string, deps: Pick<InspectDeps, 'nodes'>): number {
  return statusOf({ node, service }, deps)?.restarts ?? 0;
}

/** Offline or drained: not the change's fault. */
function isOutOfUse({ node, service }: Instance, { nodes }: InspectDeps): boolean {
  return nodes.connection(node) === null || nodes.measured(node)?.draining?.includes(service) === true;
}

/** Whether a service keeps crashing or stays unhealthy on a node; undefined: neither. Updates `unhealthyAt`. */
export function ailment(
  instance: Pick<Instance, 'node' | 'service' | 'restarts' | 'unhealthyAt'>,
  at: number,
  deps: Pick<InspectDeps, 'nodes'>,
): CodedText | undefined {
  const { health, process, restarts = 0, detail = '', exit, startedAt } = statusOf(instance, deps) ?? {};
  const isUnhealthy = health === 'unhealthy' || process === 'failed';
  instance.unhealthyAt = isUnhealthy ? (instance.unhealthyAt ?? at) : undefined;
  const crashes = restarts - instance.restarts;
  if (crashes > 1 && at - (startedAt ?? at) < windowMs) {
    const crashed = coded('keeps-crashing', { times: crashes });
    return exit === undefined ? crashed : coded('last-exit', { exit }, crashed);
  }
  return at - (instance.unhealthyAt ?? at) >= unhealthyMs ? coded('became-unhealthy', { detail }) : undefined;
}
