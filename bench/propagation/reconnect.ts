import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { BenchOptions } from '../shared/arguments.js';
import { packagedNode } from '../shared/installed.js';
import { sampleProcess } from '../shared/processes.js';
import { type Figure, type Measurement, median } from '../shared/report.js';
import { sampleEveryMs } from './host.js';
import { type Cluster, type Cost, costOf, join } from './measure-shoal.js';
import { sizesOf } from './propagation.js';
import { ControllerProcess } from './shoal.js';
import { createTls } from './tls.js';
import { shareOf, Workers } from './workers.js';

const bareAddress = '127.97.3.1';
const statusPauseMs = 3000;

/** What a restart costs the controller for each agent, beside a bare gRPC server, and how soon `status` answers. */
export async function reconnect(options: BenchOptions): Promise<Measurement> {
  const { progress, seconds = 20 } = options;
  const node = await packagedNode();
  const figures: Figure[] = [];
  for (const nodes of new Set(sizesOf(options))) {
    progress(`${nodes} links to a bare gRPC server ...`);
    const bareMs = await measureBare(nodes, node);
    const directory = await mkdtemp(`${tmpdir()}/shoal-reconnect-`);
    const controller = await ControllerProcess.start(directory, 1, '', node);
    const workers = new Workers(node);
    try {
      const measured = await measureRestarts({ controller, workers, nodes, progress }, bareMs, seconds);
      figures.push(...measured.map((figure) => ({ ...figure, name: `${nodes} nodes: ${figure.name}` })));
    } finally {
      await workers.stop();
      await controller.stop();
      await rm(directory, { recursive: true, force: true });
    }
  }
  return { setup: { 'Node.js': 'packaged', 'afterwards (s)': seconds }, figures };
}

/** Processor time of a new bare server for each connection, ms. */
async function measureBare(nodes: number, execPath: string): Promise<number> {
  const { server: own, client: tls } = await createTls(bareAddress);
  const server = fork(new URL('./bare-server.js', import.meta.url), { execPath, execArgv: [] });
  const workers = new Workers(execPath);
  const cpuSeconds = (): number => sampleProcess(server.pid ?? 0).cpuSeconds;
  try {
    server.send({ address: bareAddress, tls: own });
    const [endpoint] = await once(server, 'message', { signal: AbortSignal.timeout(60_000) });
    const before = cpuSeconds();
    await workers.ask((worker) => ({ kind: 'bare', endpoint, tls, links: shareOf(nodes, worker) }));
    return ((cpuSeconds() - before) * 1000) / nodes;
  } finally {
    await workers.stop();
    server.kill('SIGKILL');
  }
}

/** The first restart measures connecting alone. During the second, agents send samples and an operator asks. */
async function measureRestarts(cluster: Cluster, bareMs: number, seconds: number): Promise<Figure[]> {
  const { controller, workers, nodes, progress } = cluster;
  const perNode = (name: string, { cpuSeconds }: Cost): Figure => {
    const value = (cpuSeconds * 1000) / nodes;
    return { name, value, unit: 'ms', ratio: { to: 'bare', value: value / bareMs, peer: bareMs } };
  };
  const connect = (): Promise<Cost> => costOf(controller, () => workers.connected(nodes, progress));
  progress(`${nodes} agents enroll and get a manifest ...`);
  await join(cluster);
  await controller.rolledOut(await controller.commit('page'));
  progress('a restart ...');
  await controller.restart();
  const startSeconds = controller.sample().cpuSeconds;
  const alone = await connect();
  progress('a restart with samples and status ...');
  await workers.ask(() => ({ kind: 'sample' }));
  await delay(sampleEveryMs);
  await controller.restart();
  const [busy, [firstStatus = Number.NaN, ...statusMeanwhile]] = await withStatus(controller, connect());
  const samplesBefore = await workers.total('samplesConfirmed');
  const [after, statusAfter] = await withStatus(
    controller,
    costOf(controller, () => delay(seconds * 1000)),
  );
  const samples = (await workers.total('samplesConfirmed')) - samplesBefore;
  const interval = /^shoal_sample_interval_floor_seconds (\d+)$/m.exec(await controller.metrics())?.[1];
  return [
    { name: 'processor time until the port is open', value: startSeconds, unit: 's' },
    { ...perNode('from then on, to reconnect a node', alone), aim: 2 * bareMs },
    { name: 'until all are connected', value: alone.seconds, unit: 's' },
    perNode('with samples and status: to reconnect a node', busy),
    { name: 'with samples and status: until all are connected', value: busy.seconds, unit: 's' },
    { name: 'first status, which waits for the rest of the start', value: firstStatus, unit: 's' },
    { name: 'status meanwhile, median', value: median(statusMeanwhile), unit: 's' },
    { name: 'status meanwhile, max', value: Math.max(...statusMeanwhile), unit: 's', aim: 2 },
    { name: 'status afterwards, max', value: Math.max(...statusAfter), unit: 's', aim: 2 },
    { name: 'load afterwards', value: (after.cpuSeconds * 100) / after.seconds, unit: '% of a core' },
    { name: 'samples stored afterwards', value: samples / after.seconds, unit: '/s' },
    { name: 'lengthened interval of samples (0: none)', value: Number(interval), unit: 's' },
    { name: 'highest memory (RSS)', value: controller.peakBytes() / 1e6, unit: 'MB' },
  ];
}

/** Asks for the status until `work` ends. Adds the seconds of each answer; Infinity: it failed. */
async function withStatus(controller: ControllerProcess, work: Promise<Cost>): Promise<[Cost, number[]]> {
  const times: number[] = [];
  // A failure is thrown below, after the present question.
  work.catch(() => undefined);
  for (;;) {
    const answer = await costOf(controller, () => controller.status()).catch(() => undefined);
    times.push(answer?.seconds ?? Number.POSITIVE_INFINITY);
    const cost = await Promise.race([work, delay(statusPauseMs)]);
    if (cost && times.length > 1) return [cost, times];
  }
}
