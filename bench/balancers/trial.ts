import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Manifest, Params } from '@shoal/common';
import type { LoadReport } from '../../test/load/report.js';
import { HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const reporting = (await import(
  `${root}test/dist/load/report.js`
)) as typeof import('../../test/load/report.js');
const { startLoad } = (await import(
  `${root}test/dist/load/start-load.js`
)) as typeof import('../../test/load/start-load.js');

/** The load balancers that are compared, by their blueprints. */
export const balancers = ['haproxy', 'nginx-lb'] as const;
export type Balancer = (typeof balancers)[number];

/** What is done to a balancer under load, and what became of the requests. */
export interface Trial {
  readonly drains: LoadReport;
  readonly reloads: LoadReport;
}

/** A load's report for people. */
export const describeLoad: (report: LoadReport) => string = reporting.describeLoad;

/** How much of it. */
export interface TrialInput {
  /** Times that a member is drained, and put back. */
  readonly drains: number;
  /** Times that a parameter changes. */
  readonly reloads: number;
  readonly requestsPerSecond: number;
}

const port = 18500;
const listenPort = 18501;
/** So long after the end of a change the next one comes, in ms: what a change leaves behind has its time. */
const pauseMs = 1000;
const networks: Readonly<Record<Balancer, string>> = { haproxy: '127.98.1', 'nginx-lb': '127.98.2' };

/** Runs one balancer as an agent runs it, in front of three backends, and changes it under load. */
export async function tryBalancer(balancer: Balancer, input: TrialInput): Promise<Trial> {
  const network = networks[balancer];
  const addresses = [1, 2, 3].map((host) => `${network}.${host}`);
  const backends = spawn(
    process.execPath,
    [join(import.meta.dirname, 'backends.js'), String(port), ...addresses],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  await once(backends.stdout, 'data');
  const host = await HostUnderTrial.start(`${network}.9`, addresses, ['backend']);
  try {
    await host.converge(await manifestFor(balancer, 0));
    const target = `http://${network}.9:${listenPort}`;
    const load = () =>
      startLoad({ targets: [target], requestsPerSecond: input.requestsPerSecond, mix, connections: 40 });
    const drained = load();
    await delay(pauseMs);
    for (let i = 0; i < input.drains; i++) {
      await host.drain(addresses[i % 3]);
      await delay(pauseMs);
      await host.drain(undefined);
      await delay(pauseMs);
    }
    const drains = await drained.stop();
    const reloaded = load();
    await delay(pauseMs);
    for (let i = 1; i <= input.reloads; i++) {
      await host.converge(await manifestFor(balancer, i));
      await delay(pauseMs);
    }
    return { drains, reloads: await reloaded.stop() };
  } finally {
    await host.stop();
    backends.stdin.end();
  }
}

const mix = [
  { path: '/', expect: '^127', weight: 7 },
  { path: '/search?q=one', expect: '^127', weight: 2 },
  { path: '/orders', method: 'POST', body: 'one order', expect: '^127', weight: 1 },
] as const;

/** The service with a largest body that depends on `change`: another one needs a reload. */
function manifestFor(balancer: Balancer, change: number): Promise<Manifest> {
  const params: Params = {
    service: 'backend',
    port,
    listenPort,
    listenOn: 'node',
    maxBodySize: `${change + 1}m`,
    ...(balancer === 'haproxy' ? { maxConnections: 2000 } : {}),
  };
  return manifestOf(balancer, params, change + 1);
}
