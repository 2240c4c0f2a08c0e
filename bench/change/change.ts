import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from '../../test/lab/cluster/cluster.js';
import type { BenchOptions } from '../shared/arguments.js';
import { createCluster, prepareLab } from '../shared/lab-modules.js';
import type { Figure, Measurement } from '../shared/report.js';
import { AnsibleTool, installAnsible } from './ansible-tool.js';
import { Load } from './load.js';
import { SaltTool, saltBinds, saltVersion } from './salt-tool.js';
import { ShoalTool } from './shoal-tool.js';
import type { Tool } from './tool.js';
import { type Times, Trials } from './trials.js';
import { Watch } from './watch.js';

const nodeNames = ['web-1', 'web-2', 'web-3', 'web-4', 'web-5'];
/** The gate compares with the minute before a change, so the load runs that long first. */
const gateHistoryMs = 60_000;

/** One value of nginx's configuration changed and nginx reloaded on five real hosts: by Shoal, by Ansible and by Salt. */
export async function compareChange(options: BenchOptions): Promise<Measurement> {
  const { trials: rounds = 7, progress } = options;
  const isWhole = options.part === undefined;
  await prepareLab(progress);
  let salt: FoundSalt = isWhole ? findSalt(progress) : { binds: {}, version: '', problem: 'left out' };
  progress('a controller and five nodes ...');
  const cluster = await createCluster({ nodes: nodeNames, binds: salt.binds });
  const { lab, controller, nodes } = cluster;
  const urls = nodes.map(({ address }) => `http://${address}:8080/`);
  // That path isn't logged. Otherwise the gate would take the watch for clients, and no host would be idle.
  const watch = new Watch(
    lab,
    urls.map((url) => `${url}.shoal/health`),
  );
  const trials = new Trials({ rounds, watch, startLoad: () => new Load(lab, urls), progress });
  try {
    const shoal = async (gate: 'off' | 'default'): Promise<void> => {
      for (const strategy of isWhole ? (['all-at-once', 'one-by-one'] as const) : (['one-by-one'] as const))
        await trials.using(new ShoalTool(cluster, strategy, gate), (tool) => trials.measure(tool));
    };
    if (isWhole) {
      await shoal('off');
      await shoal('default');
    } else await new ShoalTool(cluster, 'all-at-once', 'off').begin();
    await trials.busy(async () => {
      const busySince = Date.now();
      if (isWhole) await shoal('off');
      await delay(Math.max(0, busySince + gateHistoryMs - Date.now()));
      await shoal('default');
    });
    const template = await templateOf(cluster);
    await stopShoal(cluster);
    const idleAndBusy = async (tool: Tool): Promise<void> => {
      if (isWhole) await trials.measure(tool);
      await trials.busy(() => trials.measure(tool));
    };
    const ansible = await installAnsible(controller, nodes);
    await trials.using(new AnsibleTool({ controller, nodes, template }, false), idleAndBusy);
    if (isWhole)
      await trials.using(new AnsibleTool({ controller, nodes, template }, true), (tool) =>
        trials.measure(tool),
      );
    if (salt.problem === '') {
      await trials.using(new SaltTool({ lab, controller, nodes, template }), idleAndBusy).catch((error) => {
        salt = { ...salt, problem: `didn't run (${problemOf(error)})` };
      });
    }
    const busyRates = trials.rates.map(Math.round).join(', ');
    return {
      versions: { ansible, salt: salt.problem === '' ? salt.version : salt.problem },
      setup: { hosts: nodeNames.length, rounds, 'requests/s of a busy host, by tool': busyRates },
      figures: figures(trials.times),
    };
  } finally {
    await watch.stop();
    await cluster.destroy();
  }
}

interface FoundSalt {
  readonly binds: Readonly<Record<string, string>>;
  readonly version: string;
  /** Why there is none; empty: there is. */
  readonly problem: string;
}

function findSalt(progress: (text: string) => void): FoundSalt {
  try {
    return { binds: saltBinds(progress), version: saltVersion, problem: '' };
  } catch (error) {
    const problem = `not installable (${problemOf(error)})`;
    progress(`Salt: ${problem}`);
    return { binds: {}, version: '', problem };
  }
}

function problemOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split('\n')[0] ?? '';
}

/** nginx's configuration as Shoal wrote it, with a variable in place of the value. */
async function templateOf({ nodes }: Cluster): Promise<string> {
  const text = (await nodes[0]?.read('/etc/nginx/nginx.conf')) ?? '';
  const template = text.replace(/add_header X-Change [\w-]+;/, 'add_header X-Change {{ change }};');
  if (template === text) throw new Error("the changed value isn't in the node's configuration");
  return template;
}

/** What the others are measured beside is nginx alone: it goes on. */
async function stopShoal({ controller, nodes }: Cluster): Promise<void> {
  await controller.exec('systemctl stop shoal-controller');
  await Promise.all(nodes.map((node) => node.exec('systemctl stop shoal-agent')));
}

function figures(all: readonly Times[]): Figure[] {
  const isShoal = ({ name }: Times): boolean => name.startsWith('Shoal');
  return all.flatMap((times): Figure[] => {
    const { name, isBusy, serving, ended } = times;
    const label = isBusy ? `${name}, busy` : name;
    const value = medianOf(serving);
    const peers = isShoal(times) ? all.filter((other) => !isShoal(other) && other.isBusy === isBusy) : [];
    return [
      { name: `${label}: all serve, median`, value, unit: 's' },
      { name: `${label}: all serve, worst`, value: Math.max(...serving), unit: 's' },
      { name: `${label}: command ended, median`, value: medianOf(ended), unit: 's' },
      ...peers.map((other): Figure => {
        const peer = medianOf(other.serving);
        const ratio = { to: other.name, value: value / peer, peer };
        return { name: `${label}: all serve, beside ${other.name}`, value, unit: 's', ratio };
      }),
    ];
  });
}

function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const [low = 0, high = 0] = [sorted[Math.ceil(sorted.length / 2) - 1], sorted[middle]];
  return (low + high) / 2;
}
