import { dirname } from 'node:path';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

/** A cluster whose nodes have Python with Celery, Redis, and this machine's Node.js in /opt/node. */
export interface ReleaseScene {
  readonly cluster: Cluster;
  /** Packs what a script leaves in its directory. Returns the parameters that download it. */
  release(name: string, script: string): Promise<{ url: string; sha256: string }>;
  /** Returns `EXIT CODE: OUTPUT`. */
  apply(services: object, rollout?: object): Promise<string>;
}

export async function releaseScene(t: Test, nodes: readonly [string, ...string[]]): Promise<ReleaseScene> {
  const packages = ['python3-celery', 'python3-redis', 'redis-server'];
  const repository = await ensureRepositoryLayer('celery', [...packages, 'python3-venv']);
  const layer = await ensurePreinstalledLayers('celery-installed', repository, {
    packages,
    units: ['redis-server'],
  });
  const cluster = await createCluster({
    nodes,
    layers: Object.fromEntries(nodes.map((name) => [name, layer])),
    binds: { '/opt/node': dirname(dirname(process.execPath)) },
  });
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  const server = cluster.lab.host(nodes[0]);
  await server.exec('systemd-run python3 -m http.server -d /srv 8000');
  return {
    cluster,
    async release(name, script) {
      const file = `/srv/${name}.tar`;
      const { stdout } = await server.exec(
        `set -e; cd $(mktemp -d)\n${script}\ntar cf ${file} .; rm -r $PWD; sha256sum ${file}`,
      );
      return { url: `http://${server.address}:8000/${name}.tar`, sha256: stdout.slice(0, 64) };
    },
    async apply(services, more = {}) {
      const rollout = { gate: { observe: '0s' }, watch: '0s', ...more };
      const spec = JSON.stringify({ cluster: 'shoal', rollout, services });
      const { code, stdout, stderr } = await cluster.apply(spec, 'test', {
        check: false,
        timeoutMs: 400_000,
      });
      return `${code}: ${stdout}${stderr}`;
    },
  };
}
