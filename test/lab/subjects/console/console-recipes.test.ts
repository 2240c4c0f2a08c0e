import { join } from 'node:path';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { run } from '../../machine/command.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { buildImage } from '../containers/containers-images.js';
import { applyRecipe, askNode, keepsServing } from './recipe-steps.js';

// Three recipes with their defaults on the same three nodes: Miniflux as an upload and as an image, and Keycloak.

t.setTimeout(1_800_000);
const script = join(import.meta.dirname, '../../../../../scripts/programs/miniflux.mjs');
const program: string = JSON.parse((await run([process.execPath, script], { timeoutMs: 900_000 })).stdout)[
  '2.3.6'
];
const packages = [
  ...[
    'postgresql',
    'etcd-server',
    'python3-etcd',
    'stunnel4',
    'patroni',
    'pgbackrest',
    'default-jre-headless',
  ],
  ...['runc', 'podman', 'netavark', 'iptables', 'nftables', 'catatonit', 'haproxy', 'socat'],
];
const layer = await ensurePreinstalledLayers(
  'recipes-installed',
  await ensureRepositoryLayer('recipes', packages),
  {
    // Java's installation fails in a layer.
    packages: packages.filter((name) => !name.includes('jre')),
    units: ['etcd', 'patroni', 'haproxy'],
  },
);
const image = await buildImage({ version: '2.3.6', name: 'localhost/miniflux:2.3.6', program });
const cluster = await createCluster({
  layers: { node1: layer, node2: layer, node3: layer },
  binds: { '/mnt/mirror': (await keycloakFiles()).mirror },
  containers: true,
});
const { controller, nodes } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

const passwordOf = (name: string) => `only for ${name} #1`;
const envFile = (name: string) => `# From a laptop
PORT=3000
DATABASE_URL=postgres://localhost/development
CREATE_ADMIN=1
ADMIN_USERNAME=${name}
ADMIN_PASSWORD="${passwordOf(name)}"
`;
for (const name of ['feeds', 'news']) await controller.write(`/root/${name}.env`, envFile(name));
const miniflux = (name: string) => ['healthPath=/healthcheck', `environment=/root/${name}.env`];
/** For each node's load balancer, all users in the application's database. */
const usersOf = (name: string) =>
  Promise.all(
    nodes.map(async (node) => {
      const body = await askNode(
        cluster,
        node,
        `https://${name}.example/v1/users`,
        '-u',
        `${name}:${passwordOf(name)}`,
      );
      return (JSON.parse(body) as { username: string }[]).map(({ username }) => username).join();
    }),
  );
const pids = () =>
  Promise.all(
    nodes.flatMap((node) =>
      ['shoal-app-feeds', 'postgresql-feeds-db', 'haproxy'].map((unit) => node.mainPid(unit)),
    ),
  );
// That path asks the database.
const feedsLoad = async () => ({
  targets: nodes.map(({ address }) => `https://${address}`),
  tls: { serverName: 'feeds.example', ca: (await cluster.shoal(['certificate', 'ca'])).stdout },
  mix: [{ host: 'feeds.example', path: '/healthcheck' }],
});
const slow = { bail: true, timeout: 1_500_000 };
let firstPids: number[] = [];

t.test('an uploaded application gets a database and a load balancer', slow, async (t) => {
  await controller.copyIn(program, '/root/miniflux');
  await applyRecipe(
    cluster,
    'application',
    'feeds',
    'upload=/root/miniflux',
    'migration=./feeds -migrate',
    ...miniflux('feeds'),
  );
  t.same(await usersOf('feeds'), ['feeds', 'feeds', 'feeds']);
  // The next migration then runs on a replica's node, before the rollout reaches the primary.
  await cluster.lab.waitFor(
    () => cluster.shoal(['service', 'run', 'feeds-db', 'switchover'], { timeoutMs: 120_000 }),
    {
      what: 'a switchover',
      timeoutMs: 180_000,
      intervalMs: 3000,
    },
  );
  t.same(await usersOf('feeds'), ['feeds', 'feeds', 'feeds']);
  firstPids = await pids();
});

t.test('an image shares both, with data of its own', slow, async (t) => {
  await controller.copyIn(image.file, '/root/miniflux.tar');
  await cluster.shoal(['image', 'add', '/root/miniflux.tar'], { timeoutMs: 180_000 });
  const settings = [`image=${image.name}`, 'containerPort=8080', 'migration=-migrate', ...miniflux('news')];
  await keepsServing(t, cluster, await feedsLoad(), () =>
    applyRecipe(cluster, 'application', 'news', ...settings),
  );
  t.same(await usersOf('news'), ['news', 'news', 'news']);
});

t.test('the identity cluster shares both too, and issues tokens', slow, async (t) => {
  const mirror = await serveKeycloak(cluster);
  const settings = [
    'download=yes',
    `downloadFrom=${mirror}`,
    'version=26.7.3',
    `javaOptions=${javaOptions.join(' ')}`,
  ];
  await keepsServing(t, cluster, await feedsLoad(), () =>
    applyRecipe(cluster, 'identity-cluster', 'id', ...settings),
  );
  const { stdout } = await cluster.shoal(['service', 'run', 'id', 'first-password']);
  const login = `grant_type=password&client_id=admin-cli&username=admin&password=${/\w{32}/.exec(stdout)}`;
  const realms = 'https://id.example/realms';
  for (const node of nodes) {
    t.match(
      await askNode(cluster, node, `${realms}/master/protocol/openid-connect/token`, '-d', login),
      'access_token',
    );
    t.match(
      await askNode(cluster, node, `${realms}/main/.well-known/openid-configuration`),
      `"issuer":"${realms}/main"`,
    );
  }
});

t.test('all serve together, and nothing of the first has restarted', async (t) => {
  for (const name of ['feeds', 'news']) t.same(await usersOf(name), [name, name, name]);
  t.same(await pids(), firstPids);
  const { stdout: spec } = await cluster.shoal(['revision', 'show']);
  t.same(spec.match(/(?<=blueprint: )\w+/g), ['postgresql', 'app', 'haproxy', 'container', 'keycloak']);
  t.notMatch(spec, 'only for');
});
