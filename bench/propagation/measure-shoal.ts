import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '@shoal/common';
import { packagedNode } from '../shared/installed.js';
import { sampleEveryMs } from './host.js';
import { now } from './links.js';
import { type Input, type Measured, pauseMs, percentile, settleMs, since } from './measured.js';
import { usesPerToken } from './messages.js';
import { ControllerProcess } from './shoal.js';
import { shareOf, Workers, workerCount } from './workers.js';

/** Of the gateway on every node: with them its manifest has about 60 KB. */
const endpoints = 60;

/** One size of the benchmark, with what only Shoal does. */
export interface ShoalInput extends Input {
  /** How long the idle controller is measured. */
  readonly idleSeconds: number;
}

interface Commit {
  readonly arrived: readonly number[];
  /** Until the controller has judged the node's report, in the transaction that stores the result. */
  readonly acknowledged: readonly number[];
  /** Until that is stored for all nodes, as a client sees it. */
  readonly succeeded: number;
  readonly bytes: number;
  readonly cpuSeconds: number;
  readonly clientCpuSeconds: number;
}

/** Wall time, and the controller's processor time. */
export interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

/** See `Commit` for the times. */
export interface MeasuredShoal extends Measured {
  readonly acknowledged: readonly number[];
  readonly succeeded: readonly number[];
  readonly manifestBytes: number;
  /** Offers after the first revision that held a whole manifest. */
  readonly wholePushes: number;
  /** Enrolling and connecting all nodes. */
  readonly joining: Cost;
  /** Only reports and metrics arrive. */
  readonly idle: Cost;
  /** Samples of metrics that were stored in that time. */
  readonly samplesConfirmed: number;
  /** Seconds until the answer, by question; NaN: it failed. */
  readonly questions: ReadonlyMap<string, number>;
  /** The highest resident memory until then. */
  readonly peakBytes: number;
  /** Processor seconds for the same change, by the number of other services. */
  readonly beside: ReadonlyMap<number, number>;
}

/** Connects the nodes to a new controller, commits changes, and then leaves it idle. */
export async function measureShoal(input: ShoalInput): Promise<MeasuredShoal> {
  const { directory, nodes, progress } = input;
  const controller = await ControllerProcess.start(directory, endpoints, '', await packagedNode());
  const workers = new Workers();
  const cluster: Cluster = { controller, workers, nodes, progress };
  try {
    const empty = controller.sample();
    progress(`${nodes} agents enroll and connect ...`);
    const joining = await costOf(controller, () => join(cluster));
    await delay(settleMs);
    const residentPerConnection = (controller.sample().residentBytes - empty.residentBytes) / nodes;
    progress('the first manifest ...');
    await commitOnce(cluster, 'page 0');
    const wholeBefore = await controller.wholeOffers();
    const commits = await commitAll(cluster, input.commits);
    const { residentBytes } = controller.sample();
    const wholePushes = (await controller.wholeOffers()) - wholeBefore;
    progress(`${input.idleSeconds} s with only reports and metrics ...`);
    await workers.ask(() => ({ kind: 'sample' }));
    // Each node's first sample creates its journal.
    await delay(sampleEveryMs);
    const samplesBefore = await workers.total('samplesConfirmed');
    const idle = await costOf(controller, () => delay(input.idleSeconds * 1000));
    const samplesConfirmed = (await workers.total('samplesConfirmed')) - samplesBefore;
    const questions = await askQuestions(cluster);
    const peakBytes = controller.peakBytes();
    const beside = await besideOthers(cluster);
    const mean = (of: (commit: Commit) => number): number =>
      commits.reduce((sum, commit) => sum + of(commit), 0) / commits.length;
    return {
      arrived: commits.flatMap(({ arrived }) => arrived),
      acknowledged: commits.flatMap(({ acknowledged }) => acknowledged),
      succeeded: commits.map(({ succeeded }) => succeeded),
      bytesPerNode: mean(({ bytes }) => bytes) / nodes,
      cpuSecondsPerCommit: mean(({ cpuSeconds }) => cpuSeconds),
      clientCpuSecondsPerCommit: mean(({ clientCpuSeconds }) => clientCpuSeconds),
      residentPerConnection,
      residentBytes,
      manifestBytes: workers.manifestBytes,
      wholePushes,
      joining,
      idle,
      samplesConfirmed,
      questions,
      peakBytes,
      beside,
    };
  } finally {
    await workers.stop();
    await controller.stop();
  }
}

