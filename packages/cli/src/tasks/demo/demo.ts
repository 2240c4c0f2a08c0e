import { existsSync } from 'node:fs';
import { access, constants, mkdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { builtinBlueprintsDir, isRolloutEnded, ShoalError } from '@shoal/common';
import type { CommandContext } from '../../terminal/context.js';
import { findBalancer, freeBalancerPort, poolOf } from './balancer.js';
import { DemoCluster } from './cluster.js';
import { demoCommands } from './commands.js';
import type { DemoLayout, DemoNode, DemoService } from './configuration.js';
import {
  balancerBlueprint,
  demoSpec,
  layoutOf,
  servicePort,
  writeConfigurations,
  writeSpec,
} from './configuration.js';
import { serveControl } from './control.js';
import { unlessEnded } from './processes.js';
import { DemoTraffic } from './traffic.js';
import { until } from './until.js';
import { userCommand } from './user-command.js';
import { type StartedDemo, welcome } from './welcome.js';

/** Flags of `shoal demo`. */
export interface DemoFlags {
  readonly dir: string;
  readonly reset?: boolean;
  readonly service?: string;
  readonly network?: string;
  readonly balancer: boolean;
  readonly traffic: boolean;
}

async function onPath(program: string): Promise<boolean> {
  for (const directory of [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']) {
    try {
      await access(join(directory, program), constants.X_OK);
      return true;
    } catch {
      // Try the next directory.
    }
  }
  return false;
}

async function serviceOf(name: string | undefined): Promise<DemoService> {
  if (name === 'nginx' || name === 'gateway') return name;
  if (name !== undefined)
    throw new ShoalError('argument-invalid', `--service ${name}: expected nginx or gateway`);
  return (await onPath('nginx')) ? 'nginx' : 'gateway';
}

/**
 * The directory of the example blueprints. In the repository and in packages, it is next to the built-in
 * ones.
 */
function exampleBlueprints(): string[] {
  const directory = join(dirname(builtinBlueprintsDir()), 'examples', 'blueprints');
  return existsSync(directory) ? [directory] : [];
}

async function startAgents(cluster: DemoCluster): Promise<void> {
  const { client, layout } = cluster;
  const known = await client.call('node.list', {});
  for (const node of layout.nodes) {
    if (!known.nodes.some(({ name }) => name === node.name)) {
      const { token } = await client.call('token.create', { ttl: '10m', uses: 1 });
      await writeFile(node.tokenFile, `${token}\n`, { mode: 0o600 });
    }
    await mkdir(node.directory, { recursive: true, mode: 0o700 });
    cluster.startAgent(node);
  }
  const joined = async (): Promise<boolean> => {
    const { nodes } = await client.call('node.list', {});
    return nodes.filter(({ connected }) => connected).length === layout.nodes.length;
  };
  await unlessEnded(cluster.processes, until(joined, 'three agents to join'));
}

/** Applies the spec to a new cluster: the user's if its file exists, otherwise `ownSpec`. */
async function applySpec(context: CommandContext, cluster: DemoCluster, ownSpec: string): Promise<void> {
  const { client, layout } = cluster;
  const spec = await writeSpec(layout, ownSpec);
  const { revision } = await client.call('status.get', {});
  if (revision.latest !== 0) return waitForServices(context, cluster);
  const hasOwnBalancer = spec === ownSpec && spec.includes(balancerBlueprint);
  const applied = await client.call('spec.apply', {
    spec,
    file: layout.spec,
    reason: 'demo',
    // This makes up for the load balancer's time. There are no clients to protect yet.
    ...(hasOwnBalancer && { strategy: 'all-at-once' }),
  });
  context.note('Rolling out the spec ...');
  await until(async () => {
    const rollout = await client.call('rollout.get', { revision: applied.revision });
    const failure = rollout.nodes.find((n) => n.failure !== null)?.failure;
    if (rollout.status === 'failed') {
      throw new ShoalError(
        'rollout-failed',
        `Rolling out ${layout.spec} failed: ${failure?.message} ${failure?.output}`,
      );
    }
    return isRolloutEnded(rollout.status);
  }, 'the spec to be rolled out');
  for (const node of layout.nodes) await until(() => answers(node), `${node.name} to serve`);
  if (!hasOwnBalancer) return;
  await until(async () => {
    const balancer = await findBalancer(client);
    return balancer?.isServing === true && (await poolOf(balancer, layout)).length === layout.nodes.length;
  }, 'the load balancer to use all nodes');
}

/**
 * Waits for the services that the user applied last time. Unhealthy ones are only reported, so that the user
 * can fix them while the demo runs.
 */
async function waitForServices(context: CommandContext, { layout, client }: DemoCluster): Promise<void> {
  const missing = async (): Promise<string[]> => {
    const { nodes } = await client.call('node.list', {});
    return nodes
      .filter(({ name }) => layout.nodes.some((node) => node.name === name))
      .flatMap(({ name, services }) =>
        services
          .filter(({ health }) => health !== 'healthy')
          .map((service) => `${service.service} on ${name}`),
      );
  };
  try {
    await until(async () => (await missing()).length === 0, 'the services to be healthy', {
      timeoutMs: 30_000,
    });
  } catch (error) {
    if (!ShoalError.is(error) || error.code !== 'deadline_exceeded') throw error;
    context.note(`Not healthy: ${(await missing()).join(', ')}. For details: ${userCommand()} status`);
  }
}

async function answers(node: DemoNode): Promise<boolean> {
  const response = await fetch(`http://${node.address}:${servicePort}/`);
  await response.arrayBuffer();
  return response.ok;
}

/** URLs at which the demo's own service answers; none if the user has applied another spec. */
async function servingUrls({ nodes }: DemoLayout): Promise<string[]> {
  const serving = await Promise.all(nodes.map((node) => answers(node).catch(() => false)));
  return nodes.filter((_, index) => serving[index]).map((node) => `http://${node.address}:${servicePort}/`);
}

async function start(
  context: CommandContext,
  cluster: DemoCluster,
  spec: string,
): Promise<Omit<StartedDemo, 'hasTraffic'>> {
  const startedAt = Number(process.env['SHOAL_STARTED_AT'] ?? Date.now());
  context.note('Starting the controller ...');
  await cluster.startController();
  context.note('Starting three agents ...');
  await startAgents(cluster);
  await unlessEnded(cluster.processes, applySpec(context, cluster, spec));
  return {
    urls: await servingUrls(cluster.layout),
    balancer: await findBalancer(cluster.client),
    seconds: (Date.now() - startedAt) / 1000,
    firstRunUrl: await cluster.firstRunUrl(),
  };
}

/** Runs the demo until Ctrl-C (or SIGTERM), then stops the agents and the controller, in this order. */
export async function runDemo(context: CommandContext, flags: DemoFlags): Promise<void> {
  const layout = layoutOf(flags.dir, flags.network);
  const service = await serviceOf(flags.service);
  if (flags.reset === true) await rm(layout.directory, { recursive: true, force: true });
  await writeConfigurations(layout, exampleBlueprints());
  const spec = demoSpec(service, flags.balancer ? await freeBalancerPort(layout.host) : undefined);
  const cluster = new DemoCluster(layout);
  const interrupted = new Promise<void>((end) => context.interrupted.addEventListener('abort', () => end()));
  let traffic: DemoTraffic | undefined;
  let closeControl: (() => Promise<void>) | undefined;
  try {
    const started = await Promise.race([start(context, cluster, spec), interrupted]);
    if (started === undefined) return;
    traffic = new DemoTraffic(cluster);
    if (flags.traffic) await traffic.start();
    closeControl = await serveControl(layout.directory, demoCommands(cluster, traffic, context.interrupted));
    context.print(welcome(layout, { ...started, hasTraffic: flags.traffic }));
    // The demo keeps running, so that users can kill a process and watch how the others react.
    await Promise.race([cluster.watch(context.note), interrupted]);
  } finally {
    context.note('Stopping ...');
    await closeControl?.();
    traffic?.stop();
    const others = await cluster.stop();
    if (others.length > 0)
      context.note(`Still running, because you started them yourself: ${others.join(', ')}`);
    context.note('Stopped. The next start continues from this state.');
  }
}
