import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { buildImage } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

// What the drain of a container waits for.

const { installed } = await ensureContainersLayers();
const cluster = await createCluster({ nodes: ['web'], containers: true, layers: { web: installed } });
t.teardown(() => cluster.destroy());
const web = cluster.lab.host('web');
const slow = { timeoutMs: 200_000 };
const registry = await startRegistry(web);
await registry.push(await buildImage({ version: '1' }), 'web:1');
await cluster.shoal(['secret', 'set', 'registry'], { input: registry.password });

const networks = { host: { port: 8080 }, bridge: { port: 9090, containerPort: 8080 } };
for (const [network, ports] of Object.entries(networks))
  t.test(`a restart waits for the open request of a container with the network ${network}`, async (t) => {
    const { address, username, ca } = registry;
    const image = { image: `${address}/web:1`, registry: { username, password: { secret: 'registry' }, ca } };
    const params = { ...image, ...ports, network, healthPath: '/healthz', stopTimeout: '1s' };
    const services = {
      [network]: { blueprint: 'container', nodes: 'all', params },
      edge: { blueprint: 'haproxy', nodes: 'all', params: { service: network, maxConnections: 400 } },
    };
    const rollout = { gate: { observe: '0s' }, watch: '0s' };
    await cluster.apply(JSON.stringify({ cluster: 'shoal', rollout, services }), network, slow);
    const post = `curl -so /dev/null -w '%{http_code}' -d order 'http://${web.address}/sleep?25000'`;
    const answer = cluster.controller.exec(post, slow);
    t.comment((await cluster.shoal(['service', 'restart', network], slow)).stdout);
    t.equal((await answer).stdout, '200');
  });
