import { isRolloutEnded, type RolloutView } from '@shoal/common';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { type Load, startLabLoad } from '../../cluster/load.js';
import type { CommandResult } from '../../machine/command.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { serviceProgram } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import type { Version } from './verification-cases.js';
import { caddy, type Subject } from './verification-subjects.js';

/** A service on web1 and web2, behind HAProxy on edge. */
export interface Scene {
  readonly cluster: Cluster;
  /** Applies a version with default settings but a shorter watch. It may fail. */
  apply(
    version: Partial<Version>,
    more?: { flags?: readonly string[]; balancer?: object; rollout?: object },
  ): Promise<CommandResult>;
  rollout(revision?: number): Promise<RolloutView>;
  /** Waits until the newest rollout has ended, or with `watch` until this one's watch has. */
  ended(revision?: number, what?: 'watch'): Promise<RolloutView>;
  /** Eight clients with 40 requests a second, or a scanner. */
  startClients(kind?: 'scanner'): Load;
  fuse(command: 'touch' | 'rm -f'): Promise<unknown>;
}

const slowly = { timeoutMs: 240_000, intervalMs: 1000 };
const requests = [
  { path: '/' },
  { path: '/about' },
  // An odd sum, or each kind of request would always reach the same node.
  { path: '/orders/17', weight: 4 },
  { path: '/cart', method: 'POST', body: 'x' },
] as const;

/** The layer of a host on which Caddy is installed. */
export async function ensureCaddyLayer(): Promise<string> {
  const bare = await ensureRepositoryLayer('caddy', ['caddy']);
  return ensurePreinstalledLayers('caddy-installed', bare, { packages: ['caddy'], units: ['caddy'] });
}

export async function createScene(t: Test, subject: Subject): Promise<Scene> {
  const { installed } = await ensureContainersLayers();
  const layer = subject === caddy ? await ensureCaddyLayer() : installed;
  const layers = { edge: installed, web1: layer, web2: layer };
  const cluster = await createCluster({ nodes: ['edge', 'web1', 'web2'], containers: true, layers });
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  const { lab, controller } = cluster;
  const edge = lab.host('edge');
  await edge.copyIn(await serviceProgram(), '/usr/local/bin/web');
  await edge.exec('systemd-run --property StandardOutput=null /usr/local/bin/web -listen :9000');
  const serviceOf = await subject.prepare(cluster, `${edge.address}:9000`);
  // The load comes from the lab's own network, and names its clients like a proxy.
  const trustedProxies = [`${edge.address.replace(/\d+$/, '0')}/24`];
  const rollout: Scene['rollout'] = (revision) =>
    cluster.ask('rollout', 'show', ...(revision ? ['--revision', String(revision)] : []));
  return {
    cluster,
    rollout,
    async apply({ text = 'first', rules = [], port = 8080 }, { flags = [], balancer, ...more } = {}) {
      const web = serviceOf({ text, rules: [{ path: '/wp-', status: 404 }, ...rules], port });
      const params = { service: 'web', backendPort: 8080, maxConnections: 400, trustedProxies, ...balancer };
      const services = {
        web: { ...web, nodes: ['web1', 'web2'] },
        lb: { blueprint: 'haproxy', nodes: ['edge'], needs: ['web'], params },
      };
      const spec = { cluster: 'shoal', rollout: { watch: '10s', ...more.rollout }, services };
      await controller.write('/root/truth.yaml', JSON.stringify(spec));
      return cluster.shoal(['apply', '--yes', '/root/truth.yaml', ...flags], {
        check: false,
        timeoutMs: 400_000,
      });
    },
    ended: (revision, what) =>
      lab.waitFor(
        async () => {
          const found = await rollout(revision).catch(() => undefined);
          const isOver =
            found && isRolloutEnded(found.status) && (!what || found.watch?.status !== 'watching');
          return isOver ? found : undefined;
        },
        { what: 'the rollout to end', ...slowly },
      ),
    startClients(kind) {
      const clients = [1, 2, 3, 4, 5, 6, 7, 8].map((last) => ({ 'X-Forwarded-For': `198.51.100.${last}` }));
      const scanning = ['/wp-login.php', '/wp-admin', '/wp-json'].map((path) => ({ path, status: 404 }));
      const mix = kind
        ? scanning
        : clients.flatMap((headers) => requests.map((one) => ({ ...one, headers })));
      return startLabLoad(lab, {
        targets: [`http://${edge.address}`],
        requestsPerSecond: 40,
        mix,
        slowMs: 850,
      });
    },
    fuse: (command) => Promise.all(['web1', 'web2'].map((name) => subject.fuse(lab.host(name), command))),
  };
}

/** Waits until HAProxy has logged this many more requests. */
export async function moreRequests({ cluster: { lab } }: Scene, count: number): Promise<void> {
  const lines = async () =>
    Number((await lab.host('edge').exec('wc -l < /var/log/haproxy/access.log')).stdout);
  const first = await lines();
  await lab.waitFor(async () => (await lines()) >= first + count, { what: 'requests', ...slowly });
}
