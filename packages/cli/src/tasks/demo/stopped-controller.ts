import { relative } from 'node:path';
import type { DemoNode } from './configuration.js';
import type { ScenarioContext } from './scenario.js';
import { userCommand } from './user-command.js';

/** The shortest term that any controller can be set to. */
const termSeconds = 60;

/** By the value of `shoal_agent_lease_state`. */
const stateWords = [
  'active',
  'restored',
  'warning: not renewed',
  'expired, in the grace period',
  "degraded: out of the gossip, no changes, the free tier's limits",
];
const [restored, degraded] = [1, 4];

/** From the agent's own metrics, which need no controller. */
async function leaseOf({ metricsAddress }: DemoNode): Promise<{ state: number; secondsLeft: number }> {
  const response = await fetch(`http://${metricsAddress}/metrics`, { signal: AbortSignal.timeout(5000) });
  const text = await response.text();
  const value = (name: string): number =>
    Number(new RegExp(`^shoal_agent_lease_${name}\\S* (\\S+)`, 'm').exec(text)?.[1]);
  return { state: value('state'), secondsLeft: value('remaining_seconds') };
}

/** Stops the controller until all leases have run out. They are only short during this scenario. */
export async function stoppedController(context: ScenarioContext): Promise<void> {
  const { cluster, say, report, waitFor, pause, afterwards } = context;
  const { nodes, directory } = cluster.layout;
  const leases = () => Promise.all(nodes.map(leaseOf));
  const observe = async (): Promise<number[]> => {
    const states = (await leases()).map(({ state }) => state);
    if (new Set(states).size === 1) report('Leases of all nodes', stateWords[states[0] ?? 0] ?? 'unknown');
    return states;
  };
  afterwards(async () => {
    await cluster.stopController();
    say('Starting the controller again, with its usual leases');
    await cluster.startController();
    const link = await cluster.firstRunUrl();
    if (link !== undefined) say(`The link for the first run is now ${link}`);
    await waitFor('new leases', async () => (await observe()).every((state) => state <= restored));
  });
  say(`Leases usually last 7 days. Restarting the controller with leases of ${termSeconds} s`);
  await cluster.stopController();
  await cluster.startController('--set', `leaseTtl=${termSeconds}s`);
  await waitFor('short leases', async () =>
    (await leases()).every(({ secondsLeft }) => secondsLeft < 2 * termSeconds),
  );
  await cluster.stopController();
  const seconds = Math.round(Math.max(...(await leases()).map(({ secondsLeft }) => secondsLeft)));
  say(`Stopped the controller, and with it the console. The nodes will degrade in ${seconds} s`);
  await waitFor('the nodes to degrade', async () => (await observe()).every((state) => state === degraded));
  await pause(`Ask a node: ${userCommand()} status --local ${relative('.', `${directory}/node-1`)}`);
}
