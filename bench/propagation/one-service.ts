import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packagedNode } from '../shared/installed.js';
import { type Figure, median } from '../shared/report.js';
import { join as joinNodes } from './measure-shoal.js';
import { ControllerProcess } from './shoal.js';
import { Workers, workerCount } from './workers.js';

const { longestQueue } = (await import(
  import.meta.resolve('../../../packages/controller/dist/fleet/rollout/overlap.js')
)) as typeof import('../../packages/controller/src/fleet/rollout/overlap.js');

const nodes = 20;
/** Changes that aren't counted, because they still compile the controller's code. */
const warmUps = 5;
/** How much a change beside many services may cost, compared with one beside few. */
const aims = { deploy: 1.2, apply: 2 } as const;

type Command = keyof typeof aims;

/** Each service runs on two nodes, so `shop` shares its nodes with a tenth of the others. */
function specOf(others: number, round: number): string {
  const nodeAt = (at: number): string => `node-${at % workerCount}-${Math.floor((at % nodes) / workerCount)}`;
  const service = (name: string, index: number, more: string): string => `  ${name}:
    blueprint: app
    nodes: [${nodeAt(2 * index)}, ${nodeAt(2 * index + 1)}]
    params: { command: [dash], port: ${9000 + index}, ${more} }
`;
  const rest = Array.from({ length: others }, (_, at) => service(`app-${at}`, at + 1, 'package: dash'));
  const shop = service('shop', 0, `environment: { ROUND: "${round}" }`);
  return `cluster: bench\nrollout: { strategy: all-at-once, gate: { observe: 0s } }\nservices:\n${shop}${rest.join('')}`;
}

/**
 * The controller's processor time for `shoal deploy` and `shoal apply` of one service, from the start of the command
 * until the rollout has succeeded, beside 10 and beside 100 other services.
 */
export async function measureOneService(
  root: string,
  trials: number,
  progress: (text: string) => void,
): Promise<Figure[]> {
  const few = await costsBeside(10, root, trials, progress);
  const many = await costsBeside(100, root, trials, progress);
  return (['deploy', 'apply'] as const).flatMap((command) => [
    { name: `${command} beside 10 other services: processor time`, value: few[command], unit: 'ms' },
    { name: `${command} beside 100 other services: processor time`, value: many[command], unit: 'ms' },
    { name: `${command}: 100 ÷ 10`, value: many[command] / few[command], unit: 'x', aim: aims[command] },
  ]);
}

/** What the last ten changes of a full queue cost the controller, compared with the first ten. */
export async function measureQueue(root: string, progress: (text: string) => void): Promise<Figure[]> {
  progress(`a queue of ${longestQueue} changes ...`);
  const directory = join(root, 'queue');
  const costs = await withCluster(directory, progress, async (costOf) => {
    const spec = join(directory, 'cluster.yaml');
    const text = specOf(longestQueue, 0);
    await writeFile(spec, text);
    await costOf('deploy', 'shop', join(directory, 'release'), '--spec', spec);
    // A canary of all other services holds up every change of one of them.
    await writeFile(spec, text.replaceAll('package: dash', 'package: bash'));
    await costOf('apply', spec, '--strategy', 'canary', '--no-wait');
    const found: number[] = [];
    for (let at = 0; at < longestQueue; at += 1)
      found.push(await costOf('service', 'set', `app-${at}`, 'environment.X=z', '--no-wait'));
    return found;
  });
  const [first, last] = [median(costs.slice(0, 10)), median(costs.slice(-10))];
  return [
    { name: 'queued changes 1 to 10: processor time', value: first, unit: 'ms' },
    { name: 'queued changes 91 to 100: processor time', value: last, unit: 'ms' },
    { name: 'queue: last ÷ first', value: last / first, unit: 'x', aim: 1 },
  ];
}

/** Medians, in ms. */
function costsBeside(
  others: number,
  root: string,
  trials: number,
  progress: (text: string) => void,
): Promise<Record<Command, number>> {
  progress(`one service beside ${others} others ...`);
  const directory = join(root, `beside-${others}`);
  const [release, spec] = [join(directory, 'release'), join(directory, 'cluster.yaml')];
  return withCluster(directory, progress, async (costOf) => {
    const rounds: Record<Command, number>[] = [];
    for (let round = 0; round < warmUps + trials; round += 1) {
      await writeFile(join(release, 'version'), String(round));
      await writeFile(spec, specOf(others, round));
      // The first one adds the services.
      const deploy = await costOf('deploy', 'shop', release, ...(round === 0 ? ['--spec', spec] : []));
      rounds.push({ deploy, apply: await costOf('apply', spec) });
    }
    const medianOf = (command: Command): number => median(rounds.slice(warmUps).map((one) => one[command]));
    return { deploy: medianOf('deploy'), apply: medianOf('apply') };
  });
}

/** Starts a controller with its nodes, and makes the folder `release`. `costOf` runs a command, and returns milliseconds. */
async function withCluster<T>(
  directory: string,
  progress: (text: string) => void,
  measure: (costOf: (...words: string[]) => Promise<number>) => Promise<T>,
): Promise<T> {
  await mkdir(join(directory, 'release'), { recursive: true });
  await writeFile(join(directory, 'release/version'), '');
  const controller = await ControllerProcess.start(directory, 0, '', await packagedNode());
  const workers = new Workers();
  try {
    await joinNodes({ controller, workers, nodes, progress });
    return await measure(async (...words) => {
      const before = controller.exactCpuSeconds();
      await controller.command(words);
      return (controller.exactCpuSeconds() - before) * 1000;
    });
  } finally {
    await workers.stop();
    await controller.stop();
  }
}
