import { counted, isRolloutEnded, ShoalError } from '@shoal/common';
import { type DemoBalancer, findBalancer, poolOf } from './balancer.js';
import type { DemoCluster } from './cluster.js';
import { balancerSpec } from './configuration.js';
import type { DemoMessage } from './control.js';
import type { DemoTraffic } from './traffic.js';
import { until } from './until.js';
import { userCommand } from './user-command.js';

/** What a scenario works with. */
export interface ScenarioContext {
  readonly cluster: DemoCluster;
  readonly balancer: DemoBalancer;
  /** Prints a line. */
  say(text: string): void;
  /** Prints a measured state, unless it is the same as the last one of this subject. */
  report(subject: string, state: string): void;
  /** Waits for a condition, which gets the load balancer's pool. Changes of the pool are reported. */
  waitFor(what: string, condition: (pool: readonly string[]) => Promise<boolean>): Promise<void>;
  /** Leaves the user time to look. */
  pause(advice: string): Promise<void>;
  /** Sets what repairs the cluster afterwards. It also runs after an error or an interruption. */
  afterwards(repair: () => Promise<void>): void;
}

/** Causes a fault, and reports how the cluster reacts. */
export type Scenario = (context: ScenarioContext) => Promise<void>;

export interface ScenarioDeps {
  readonly cluster: DemoCluster;
  readonly traffic: DemoTraffic;
  readonly send: (message: DemoMessage) => void;
  /** Ends the scenario early. */
  readonly interrupted: AbortSignal;
  /** The whole demo stops, so nobody waits for it to be healthy. */
  readonly stopping: AbortSignal;
}

const pauseSeconds = 10;

/** What keeps the cluster from being healthy and idle. */
async function problemsOf({ client }: DemoCluster): Promise<string[]> {
  const { rollout } = await client.call('status.get', {});
  if (rollout !== null && !isRolloutEnded(rollout.status))
    return [`revision ${rollout.revision} is being rolled out`];
  const { nodes } = await client.call('node.list', {});
  return nodes.flatMap(({ name, status, member, lease }) => {
    // A failed change was rolled back, so that node serves.
    if (status !== 'ok' && status !== 'failed') return `${name} is ${status}`;
    return member === 'alive' && lease?.state !== 'degraded' ? [] : `${name} isn't in the gossip`;
  });
}

async function readyBalancer(cluster: DemoCluster): Promise<DemoBalancer> {
  let problems = ["the controller doesn't answer"];
  const isReady = async (): Promise<boolean> => {
    problems = await problemsOf(cluster);
    return problems.length === 0;
  };
  await until(isReady, 'a healthy demo', { timeoutMs: 5000, intervalMs: 500 }).catch(() => {
    throw new ShoalError('demo-not-ready', `The demo isn't ready: ${problems.join(', ')}`, {
      hint: `See \`${userCommand()} status\`. If you have stopped a process, start it again, or restart the demo.`,
    });
  });
  const balancer = await findBalancer(cluster.client);
  if (balancer?.isServing) return balancer;
  if (balancer !== undefined)
    throw new ShoalError('demo-not-ready', `The load balancer isn't serving`, {
      hint: `See \`${userCommand()} service show ${balancer.service}\`.`,
    });
  throw new ShoalError('demo-not-ready', "The spec lacks the demo's load balancer", {
    hint: `Add this under \`services\` in ${cluster.layout.spec}, and apply it:\n${balancerSpec()}`,
  });
}

/**
 * Runs a scenario, repairs the cluster, and waits until that is as healthy as before.
 * @throws ShoalError `demo-not-ready` before anything is changed; `wait-timeout`
 */
export async function runScenario(scenario: Scenario, deps: ScenarioDeps): Promise<void> {
  const { cluster, traffic, send, interrupted, stopping } = deps;
  const balancer = await readyBalancer(cluster);
  const before = { ...traffic.counts, at: performance.now(), pool: await poolOf(balancer, cluster.layout) };
  const states = new Map<string, string>();
  let signal = interrupted;
  let repair = async (): Promise<void> => {};

  const say = (text: string): void =>
    send({ seconds: Math.round((performance.now() - before.at) / 1000), text });
  const report = (subject: string, state: string): void => {
    if (states.get(subject) !== state) say(`${subject}: ${state}`);
    states.set(subject, state);
  };
  const waitFor: ScenarioContext['waitFor'] = (what, condition) => {
    const check = async (): Promise<boolean> => {
      const pool = await poolOf(balancer, cluster.layout);
      report('Pool', pool.join(', '));
      return condition(pool);
    };
    return until(check, what, { timeoutMs: 180_000, intervalMs: 250, signal });
  };
  const pause = (advice: string): Promise<void> => {
    say(`Waiting ${pauseSeconds} s. ${advice}`);
    const end = performance.now() + pauseSeconds * 1000;
    return waitFor('the pause to end', async () => performance.now() >= end);
  };

  report('Pool', before.pool.join(', '));
  try {
    interrupted.throwIfAborted();
    await scenario({
      cluster,
      balancer,
      say,
      report,
      waitFor,
      pause,
      afterwards: (own) => {
        repair = own;
      },
    });
  } catch (error) {
    if (!interrupted.aborted) throw error;
    say('Interrupted. Restoring the demo');
  } finally {
    signal = stopping;
    await repair();
  }
  const isRestored = async (pool: readonly string[]): Promise<boolean> =>
    pool.length >= before.pool.length &&
    !pool.join().includes('(down)') &&
    (await problemsOf(cluster)).length === 0;
  await waitFor('the demo to be healthy', isRestored);
  const [requests, failed] = [
    traffic.counts.requests - before.requests,
    traffic.counts.failed - before.failed,
  ];
  const result =
    requests === 0
      ? 'Its traffic is off.'
      : `Its traffic meanwhile: ${counted(requests, 'request')}, ${failed} failed.`;
  send({ text: `The demo is healthy again. ${result}`, requests, failed });
}
