import { gzipSync } from 'node:zlib';
import type { ActionRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';

// Each action of the built-in blueprints, once. Their own tests have the details, and apps-miniflux the database's switchover.

t.setTimeout(1_800_000);
const [database, { installed }] = [await ensurePostgresqlLayers(), await ensureDirectoryLayers()];
const layers = { db1: database, db2: database, db3: database, n1: installed, n2: installed };
const cluster = await createCluster({
  nodes: Object.keys(layers),
  layers,
  binds: { '/mnt/mirror': (await keycloakFiles()).mirror },
  shared: { '/mnt/backups': sharedBackups() },
});
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

const password = 'the first pässword';
const patiently = { timeoutMs: 900_000 };
const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 15m, gate: { observe: 0s } }
create:
  secrets: [password]
  certificates:
    inner: { hosts: [openldap.internal, redis.internal, postgresql.internal] }
    id: { hosts: [keycloak.internal] }
services:
  db:
    blueprint: postgresql
    nodes: [db1, db2, db3]
    params:
      certificate: &inner { certificate: inner }
      databases: { keycloak: { password: &password { secret: password } } }
      backupRepository: { path: /mnt/backups }
  cache: { blueprint: redis, nodes: [n1, n2], params: { certificate: *inner, password: *password } }
  ldap: { blueprint: openldap, nodes: [n1, n2], params: { certificate: *inner, adminPassword: *password, suffix: o=shop } }
  id:
    blueprint: keycloak
    nodes: [db1]
    params:
      version: 26.7.3
      downloadFrom: ${await serveKeycloak(cluster)}
      javaOptions: ${JSON.stringify(javaOptions)}
      publicUrl: https://id.shop.test
      certificate: { certificate: id }
      database: { address: { host: db }, port: 5432 }
      databasePassword: *password
      adminPassword: { secret: admin }
      automationSecret: *password
