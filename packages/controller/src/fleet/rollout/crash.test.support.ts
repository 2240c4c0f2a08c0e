import { scenarios } from './crash-scenarios.test.support.js';
import {
  type KillPoint,
  killPoints,
  type Scenario,
  SimulatedCluster,
} from './simulated-cluster.test.support.js';
import type { Leaders } from './simulated-store.test.support.js';
import type { RolloutState } from './state.js';
import { seeded } from './world.test.support.js';

/** Problems at the end: each node must run what the outcome says and have a known status. */
function verdict(cluster: SimulatedCluster, state: RolloutState | undefined): string[] {
  const { scenario, problems } = cluster;
  if (state === undefined) return ['no rollout'];
  const wrong = [...problems];
  if (state.status !== scenario.ends) wrong.push(`ended as ${state.status}`);
  const { undone = scenario.ends !== 'succeeded' } = scenario;
  if (state.undone !== undone) wrong.push(`undone is ${state.undone}`);
  for (const { node, status } of state.nodes) {
    const agent = cluster.agents.get(node);
    const target = cluster.targetOf(node);
    const should = status === 'succeeded' ? 2 : 1;
    if (!['succeeded', 'failed', 'untouched', 'undone'].includes(status))
      wrong.push(`${node} is left as ${status}`);
    if (target !== should) wrong.push(`${node} ${status} should be at ${target}`);
    if (agent?.running !== `h${should}`) wrong.push(`${node} ${status} runs ${agent?.running}`);
    if (status === 'succeeded' && state.undone) wrong.push(`${node} keeps what was undone`);
    const tries = 1 + (scenario.requests?.filter(({ what }) => what === 'retry').length ?? 0);
    if ((agent?.tries ?? 0) > tries) wrong.push(`${node} tried ${agent?.tries} times`);
  }
  return wrong;
}

/** The outcome of one simulated rollout. */
export interface Run {
  readonly wrong: readonly string[];
  readonly kills: number;
  /** Of the controller's last process. */
  readonly transactions: number;
  readonly ticks: number;
}

/** Provides an empty store for each run. Default: one in memory, with a controller that restarts. */
type NewLeaders = () => Promise<Leaders>;

/** Plays a scenario. `plan`: where each process of the controller is killed. */
export async function simulate(
  scenario: Scenario,
  plan: readonly { transaction: number; point: KillPoint }[],
  leaders?: NewLeaders,
): Promise<Run> {
  const cluster = new SimulatedCluster(scenario, plan, await leaders?.());
  const wrong = verdict(cluster, await cluster.run()).map(
    (what) => `${scenario.name}, killed ${JSON.stringify(plan)}: ${what}`,
  );
  return { wrong, kills: cluster.kills, transactions: cluster.transactions, ticks: cluster.tick };
}

/**
 * Plays a scenario without a kill, and then once for each point of each transition. `oneKill`: the points take
 * turns, and one kill is enough for a transition.
 */
export async function killAtEachTransition(
  scenario: Scenario,
  { leaders, oneKill = false }: { leaders?: NewLeaders; oneKill?: boolean } = {},
): Promise<{ wrong: string[]; transitions: number; runs: number; kills: number }> {
  const whole = await simulate(scenario, [], leaders);
  const total = { wrong: [...whole.wrong], transitions: whole.transactions, runs: 0, kills: 0 };
  for (let transaction = 0; transaction < whole.transactions; transaction += 1) {
    const first = (transaction + scenarios.indexOf(scenario)) % killPoints.length;
    for (const point of [...killPoints.slice(first), ...killPoints.slice(0, first)]) {
      const run = await simulate(scenario, [{ transaction, point }], leaders);
      total.runs += 1;
      total.kills += run.kills;
      total.wrong.push(...run.wrong);
      if (oneKill && run.kills > 0) break;
    }
  }
  return total;
}

/** Plays a random scenario with up to twelve kills for each seed from 1 to `seeds`. */
export async function killAtRandom(
  seeds: number,
  leaders?: NewLeaders,
): Promise<Pick<Run, 'wrong' | 'kills'>> {
  let kills = 0;
  const wrong: string[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    const chance = seeded(seed);
    const scenario = scenarios[Math.floor(chance() * scenarios.length)];
    if (scenario === undefined) continue;
    const plan = Array.from({ length: 12 }, () => ({
      transaction: Math.floor(chance() * 4),
      point: killPoints[Math.floor(chance() * killPoints.length)] ?? 'acted',
    }));
    const run = await simulate(scenario, plan, leaders);
    kills += run.kills;
    wrong.push(...run.wrong.map((what) => `seed ${seed}: ${what}`));
  }
  return { wrong, kills };
}
