import type { RolloutView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { startTraffic } from '../../cluster/traffic.js';

// New passwords and databases with the primary on the last node; a rotation under traffic; rollbacks; a switchover in
// the middle.

t.setTimeout(900_000);
const layer = await ensurePostgresqlLayers();
const layers = { n1: layer, n2: layer, n3: layer, n4: layer };
const cluster = await createCluster({ nodes: Object.keys(layers), layers });
const { lab } = cluster;
t.teardown(async () => {
  for (const host of t.passing() ? [] : cluster.nodes)
    console.error((await host.exec('journalctl -n 20 -u postgresql-db-monitor')).stdout);
  await cluster.destroy();
});

/** It logs in for each page. */
const program = `import http.server, os, psycopg2
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            psycopg2.connect(os.environ["URL"]).cursor().execute("select from pages")
            self.send_response(200)
        except psycopg2.Error:
            self.send_response(500)
        self.end_headers()
http.server.ThreadingHTTPServer(("", int(os.environ["PORT"])), Page).serve_forever()`;
const migration = `import os, psycopg2; psycopg2.connect(os.environ["URL"]).cursor().execute("create table pages (); commit")`;

/** Each user's secret has the user's name. */
const application = (name: string, user: string, port: number, nodes: string[], code = program) => ({
  blueprint: 'app',
  nodes,
  params: {
    ...{ package: 'python3', port, files: { 'app.py': code } },
    command: ['python3', `/run/shoal-app/${name}/app.py`],
    environment: {
      PORT: String(port),
      URL: { url: [`postgres://${user}:`, { secret: user }, '@', { address: 'db' }, `/${name}`] },
    },
  },
  tasks: { migrate: { command: ['python3', '-c', migration], beforeRollout: true } },
});
const shop = (user: string, code?: string) => application('shop', user, 8080, ['n1', 'n2'], code);
const databases: Record<string, object> = { shop: { password: { secret: 'shop' } } };
const services: Record<string, object> = {
  db: {
    blueprint: 'postgresql',
    nodes: ['n1', 'n2', 'n3'],
    // The test logs in from there.
    reachableFrom: [lab.host('n4').address],
    params: { certificate: { certificate: 'db' }, databases },
  },
  shop: shop('shop'),
  edge: { blueprint: 'haproxy', nodes: ['n4'], params: { service: 'shop' } },
};
const create = { secrets: ['shop-2', 'blog'], certificates: { db: { hosts: ['postgresql.internal'] } } };
const shoal = (words: string, input = '') => cluster.shoal(words.split(' '), { input, timeoutMs: 400_000 });
const apply = (flags = '') =>
  shoal(`apply - --yes${flags}`, JSON.stringify({ cluster: 'shoal', create, services }));
const until = (what: string, find: () => Promise<unknown>) =>
  lab.waitFor(find, { what, timeoutMs: 90_000, intervalMs: 1000 });

/** The result, or the error. */
async function query(node: string, login: string, statement = "select 'ok'"): Promise<string> {
  const url = `postgres://${login}@${lab.host(node).address}/shop`;
  const { stdout, stderr } = await lab
    .host('n4')
    .exec(['psql', '-qAt', url], { input: statement, check: false });
  return (stdout + stderr).trim();
}

async function failuresIn(change: () => Promise<unknown>): Promise<number | undefined> {
  const traffic = startTraffic(lab, [`http://${lab.host('n4').address}/`], 200);
  const changing = change();
  await changing.catch(() => {});
  const [result] = Object.values(await traffic.stop());
  await changing;
  t.comment(`${result?.failures.length} of ${result?.requests} requests failed`);
  return result?.failures.length;
}

const serves = (node: string, port = 8080) =>
  until(
    `a page from ${node}`,
    async () => (await lab.fetch(`http://${lab.host(node).address}:${port}/`)).status === 200,
  );

t.test('the primary is on the node that a rollout reaches last', { bail: true }, async (t) => {
  await shoal('secret set shop', 'first-value');
  await apply(' --strategy all-at-once');
  await shoal('service run db switchover to=n3');
  await t.resolves(Promise.all([serves('n1'), serves('n2')]));
});

t.test(
  'a new password, and a new database with a migration, work on the first node',
  { bail: true },
  async (t) => {
    await shoal('secret set shop', 'second-value');
    await shoal('secret set shop-2', 'other-value');
    databases['shop'] = { password: { secret: 'shop' }, secondPassword: { secret: 'shop-2' } };
    databases['blog'] = { password: { secret: 'blog' } };
    services['blog'] = application('blog', 'blog', 8081, ['n1']);
    await failuresIn(apply);
    await Promise.all([serves('n1'), serves('n2'), serves('n1', 8081)]);
    t.match(await query('n3', 'shop:first-value'), 'authentication failed');
  },
);

t.test('with the second user, a rotation fails no request', { bail: true }, async (t) => {
  const failures = await failuresIn(async () => {
    services['shop'] = shop('shop-2');
    await apply();
    await shoal('secret set shop', 'third-value');
    await apply();
  });
  t.equal(failures, 0);
  t.match(await query('n3', 'shop:second-value'), 'authentication failed');
  t.equal(await query('n3', 'shop-2:other-value', 'discard all; select current_user'), 'shop');
});

t.test('a node that fails restores the password', { bail: true }, async (t) => {
  await shoal('secret set shop', 'fourth-value');
  services['shop'] = shop('shop', 'exit(1)');
  await t.rejects(apply(), /n1 failed \(shop/);
  await until('the old password', async () => (await query('n3', 'shop:third-value')) === 'ok');
});

t.test('a new primary with the old manifest keeps the change, and an abort undoes it', async (t) => {
  services['shop'] = shop('shop');
  databases['shop'] = { password: { secret: 'shop' } };
  await apply(' --strategy canary --detach');
  await until(
    'the canary',
    async () => (await cluster.ask<RolloutView>('rollout', 'show')).status === 'awaiting-promotion',
  );
  await shoal('service run db switchover to=n2');
  // A new monitor only answers this after it has compared its databases with the server's.
  const n2 = lab.host('n2');
  const { digest } = JSON.parse(await n2.read('/etc/shoal-postgresql/db/databases.json'));
  await n2.exec('systemctl restart postgresql-db-monitor');
  await until(
    'the monitor',
    async () => (await lab.fetch(`http://${n2.address}:8009/provided/${digest}`)).status === 200,
  );
  t.equal(await query('n2', 'shop:fourth-value'), 'ok');
  t.match(await query('n2', 'shop-2:other-value'), 'authentication failed');
  await shoal('rollout abort --follow');
  t.equal(await query('n2', 'shop:third-value'), 'ok');
  await Promise.all([serves('n1'), serves('n2')]);
});
