import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { procedure } from '../../cluster/procedure.js';
import { networkFolder } from '../../machine/network-folder.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { backupStates, createdFor, dataJournals, dataService, nodesText, sql } from './data-services.js';

// The storage of the node `hung` stops answering. While its alerts become due, the host `old` is replaced.

const layer = await ensureBackupsLayers();
const nfs = await networkFolder();
const cluster = await createCluster({
  nodes: ['hung', 'old'],
  spares: ['new'],
  layers: { hung: layer, old: layer, new: await ensureInstalledLayer(['shoal', 'shoal-agent'], layer) },
  shared: { '/mnt/nfs': nfs.path, '/mnt/backups': sharedBackups() },
});
const { lab, controller } = cluster;
const [hung, old, fresh] = [lab.host('hung'), lab.host('old'), lab.host('new')];
t.teardown(async () => {
  nfs.resume();
  if (!t.passing()) console.error(await nodesText(cluster), await dataJournals(lab.hosts));
  await cluster.destroy();
});

const spec = ({ db = '', others = '', path = '/mnt/backups' } = {}) => `cluster: shoal
rollout: { strategy: all-at-once, gate: { observe: 0s } }
${createdFor('', '2')}
services:
${dataService('db', 'hung', 'backupRepository: { path: /mnt/nfs }, backupEvery: 1m, maxWaitingWal: 64MiB', '2')}
${dataService('cache', 'hung', 'backupDirectory: /mnt/nfs', '2')}
${dataService('ldap', 'hung', 'backupDirectory: /mnt/nfs', '2')}
${dataService('db', 'old', `backupRepository: { path: ${path} }, ${db}`)}
${dataService('cache', 'old', `backupDirectory: /mnt/backups, ${others}`)}
${dataService('ldap', 'old', `backupDirectory: /mnt/backups, ${others}`)}
${dataService('share', 'old', `backupDirectory: /mnt/backups, ${others}`)}
`;
const restoring = { db: 'restore: { service: db }', others: 'restore: newest' };
const stored = async () => (await fresh.exec('find /mnt/backups -type f -printf "%p %T@\\n" | sort')).stdout;
const alerts = async () => (await controller.exec('cat /root/alerts', { check: false })).stdout;
const waitFor = (what: string, condition: () => Promise<unknown>, timeoutMs = 180_000) =>
  lab.waitFor(condition, { what, timeoutMs, intervalMs: 2000 });
const statesAre = (wanted: Record<string, string>) =>
  waitFor(JSON.stringify(wanted), async () => {
    const states = await backupStates(cluster);
    if (Object.entries(wanted).every(([name, state]) => states[name] === state)) return true;
    throw new Error(JSON.stringify(states));
  });
let hungAt = 0;

await t.test(
  "a backup on the node's own disk isn't a good one, and one on a network folder is",
  { bail: true },
  async (t) => {
    const receiver = `require('http').createServer((q, s) => q.on('data', (d) => require('fs').appendFileSync('/root/alerts', d + '\\n')).on('end', () => s.end())).listen(8000, '127.0.0.1')`;
    await controller.exec([
      'sh',
      '-c',
      'systemd-run "$(dpkg -L shoal | grep "/node$" | tail -n 1)" -e "$0"',
      receiver,
    ]);
    await controller.write('/root/alerts.yaml', 'receivers: [{ webhook: "http://127.0.0.1:8000/" }]\n');
    await cluster.shoal(['settings', 'set', 'alerts', '/root/alerts.yaml']);
    await cluster.apply(spec(), 'services with data');
    await sql(old, "create table orders as select 'first' as name");
    await old.exec(`set -e
    redis-cache cli set order first
    printf 'dn: ou=first,dc=example\\nobjectClass: organizationalUnit\\nou: first\\n' | openldap-ldap import -
    echo first > /srv/uploads/order`);
    await statesAre({ db2: 'ok', cache2: 'ok', db: 'local', cache: 'local' });
    nfs.hang();
    hungAt = Date.now();
    for (let file = 0; file < 12; file++) await sql(hung, `create table t${file} (); select pg_switch_wal()`);
    for (const service of ['db', 'cache', 'ldap']) await cluster.shoal(['service', 'run', service, 'backup']);
    await old.exec('files-share backup');
    await statesAre({ ldap: 'local', share: 'local' });
    t.match((await cluster.shoal(['status'])).stdout, 'The backups of db are only on its own hosts');
    t.comment((await cluster.shoal(['backup', 'status'])).stdout);
  },
);

