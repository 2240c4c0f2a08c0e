import type { GateRules, NodeView, TrafficWindow } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { NodeQuestions } from './ask-nodes.js';
import { trafficProblem } from './finding.js';
import type { Topology } from './topology.js';

export interface CausesDeps {
  readonly nodes: Pick<Nodes, 'places' | 'view'>;
  readonly questions: NodeQuestions;
  readonly topology: Topology;
  readonly now: () => number;
}

/** A changed service on one node that has a problem. */
export interface FailingInstance {
  readonly node: string;
  readonly service: string;
  readonly since: number;
  readonly before: TrafficWindow | undefined;
  readonly rules: GateRules;
  /** Whether the rollout hasn't touched a node's services yet. */
  readonly isUnchanged: (node: string) => boolean;
}

/** So many nodes of a service are asked. */
const mostAsked = 5;

/** What else than its change could cause a service's problem; undefined: nothing is known. */
export async function findCause(trouble: FailingInstance, deps: CausesDeps): Promise<string | undefined> {
  const { nodes, questions, topology } = deps;
  const { node, service, since, rules } = trouble;
  if (!(await questions.answers(node))) return `${node} doesn't answer`;
  for (const needed of topology.needs(service)) {
    const names = topology.nodesOf(needed, nodes.places()).map(({ name }) => name);
    const silent = await Promise.all(
      names.slice(0, mostAsked).map(async (name) => !(await questions.answers(name))),
    );
    for (const [index, name] of names.entries()) {
      const fault = silent[index] ? "doesn't answer" : faultOf(nodes.view(name), needed, since);
      if (fault !== undefined) return `${needed} on ${name}, which it needs, ${fault}`;
    }
    // Other answers of what it needs may well come from other requests.
    const others = await judgeOthers(
      needed,
      names,
      { ...trouble, rules: { ...rules, changedAnswers: 'warn', brokenAnswers: 'warn' } },
      deps,
    );
    if (others.includes('bad')) return `${needed}, which it needs, answers badly too`;
  }
  const peers = topology.nodesOf(service, nodes.places()).map(({ name }) => name);
  const verdicts = await judgeOthers(service, peers.filter(trouble.isUnchanged), trouble, deps);
  const isShared = verdicts.filter((verdict) => verdict === 'bad').length > verdicts.length / 2;
  return isShared ? 'its unchanged nodes answer badly too' : undefined;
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
  { since, before, rules }: FailingInstance,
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
