import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../machine/repository-layer.js';
import { type Cluster, type ClusterOptions, createCluster } from './cluster.js';

const script = join(import.meta.dirname, '../../../lab/cluster/busy-load.lua');

/** wrk's connections. When it ends, each may have a request that the services log, but wrk doesn't count. */
export const connections: number = 32;

/** What wrk measured. */
export interface LoadResult {
  /** Those that were answered. */
  readonly requests: number;
  /** Socket errors, answers after more than 10 s, and statuses from 400. */
  readonly failed: number;
  readonly seconds: number;
  readonly p99Ms: number;
}

/**
 * `edge` (HAProxy on the node `lb`) before `shop` (nginx on `web`), which answers all paths below /shop/. The lab is a
 * trusted proxy, so that it can name many clients. Both nodes get two secrets to search their logs for.
 */
export function busySpec({ lab }: Cluster): string {
  const secrets = '"# ", { secret: api-key }, " ", { secret: db-password }';
  return `
cluster: shoal
services:
  shop:
    blueprint: nginx
    nodes: [web]
    params:
      listenPort: 8080
      body: shop
      trustedProxies: [${lab.fabric.address}]
      extraConfig: { text: ["location /shop/ { try_files /index.html =404; }\\n", ${secrets}] }
  edge:
    blueprint: haproxy
    nodes: [lb]
    needs: [shop]
    params:
      service: shop
      backendPort: 8080
      listenPort: 8000
      trustedProxies: [${lab.fabric.address}]
      extraConfig: { text: [${secrets}] }
`;
}

/** A cluster that runs `busySpec`. */
export async function createBusyGateway(options: Omit<ClusterOptions, 'nodes'> = {}): Promise<Cluster> {
  const cluster = await createCluster({ ...options, nodes: ['lb', 'web'] });
  for (const name of ['api-key', 'db-password'])
    await cluster.shoal(['secret', 'set', name], { input: randomBytes(24).toString('base64') });
  await cluster.apply(busySpec(cluster), 'a load balancer and a web server');
  return cluster;
}

/** Layers in which mtail and rsyslog are installed, but don't run. */
export async function ensureLogPeersLayers(): Promise<string> {
  const packages = ['mtail', 'rsyslog'];
  const repository = await ensureRepositoryLayer('log-peers', packages);
  return await ensurePreinstalledLayers('log-peers', repository, { packages, units: packages });
}

/** Sends requests to `edge` with wrk: `rate` a second, or by default as many as it answers. */
export async function runBusyLoad({ lab }: Cluster, seconds: number, rate?: number): Promise<LoadResult> {
  const wrk = ['wrk', '-t1', `-c${connections}`, `-d${Math.ceil(seconds)}s`, '--timeout=10s', '-s', script];
  const { stdout } = await lab.fabric.exec(
    [...wrk, `http://${lab.host('lb').address}:8000/`, ...(rate === undefined ? [] : ['--', String(rate)])],
    { timeoutMs: (seconds + 60) * 1000 },
  );
  return JSON.parse(stdout.slice(stdout.lastIndexOf('{'))) as LoadResult;
}
