import { version } from '@shoal/common';
import t, { type Test } from 'tap';
import { DatabaseCluster, databaseSpec, describeWrites, type Writes } from '../../cluster/database.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { lastRelease } from '../../cluster/released-packages.js';
import { createReleasedCluster, type ReleasedCluster } from './released-cluster.js';

// Two databases and an application of the previous release share one certificate. They are upgraded while a client
// writes and a node is off. Then no certificate but a database's own opens its etcd.

t.setTimeout(1_500_000);
const servers = ['db1', 'db2', 'db3'];
const layer = await ensurePostgresqlLayers();
const database = await DatabaseCluster.startOn(
  Object.fromEntries([...servers, 'lb'].map((name) => [name, layer])),
  {},
  (options) => createReleasedCluster(t, lastRelease, options),
);
const { lab, type, ...cluster } = database.cluster as ReleasedCluster;
const more = `  other:
    blueprint: postgresql
    nodes: [db1]
    params: { certificate: { certificate: db }, listenPort: 6432, healthPort: 9009, patroniPort: 9008, etcdPort: 3479, etcdPeerPort: 3480 }
  site:
    blueprint: app
    nodes: [lb]
    params: { package: python3, command: [python3, -m, http.server, "8080"], port: 8080, files: { key.pem: { certificate: db } } }
`;
const keys = {
  db: ['db2', '/etc/shoal-postgresql/db/node.pem'],
  other: ['db1', '/etc/shoal-postgresql/other/node.pem'],
  site: ['lb', '/etc/ssl/shoal/db/*.pem'],
} as const;
const probe = `import http.client, ssl, sys
context = ssl.create_default_context(cafile="/etc/ssl/shoal/_ca.pem")
context.load_cert_chain("/root/probe.pem")
connection = http.client.HTTPSConnection(sys.argv[1], int(sys.argv[2]), context=context, timeout=10)
connection.request("GET", "/version")
sys.exit(connection.getresponse().status != 200)`;
const [open, closed] = ['db db other other site site', 'db db'];
let away = '';

/** Whose keys the etcd on a node accepts: once for its client port, and once for its peer port. */
async function accepted(node: string, ports = [2479, 2480]): Promise<string> {
  const [host, owners] = [lab.host(node), [] as string[]];
  for (const [owner, [from, path]] of Object.entries(keys)) {
    const holder = lab.host(owner === 'db' && from === away ? 'db3' : from);
    await host.write('/root/probe.pem', (await holder.exec(`cat ${path}`)).stdout, 0o600);
    for (const port of ports) {
      const { code } = await host.exec(['python3', '-c', probe, host.address, String(port)], {
        check: false,
      });
      if (code === 0) owners.push(owner);
    }
  }
  return owners.join(' ');
}

async function untilAccepted(owners: string, node: string, ports?: number[]): Promise<void> {
  const look = async () => {
    const found = await accepted(node, ports);
    return found === owners || Promise.reject(new Error(`it accepts: ${found}`));
  };
  await lab.waitFor(look, { what: `${node} to accept ${owners}`, timeoutMs: 240_000, intervalMs: 4000 });
}

async function writeDuring(t: Test, work: () => Promise<unknown>): Promise<Writes> {
  const writes = await database.writeDuring(work);
  t.comment(describeWrites(writes));
  return writes;
}

async function withoutFailedWrites(t: Test, what: string, work: () => Promise<unknown>): Promise<void> {
  const writes = await writeDuring(t, work);
  if (writes.failed > 0) t.comment(await database.journals());
  t.match(writes, { failed: 0, lost: 0 }, `no write fails during ${what}`);
}

async function withoutLostWrites(t: Test, what: string, work: () => Promise<unknown>): Promise<void> {
  t.equal((await writeDuring(t, work)).lost, 0, `no write is lost during ${what}`);
}

const serverPid = async (node: string) =>
  (await lab.host(node).exec('head -n 1 /var/lib/postgresql/shoal-db/data/postmaster.pid')).stdout;

await t.test('before the upgrade, each of them is a peer', { bail: true }, async (t) => {
  await cluster.apply(databaseSpec({ more, params: '' }), 'a test', { timeoutMs: 600_000 });
  await database.settled('db1');
  await lab.waitFor(
    () => database.query('create table if not exists rows (id bigint primary key, text text)'),
    {
      what: 'the database',
    },
  );
  t.equal(await accepted('db1'), open);
});

await t.test('a node that misses the upgrade can rejoin, and follows the updated ones', async (t) => {
  const { primary, replica, synchronous } = await database.settled('db1');
  away = replica === 'db1' ? synchronous : replica;
  await lab.host(away).powerCut();
  await database.notice(new RegExp(away));
  await lab.waitFor(async () => (await cluster.members())[away] === 'dead', {
    what: 'the loss',
    timeoutMs: 120_000,
  });
  const pid = await serverPid(primary);
  await withoutFailedWrites(t, 'the upgrade', async () => {
    t.equal((await type(`shoal upgrade /opt/new/shoal*_${version}_*.deb --yes`)).code, 0);
  });
  await withoutFailedWrites(t, 'its return', async () => {
    await lab.host(away).boot();
    await database.settled(away);
  });
  t.equal(await serverPid(primary), pid);
  await withoutLostWrites(t, 'the update, which restarts the servers', async () => {
    await type('shoal blueprint update db other --yes');
    await database.notice(new RegExp(`^db accepts other services' certificates .* on ${away}$`));
    await type('shoal status');
    await untilAccepted('other other', 'db1', [3479, 3480]);
    await database.settled('db1');
  });
});

await t.test(
  'once it is upgraded, only their own keys are peers, and the database has backups',
  async (t) => {
    const updated = servers.filter((node) => node !== away);
    const { primary } = await database.settled('db1');
    const pids = await Promise.all(updated.map(serverPid));
    // That node restarts for its update.
    await (primary === away ? withoutLostWrites : withoutFailedWrites)(t, 'the change of names', async () => {
      t.equal((await type('shoal upgrade --yes')).code, 0);
      for (const node of servers) await untilAccepted(closed, node);
      await database.settled(away);
    });
    t.same(await Promise.all(updated.map(serverPid)), pids);
    await t.resolves(database.notice(/^The backups of db are only on its own hosts/));
    t.notMatch((await type('shoal status')).text, 'accepts other services');
  },
);

await t.test('the nodes stay together through a rollback and another update', async (t) => {
  await withoutLostWrites(t, 'the rollback', async () => {
    t.equal((await type('shoal undo --yes')).code, 0);
    await database.settled('db1');
  });
  t.equal(await accepted('db1'), open, 'the earlier blueprint runs');
  await withoutLostWrites(t, 'the update', async () => {
    t.equal((await type('shoal blueprint update db --yes')).code, 0);
    for (const node of servers) await untilAccepted(closed, node);
    await database.settled('db1');
  });
});
