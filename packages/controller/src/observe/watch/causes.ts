import type { GateRules, NodeView, TrafficWindow } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { traceCauses } from '../causes/trace-causes.js';
import type { NodeQuestions } from './ask-nodes.js';
import { trafficProblem } from './finding.js';
import { findSwitchover } from './switchover.js';
import type { Topology } from './topology.js';

export interface CausesDeps {
  readonly nodes: Pick<Nodes, 'places' | 'view'>;
  readonly questions: NodeQuestions;
  readonly topology: Topology;
  readonly now: () => number;
}

export interface CallerCausesDeps extends CausesDeps {
  readonly nodes: Pick<Nodes, 'places' | 'place' | 'view' | 'primaries'>;
  /** Whether a rollout of a service was in progress at any time since then, ms since the epoch. */
  readonly isChanging: (service: string, since: number) => boolean;
}

/** A service that has a problem. */
interface Trouble {
  readonly service: string;
  readonly since: number;
  readonly before: TrafficWindow | undefined;
  readonly rules: GateRules;
  /** Other services' requests count from then on. Default: `since`. */
  readonly othersSince?: number;
}

/** A changed service on one node that has a problem. */
export interface FailingInstance extends Trouble {
  readonly node: string;
  /** Whether the rollout hasn't touched a node's services yet. */
  readonly isUnchanged: (node: string) => boolean;
}

/** So many nodes of a service are asked. */
const mostAsked = 5;
/** A caller's errors have lasted this long before they fail a release, ms. */
const recentMs = 16_000;

/** What else than its change could cause a service's problem; undefined: nothing is known. */
export async function findCause(trouble: FailingInstance, deps: CausesDeps): Promise<string | undefined> {
  const { nodes, questions, topology } = deps;
  const { node, service } = trouble;
  if (!(await questions.answers(node))) return `${node} doesn't answer`;
  const needed = await faultInNeeds(trouble, service, deps);
  if (needed !== undefined) return needed;
  const peers = topology.nodesOf(service, nodes.places()).map(({ name }) => name);
  const verdicts = await judgeOthers(service, peers.filter(trouble.isUnchanged), trouble, deps);
  const isShared = verdicts.filter((verdict) => verdict === 'bad').length > verdicts.length / 2;
  return isShared ? 'its unchanged nodes answer badly too' : undefined;
}

/** What else than the change of `changed` could cause the problem of its caller; undefined: nothing is known. */
export async function findCallerCause(
  trouble: Trouble & { readonly nodes: readonly string[]; readonly isAiling: boolean },
  changed: string,
  deps: CallerCausesDeps,
): Promise<string | undefined> {
  const { nodes, questions, topology, isChanging, now } = deps;
  const { service, since, isAiling } = trouble;
  if (isChanging(service, since)) return 'it is being changed too';
  const needs = topology.graph.allDependencies(service);
  const senders = topology.httpPools(service).map(({ balancer }) => balancer);
  const other = [...needs, ...senders].find((name) => name !== changed && isChanging(name, since));
  if (other !== undefined) return `${other} is being changed too`;
  const answers = await Promise.all(trouble.nodes.map((node) => questions.answers(node)));
  for (const [index, node] of trouble.nodes.entries()) {
    if (!answers[index]) return `${node} doesn't answer`;
    const fault = isAiling ? undefined : faultOf(nodes.view(node), service, since);
    if (fault !== undefined) return `it ${fault} on ${node}`;
  }
  // The period starts before the trouble, which can hide that a few requests of another service fail.
  const recent = { ...trouble, othersSince: Math.max(since, now() - recentMs) };
  return (
    findSwitchover(needs, nodes, now(), now()) ??
    (await faultInNeeds(trouble, changed, deps)) ??
    faultInNeeds(recent, changed, deps)
  );
}

/**
 * What is wrong with the services that one needs. Those that depend on `changed` may only show its fault. Dependencies
 * are asked before their users, so the first fault is where the trouble begins, and the other nodes needn't be asked.
 */
async function faultInNeeds(
  trouble: Trouble,
  changed: string,
  deps: CausesDeps,
): Promise<string | undefined> {
  const { nodes, questions, topology } = deps;
  const { service, since, rules } = trouble;
  const affected = traceCauses<string, boolean>([service], {
    dependenciesOf: (name) => topology.graph.dependencies(name),
    judge: (name, behind) => name === changed || [...behind.values()].includes(true),
  });
  for (const [needed, isAffected] of affected) {
    if (needed === service || needed === changed) continue;
    const names = topology.nodesOf(needed, nodes.places()).map(({ name }) => name);
    const silent = await Promise.all(
      names.slice(0, mostAsked).map(async (name) => !(await questions.answers(name))),
    );
    for (const [index, name] of names.entries()) {
      if (isAffected && !silent[index]) continue;
      const fault = silent[index] ? "doesn't answer" : faultOf(nodes.view(name), needed, since);
      if (fault !== undefined) return `${needed} on ${name}, which it needs, ${fault}`;
    }
    if (isAffected) continue;
    // Other answers of what it needs may well come from other requests.
    const others = await judgeOthers(
      needed,
      names,
      { ...trouble, rules: { ...rules, changedAnswers: 'warn', brokenAnswers: 'warn' } },
      deps,
    );
    if (others.includes('bad')) return `${needed}, which it needs, answers badly too`;
  }
  return undefined;
}

function faultOf({ connected, services }: NodeView, name: string, since: number): string | undefined {
  const status = services.find(({ service }) => service === name);
  if (!connected) return "isn't connected";
  if (status === undefined) return "doesn't run yet";
  if (status.health === 'unhealthy' || status.process === 'failed') return 'is unhealthy';
  return (status.startedAt ?? 0) > since ? 'has restarted' : undefined;
}

/** Judges the requests on other nodes by the same standard. Those with too few are left out. */
async function judgeOthers(
  service: string,
  names: readonly string[],
  { since: troubleSince, othersSince: since = troubleSince, before, rules }: Trouble,
  { questions, topology, now }: CausesDeps,
): Promise<('good' | 'bad')[]> {
  const periods = names.slice(0, mostAsked).map((node) => ({ node, since, until: now() }));
  // Only load balancers see broken bodies, and which 404s reached a client.
  const pooled = await questions.atBalancers(topology, service, periods);
  const isSeen = [...(pooled?.windows.values() ?? [])].some(
    ({ requests }) => requests >= rules.minRequests / 2,
  );
  const reading = isSeen ? pooled : await questions.atNodes(service, periods);
  return [...(reading?.windows.values() ?? [])]
    .filter(({ requests }) => requests >= rules.minRequests / 2)
    .map((after) => trafficProblem(before, after, { ...rules, observeMs: 0, minRequests: 1 }))
    .map((problem) => (problem === undefined ? 'good' : 'bad'));
}