await t.test('the plan warns of a restore that has no effect', async (t) => {
  await controller.write('/root/plan.yaml', spec(restoring));
  const { stdout, stderr } = await cluster.shoal(['plan', '/root/plan.yaml'], { check: false });
  t.match(stdout + stderr, 'services.db.params.restore restores nothing, because db already has data on old');
  t.match(stdout + stderr, 'services.cache.params.restore restores nothing');
});

await t.test('a replaced host stops and asks, also if its repository is missing', async (t) => {
  await old.powerCut();
  await cluster.shoal(['node', 'rm', 'old']);
  const TOKEN = (await cluster.shoal(['token', 'create'])).stdout.trim();
  const values = { 'web-1': 'old', 'controller.example': 'controller', TOKEN };
  await fresh.exec(procedure('Add the new host without SSH', values, 'guides/replace-host.md')('agent.yaml'));
  await waitFor('a refusal', async () => /has no data, but has a backup from/.test(await nodesText(cluster)));
  t.comment((await cluster.shoal(['status'], { check: false })).stdout);
  const { stdout, stderr } = await cluster.apply(spec({ path: '/mnt/unmounted' }), 'no mount', {
    check: false,
  });
  t.match(
    stdout + stderr,
    /db has no data, and can't look for backups: postgres can't write to \/mnt\/unmounted/,
  );
  // The first refusal ends a node's attempt, so each service is tried alone.
  const services = ['db', 'cache', 'ldap', 'share'];
  for (const service of services) {
    const others = services.filter((name) => name !== service);
    const alone = spec().replace(new RegExp(`^  (${others.join('|')}): .*\n`, 'gm'), '');
    const { stdout, stderr } = await cluster.apply(alone, service, { check: false });
    t.match(stdout + stderr, `${service} has no data, but has a backup from`);
  }
});

await t.test(
  'with restore, the data is back, and the old backups stay as they are until that is removed',
  async (t) => {
    const before = await stored();
    await cluster.apply(spec(restoring), 'restore');
    t.equal(await sql(fresh, 'select name from orders'), 'first');
    t.match((await fresh.exec('redis-cache cli get order')).stdout, 'first');
    t.match((await fresh.exec('openldap-ldap export -')).stdout, 'dn: ou=first,dc=example');
    t.equal(await fresh.read('/srv/uploads/order'), 'first\n');
    await sql(fresh, "insert into orders values ('second'); select pg_switch_wal()");
    await statesAre({ db: 'paused', cache: 'paused', ldap: 'paused', share: 'paused' });
    t.match((await fresh.exec('postgresql-db backup', { check: false })).stderr, 'backups are paused');
    await waitFor('the alert', async () => (await alerts()).includes('The backups of db are paused'));
    t.equal(await stored(), before);

    await cluster.apply(spec(), 'confirm');
    await statesAre({ db: 'local', cache: 'local', ldap: 'local', share: 'local' });
    await waitFor('a new backup', async () =>
      /full/.test((await fresh.exec('postgresql-db backups')).stdout),
    );
    const ofOldDatabase = (text: string) => text.split('\n').filter((line) => line.includes('/db/'));
    t.same(ofOldDatabase(await stored()), ofOldDatabase(before));
  },
);

await t.test('storage that hangs raises alerts, and the limit for waiting WAL holds', async (t) => {
  const texts = [
    // An alert is sent with its first text. A backup that was running waits five minutes, so WAL may be discarded first.
    /db2.*(the backup repository doesn't answer|WAL has waited|WAL was discarded)/,
    /The last backup of db2 is/,
    /cache2.*the storage for backups doesn't answer/,
    /ldap2.*the storage for backups doesn't answer/,
  ];
  for (const text of texts) await waitFor(String(text), async () => text.test(await alerts()), 420_000);
  t.comment(`all alerts had arrived ${Math.round((Date.now() - hungAt) / 1000)} s after the storage hung`);
  const status = async () => (await cluster.shoal(['status'], { check: false })).stdout;
  await waitFor('the cause', async () => /db2.*the backup repository doesn't answer/.test(await status()));
  t.match(await status(), 'WAL was discarded');
  const waiting = Number(
    await sql(hung, "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'"),
  );
  t.ok(waiting <= 5, `${waiting} of 12 WAL files wait; the limit is 4, and one more may have been added`);

  nfs.resume();
  await waitFor('the gap to end', async () => !/WAL /.test(await status()));
  await statesAre({ db2: 'ok', cache2: 'ok' });
});