/** A controller with its simulated agents. */
export interface Cluster extends Pick<Input, 'nodes' | 'progress'> {
  readonly controller: ControllerProcess;
  readonly workers: Workers;
}

/** What the controller takes while `work` runs. */
export async function costOf(controller: ControllerProcess, work: () => Promise<unknown>): Promise<Cost> {
  const before = controller.sample().cpuSeconds;
  const begun = now();
  await work();
  return { seconds: (now() - begun) / 1000, cpuSeconds: controller.sample().cpuSeconds - before };
}

/** Enrolls and connects all nodes. */
export async function join({ controller, workers, nodes, progress }: Cluster): Promise<void> {
  // Hosts that enroll by the same token at once get in each other's way: each process has its own.
  const tokens: string[][] = [];
  for (let worker = 0; worker < workerCount; worker += 1) {
    const own = Array.from({ length: Math.ceil(shareOf(nodes, worker) / usesPerToken) }, async () => {
      return (await controller.client.call('token.create', { ttl: '1h', uses: usesPerToken })).token;
    });
    tokens.push(await Promise.all(own));
  }
  await workers.ask((worker) => ({
    kind: 'link',
    controller: controller.address,
    tokens: tokens[worker] ?? [],
    nodes: Array.from({ length: shareOf(nodes, worker) }, (_, index) => `node-${worker}-${index}`),
  }));
  await workers.connected(nodes, progress);
}

async function commitAll(cluster: Cluster, count: number): Promise<Commit[]> {
  const commits: Commit[] = [];
  while (commits.length < count) {
    await delay(pauseMs);
    const once = await commitOnce(cluster, `page ${commits.length + 1}`);
    commits.push(once);
    cluster.progress(
      `commit ${commits.length}: verified p99 ${percentile(once.arrived, 0.99).toFixed(0)} ms, ` +
        `acknowledged p99 ${percentile(once.acknowledged, 0.99).toFixed(0)} ms, succeeded after ${once.succeeded.toFixed(0)} ms; ` +
        `processor time ${(once.cpuSeconds * 1000).toFixed(0)} ms, of the agents ${(once.clientCpuSeconds * 1000).toFixed(0)} ms`,
    );
  }
  return commits;
}

async function besideOthers(cluster: Cluster): Promise<Map<number, number>> {
  const costs = new Map<number, number>();
  for (const others of [10, 100].filter((count) => count <= shareOf(cluster.nodes, 1))) {
    cluster.progress(`beside ${others} other services ...`);
    const seconds: number[] = [];
    for (const round of [0, 1, 2, 3])
      seconds.push((await commitOnce(cluster, `page ${round} of ${others}`, others)).cpuSeconds);
    // The first one has added them.
    costs.set(others, percentile(seconds.slice(1), 0.5));
  }
  return costs;
}

async function commitOnce(
  { controller, workers, nodes }: Cluster,
  body: string,
  others = 0,
): Promise<Commit> {
  const bytesBefore = workers.bytesRead();
  const cpuBefore = controller.sample().cpuSeconds;
  const clientCpuBefore = workers.cpuSeconds();
  const begun = now();
  const revision = await controller.commit(body, others);
  await controller.rolledOut(revision);
  const succeeded = now() - begun;
  const cpuSeconds = controller.sample().cpuSeconds - cpuBefore;
  const clientCpuSeconds = workers.cpuSeconds() - clientCpuBefore;
  const bytes = workers.bytesRead() - bytesBefore;
  const arrived = since(await workers.arrivals(revision, nodes), begun);
  const rollout = await controller.client.call('rollout.get', { revision });
  const acknowledged = rollout.nodes.map(({ node, endedAt }) => {
    if (endedAt === null) throw new Error(`${node} has not ended`);
    return endedAt - begun;
  });
  return { arrived, acknowledged, succeeded, bytes, cpuSeconds, clientCpuSeconds };
}

async function askQuestions({ controller, progress }: Cluster): Promise<Map<string, number>> {
  const { client } = controller;
  const questions = {
    status: () => client.call('status.get', {}),
    'node list': () => client.call('node.list', {}),
    'service list': () => client.call('service.list', {}),
    '/metrics': () => controller.metrics(),
  };
  const times = new Map<string, number>();
  for (const [name, ask] of Object.entries(questions)) {
    try {
      times.set(name, (await costOf(controller, ask)).seconds);
    } catch (error) {
      progress(`${name} failed: ${messageOf(error)}`);
      times.set(name, Number.NaN);
    }
  }
  return times;
}
