import { existsSync } from 'node:fs';
import { access, constants, mkdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join, relative } from 'node:path';
import type { NodeView } from '@shoal/common';
import { builtinBlueprintsDir, isCheckout, isRolloutEnded, lockHolder, ShoalError } from '@shoal/common';
import { type ControllerClient, connect } from '../../client/client.js';
import { findCredentials } from '../../client/credentials.js';
import type { CommandContext } from '../../terminal/context.js';
import type { DemoLayout, DemoNode, DemoService } from './configuration.js';
import { layoutOf, servicePort, writeConfigurations, writeSpec } from './configuration.js';
import { type DemoProcess, endWords, startProcess, unlessEnded } from './processes.js';
import { until } from './until.js';

/** Flags of `shoal demo`. */
export interface DemoFlags {
  readonly dir: string;
  readonly reset?: boolean;
  readonly service?: string;
  readonly network?: string;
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

async function startController(layout: DemoLayout, processes: DemoProcess[]): Promise<DemoProcess> {
  const args = ['controller', 'run', '--config', layout.controllerConfig];
  const controller = startProcess('controller', args, join(layout.directory, 'controller.log'));
  processes.push(controller);
  // Wait for its log message, because another process could answer at its address.
  await unlessEnded([controller], controller.waitForField('msg', 'controller started'));
  return controller;
}

async function startAgent(
  layout: DemoLayout,
  node: DemoNode,
  client: ControllerClient,
  known: readonly NodeView[],
): Promise<DemoProcess> {
  if (!known.some((n) => n.name === node.name)) {
    const { token } = await client.call('token.create', { ttl: '10m', uses: 1 });
    await writeFile(node.tokenFile, `${token}\n`, { mode: 0o600 });
  }
  await mkdir(node.directory, { recursive: true, mode: 0o700 });
  return startProcess(
    node.name,
    ['agent', 'run', '--config', node.configFile],
    join(layout.directory, `${node.name}.log`),
  );
}

/** Applies the demo's own spec to a new cluster. */
async function applySpec(
  context: CommandContext,
  layout: DemoLayout,
  client: ControllerClient,
  service: DemoService,
): Promise<void> {
  const spec = await writeSpec(layout, service);
  const { revision } = await client.call('status.get', {});
  if (revision.latest !== 0) return waitForServices(context, layout, client);
  const applied = await client.call('spec.apply', { spec, file: layout.spec, reason: 'demo' });
  context.note('Rolling out the spec, node by node ...');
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
}

/**
 * Waits for the services that the user applied last time. Unhealthy ones are only reported, so that the user
 * can fix them while the demo runs.
 */
async function waitForServices(
  context: CommandContext,
  layout: DemoLayout,
  client: ControllerClient,
): Promise<void> {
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

/** The command as the user can type it here: in a checkout, through npx. */
export function userCommand(): string {
  return isCheckout ? 'npx shoal' : 'shoal';
}

/** URLs at which the demo's own service answers; none if the user has applied another spec. */
async function servingUrls({ nodes }: DemoLayout): Promise<string[]> {
  const serving = await Promise.all(nodes.map((node) => answers(node).catch(() => false)));
  return nodes.filter((_, index) => serving[index]).map((node) => `http://${node.address}:${servicePort}/`);
}

function welcome(layout: DemoLayout, firstRun: string | undefined, first: string): string {
  const shoal = userCommand();
  const spec = relative(process.cwd(), layout.spec);
  const trying = [
    ['status', 'show the state of the cluster'],
    ['members', 'list the gossip members: the controller and three nodes'],
    [`apply ${spec}`, 'apply your changes (try another "body"), node by node, without downtime'],
    ['revision diff', 'show what you changed'],
    ['logs -f', "follow the services' logs on all nodes"],
  ] as const;
  const widest = Math.max(...trying.map(([command]) => command.length));
  const lines = trying.map(([command, what]) => `  ${shoal} ${command.padEnd(widest)}   ${what}`);
  return `
${first}
Console:    http://${layout.httpAddress}/
${firstRun === undefined ? '' : `First run:  ${firstRun}   (creates the admin account; works once)\n`}
Try these commands in a second terminal:
${lines.join('\n')}

Process logs: ${relative(process.cwd(), layout.directory)}/*.log. Ctrl-C stops everything.
`;
}

async function run(
  context: CommandContext,
  layout: DemoLayout,
  service: DemoService,
  processes: DemoProcess[],
): Promise<void> {
  const started = Number(process.env['SHOAL_STARTED_AT'] ?? Date.now());
  context.note('Starting the controller ...');
  const controller = await startController(layout, processes);
  const client = connect(await findCredentials(layout.credentials));
  try {
    context.note('Starting three agents ...');
    const { nodes } = await client.call('node.list', {});
    for (const node of layout.nodes) processes.push(await startAgent(layout, node, client, nodes));
    const joined = async (): Promise<boolean> => {
      const now = await client.call('node.list', {});
      return now.nodes.filter((n) => n.connected).length === layout.nodes.length;
    };
    await unlessEnded(processes, until(joined, 'three agents to join'));
    await unlessEnded(processes, applySpec(context, layout, client, service));
    const urls = await servingUrls(layout);
    const seconds = ((Date.now() - started) / 1000).toFixed(1);
    const session = (await (await fetch(`http://${layout.httpAddress}/api/v1/session`)).json()) as {
      firstRun?: boolean;
    };
    const link = session.firstRun === true ? await controller.waitForField('firstRunUrl') : undefined;
    const first =
      urls.length === 0 ? `Running after ${seconds} s.` : `Serving after ${seconds} s: ${urls.join('  ')}`;
    context.print(welcome(layout, link, first));
  } finally {
    client.close();
  }
  // The demo keeps running, so that users can kill a process and watch how the others react.
  await Promise.all(
    processes.map(async (p) => {
      const end = await p.ended;
      if (!context.interrupted.aborted)
        context.note(`${p.name} ${endWords(end)}. To start it again: ${userCommand()} ${p.args.join(' ')}`);
    }),
  );
}

/**
 * Processes that use the demo's directories, such as `node-2 (process 4711)`. After the demo has stopped its
 * own, these are the ones that the user started.
 */
async function othersThatRun({ nodes, directory }: DemoLayout): Promise<string[]> {
  const all = [...nodes, { name: 'controller', directory: join(directory, 'controller') }];
  const found = await Promise.all(
    all.map(async ({ name, directory: own }) => {
      const pid = await lockHolder(own);
      return pid === undefined ? [] : [`${name} (process ${pid})`];
    }),
  );
  return found.flat();
}

/**
 * Stops an agent and its service. The service of a killed agent keeps running, by design. To stop that too, a
 * new agent takes it over and is then stopped, unless the user has already started one.
 */
async function stopAgent(layout: DemoLayout, agent: DemoProcess): Promise<void> {
  await agent.stop();
  if ((await agent.ended).code === 0) return;
  const node = layout.nodes.find(({ name }) => name === agent.name);
  if (node !== undefined && (await lockHolder(node.directory)) !== undefined) return;
  const successor = startProcess(agent.name, agent.args, join(layout.directory, `${agent.name}.log`));
  await Promise.race([successor.waitForField('msg', 'agent started'), successor.ended]);
  await successor.stop();
}

/** Runs the demo until Ctrl-C (or SIGTERM), then stops the agents and the controller, in this order. */
export async function runDemo(context: CommandContext, flags: DemoFlags): Promise<void> {
  const layout = layoutOf(flags.dir, flags.network);
  const service = await serviceOf(flags.service);
  if (flags.reset === true) await rm(layout.directory, { recursive: true, force: true });
  await writeConfigurations(layout, exampleBlueprints());
  const processes: DemoProcess[] = [];
  const interrupted = new Promise<void>((end) => context.interrupted.addEventListener('abort', () => end()));
  try {
    await Promise.race([run(context, layout, service, processes), interrupted]);
  } finally {
    context.note('Stopping ...');
    await Promise.all(processes.filter((p) => p.name !== 'controller').map((p) => stopAgent(layout, p)));
    await Promise.all(processes.map((p) => p.stop()));
    const others = await othersThatRun(layout);
    if (others.length > 0)
      context.note(`Still running, because you started them yourself: ${others.join(', ')}`);
    context.note('Stopped. The next start continues from this state.');
  }
}
