import t from 'tap';
import type { NodeStatus } from '../../cluster/database.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { ensureLayer } from '../../machine/repository-layer.js';
import { updatingCluster } from '../systems/unattended-upgrades.js';

// An unattended upgrade of OpenSSL on all nodes of a database, while a client writes through its local proxy.

t.setTimeout(1_200_000);
const writer = `while sleep 0.2; do psql "$DATABASE_URL" -qAtc "create table if not exists rows (id serial); insert into rows default values returning 'confirmed'" || echo refused; done`;
const below = await ensurePostgresqlLayers('bookworm');
const cluster = await updatingCluster(
  t,
  ['n1', 'n2', 'n3'],
  `${await ensureLayer('needrestart', 'needrestart-layer.sh', below, [])}:${below}`,
  () => `create: { secrets: [db], certificates: { db: { hosts: [postgresql.internal] } } }
services:
  db:
    blueprint: postgresql
    nodes: [n1, n2, n3]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db } } } }
  shop:
    blueprint: app
    nodes: [n3]
    restartAfterUpdates: always
    params:
      package: postgresql
      command: [sh, /run/shoal-app/shop/write.sh]
      files: { write.sh: ${JSON.stringify(writer)} }
      environment:
        DATABASE_URL: { url: ["postgres://shop:", { secret: db }, "@", { address: db, via: proxy }, /shop] }
`,
);
const { lab } = cluster;
const n3 = lab.host('n3');
const primary = () =>
  lab.waitFor(
    async () => {
      const nodes: NodeStatus[] = JSON.parse((await n3.exec('postgresql-db status --json')).stdout);
      return (
        nodes.find(({ role }) => role === 'synchronous') && nodes.find(({ role }) => role === 'primary')?.node
      );
    },
    { what: 'a primary with a synchronous replica', timeoutMs: 180_000, intervalMs: 2000 },
  );
const writes = async (result: string) =>
  Number(
    (await n3.exec(`journalctl -o cat -u shoal-app-shop | grep -cx ${result}`, { check: false })).stdout,
  );

t.test(
  'the replicas restart first, then the primary hands over, and no confirmed write is lost',
  async (t) => {
    const first = await primary();
    await lab.waitFor(() => writes('confirmed'), { what: 'a write' });
    const refusedBefore = await writes('refused');
    const upgrade = await cluster.publishFix('libssl3');
    await Promise.all(cluster.nodes.filter(({ name }) => name !== first).map(upgrade));
    await upgrade(lab.host(first));
    const runs = await cluster.untilCurrent(t, /^(postgresql-db|shoal-)/);
    t.same(
      runs.map(({ status }) => status),
      Array(4).fill('succeeded'),
      'three nodes, and the client for its proxy',
    );
    t.equal(runs.findLast(({ params }) => params['service'] === 'db')?.nodes[0]?.node, first);
    const second = await primary();
    t.not(second, first);
    const confirmed = await writes('confirmed');
    const { stdout } = await lab
      .host(second)
      .exec('runuser -u postgres -- psql -Atc "select count(*) from rows" shop');
    const refused = (await writes('refused')) - refusedBefore;
    t.comment(`${confirmed} writes confirmed, ${refused} refused`);
    t.ok(refused <= 50, 'no more writes are refused than a switchover of ten seconds would cost');
    t.ok(Number(stdout) >= confirmed);
  },
);