`;

const command = (words: string) => ['service', 'run', ...words.split(' ')];
/** Runs `shoal service run WORDS`. Throws if that fails. */
const act = async (words: string): Promise<ActionRunView> =>
  JSON.parse((await cluster.shoal([...command(words), '--json'], patiently)).stdout);
const output = async (words: string) => (await act(words)).output;
/** The error output of an action that is refused, or that asks for a confirmation. */
const refusal = async (words: string) =>
  (await cluster.shoal(command(words), { check: false, ...patiently })).stderr;
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 2000 });
const upload = (content: string | Buffer) => controller.exec('cat > /root/upload', { input: content });
const redis = async (node: string, words: string) =>
  (await lab.host(node).exec(`redis-cache cli ${words}`)).stdout.trim();
const sql = async (node: string, statement: string) =>
  (await lab.host(node).exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement])).stdout.trim();

t.test('one spec sets them up', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'admin'], { input: password });
  await t.resolves(cluster.apply(spec, 'test', patiently));
});

t.test('keycloak', async (t) => {
  t.equal(await output('id first-password'), password);
  await upload('{ "realm": "shop" }');
  t.match(await output('id import --file /root/upload'), 'realm shop: created');
  t.match(await refusal('id import --file /root/upload'), 'The realm shop exists');
  t.match(await output('id reset --yes'), 'The realms match the spec');
  t.match(await output('id status'), /db1 +26.7.3 +ready/);
  const { stdout } = await cluster.shoal(['audit', '--json']);
  t.match(stdout, 'first-password');
  t.notMatch(stdout, password);
  // It would restart with each new primary.
  await cluster.shoal(['service', 'stop', 'id', '--yes'], patiently);
});

t.test('openldap', async (t) => {
  const person = (cn: string, more: string) =>
    `dn: cn=${cn},o=shop\nobjectClass: person\ncn: ${cn}\n${more}\n`;
  const entries = async (node: string) => (await lab.host(node).exec('openldap-ldap export')).stdout;
  await upload(gzipSync(Buffer.from(person('ann', 'sn: Jörg\nuserPassword: {SASL}ann'), 'latin1')));
  const load = 'ldap import --node n1 --file /root/upload encoding=latin-1 accept-unusable-passwords';
  await act(`${load} dry-run`);
  t.notMatch(await entries('n1'), 'cn=ann');
  await act(load);
  const before = `sn:: ${Buffer.from('Jörg').toString('base64')}`;
  t.match(await entries('n1'), before);

  const restore = `ldap restore --node n1 path=${await output('ldap backup --node n1')}`;
  await upload(person('ann', 'sn: Changed'));
  await act('ldap import --node n1 --file /root/upload replace');
  t.match(await refusal(restore), /To make these changes.*Confirmation is needed/s);
  t.match(await entries('n1'), 'sn: Changed');
  await act(`${restore} --yes`);
  t.match(await entries('n1'), before);

  t.match(await until('equal servers', () => output('ldap compare')), 'All servers have the same entries');
  t.match(await output('ldap conflicts --node n2'), 'No changes were overwritten');
  t.match(await output('ldap repair --node n1 dn=cn=ann,o=shop --yes'), 'Nothing to repair');
  t.match(await output('ldap rebuild --node n2 --yes'), 'data.before-rebuild');
  t.match(await entries('n2'), before);
});

t.test('redis', async (t) => {
  const [former, next] = (await redis('n1', 'role')).startsWith('master') ? ['n1', 'n2'] : ['n2', 'n1'];
  await redis(former, 'set kept yes');
  t.match(await output(`cache switchover to=${next}`), `${next} is the primary`);
  const backup = await until('a backup on the new primary', async () => {
    const made = await act('cache backup');
    return made.node === next ? made : undefined;
  });
  await redis(next, 'set kept no');
  t.match(
    await refusal(`cache restore path=${backup.output}`),
    /will replace the \d+ keys.*Confirmation is needed/s,
  );
  t.match(await output(`cache restore path=${backup.output} --yes`), 'Restored');
  await until('the restored key', async () => (await redis(former, 'get kept')) === 'yes');

  await lab.host(next).powerCut();
  await until('the loss', async () => !(await cluster.node(lab.host(next))).connected);
  await until('a preview', async () =>
    (await refusal(`cache failover to=${former}`)).includes('will be lost'),
  );
  t.match(await output(`cache failover to=${former} --yes`), `${former} is the primary`);
  t.equal(await redis(former, 'set forced yes'), 'OK');
  t.match(await output(`ldap serve-alone --node ${former} --yes`), `will serve clients without ${next}`);
});

t.test('postgresql', async (t) => {
  const roles = async () => {
    const table = await until('replicas that are up to date', () => output('db status'));
    return (role: string) => new RegExp(`(db\\d) +${role}`).exec(table)?.[1] ?? '';
  };
  const label = /Made the backup (\S+F)\./.exec(await output('db backup full'))?.[1];
  t.match(await output('db backups'), new RegExp(`${label} +full`));
  const copied = (await roles())('replica');
  const started = () => sql(copied, 'select pg_postmaster_start_time()');
  const before = await started();
  t.match(await output(`db rebuild --node ${copied} --yes`), 'is copying the data');
  await until('the new copy', async () => (await started()) !== before);

  // Without a synchronous replica, there is no automatic failover.
  const [primary = '', ...replicas] = ['primary', 'synchronous', 'replica'].map(await roles());
  const resumes = await Promise.all(
    replicas.map(async (node) => {
      const receiver = Number(await sql(node, 'select pid from pg_stat_wal_receiver'));
      await lab.host(node).freeze(receiver);
      return () => lab.host(node).thaw(receiver);
    }),
  );
  await sql(primary, 'select pg_terminate_backend(pid) from pg_stat_replication');
  await sql(primary, 'create table lost ()');
  await lab.host(primary).powerCut();
  for (const resume of resumes) await resume();
  await until('the loss', async () => !(await cluster.node(lab.host(primary))).connected);
  const chosen = await until('a preview', async () => {
    // One that has less data than the other is refused.
    for (const node of replicas)
      if ((await refusal(`db failover to=${node}`)).includes('will be lost')) return node;
    return undefined;
  });
  await act(`db failover to=${chosen} --yes`);
  t.equal(await sql(chosen, 'select pg_is_in_recovery()'), 'f');
});
