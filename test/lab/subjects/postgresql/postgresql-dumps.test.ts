import type { ActionRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { sharedBackups } from '../../machine/shared-backups.js';

// Dumps come from a server that Debian's own tools have set up. SHOAL_LAB_DUMP_MB sets the size of the large one.

const megabytes = Number(process.env['SHOAL_LAB_DUMP_MB'] ?? 300);
const layer = await ensurePostgresqlLayers();
const cluster = await createCluster({
  nodes: ['db1'],
  layers: { db1: layer },
  shared: { '/mnt/backups': sharedBackups(), '/mnt/dumps': sharedBackups() },
});
const { lab, controller } = cluster;
const db1 = lab.host('db1');
t.teardown(async () => {
  if (!t.passing()) console.error((await db1.exec('journalctl -u "postgresql-*" -n 40 --no-pager')).stdout);
  await cluster.destroy();
});

const spec = (more = '') => `cluster: shoal
rollout: { gate: { observe: 0s }, watch: 0s }
create: { secrets: [password], certificates: { db: { hosts: [postgresql.internal] } } }
services:
  db:
    blueprint: postgresql
    nodes: [db1]
    params:
      certificate: { certificate: db }
      clients: [192.0.2.0/24]
      backupRepository: { path: /mnt/backups }
      databases:
        shop: { password: &password { secret: password }, extensions: [citext, pg_stat_statements] }
        bare: { password: *password }
        ${more}
`;
const schema = `
create role "Old Owner"; create role reader;
create extension citext; create extension pg_trgm; create extension pg_stat_statements;
create schema "Zoë's";
create table "Zoë's".people (id serial primary key, name citext unique, note text, photo oid);
insert into "Zoë's".people (name, note, photo) values
  ('Émile', E'one;\\n\\\\.\\n\\\\! two', lo_from_bytea(0, 'photo')), ('Bob', null, null);
create index on "Zoë's".people using gin (note gin_trgm_ops);
create function answer() returns int language sql begin atomic select case when true then 42 end; end;
create function greet() returns text language plpgsql as $$ begin return 'a;b'; end $$;
create materialized view counted as select count(*) from "Zoë's".people;
alter table "Zoë's".people owner to "Old Owner"; grant select on "Zoë's".people to reader;
`;
const summary = `select name, note, lo_get(photo), answer(), greet(), (table counted) from "Zoë's".people where name = 'émile'`;
const expected = 'Émile|one;\n\\.\n\\! two|\\x70686f746f|42|a;b|2';

const patiently = { timeoutMs: 600_000 };
const shell = async (script: string) => {
  const { code, stdout, stderr } = await controller.exec(`cd /mnt/dumps; ${script}`, {
    check: false,
    ...patiently,
  });
  return `${code}: ${stdout}${stderr}`;
};
const run = (words: string) => shell(`shoal service run db ${words}`);
const asPostgres = (script: string, input = '') =>
  db1.exec(['runuser', '-u', 'postgres', '--', 'sh', '-ec', `cd /mnt/dumps; ${script}`], {
    input,
    ...patiently,
  });
const sql = async (database: string, statement: string, port = 5432) =>
  (await asPostgres(`psql -XqAt -v ON_ERROR_STOP=1 -p ${port} ${database}`, statement)).stdout.trim();
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
const load = async (script: string, flags = '--yes') => {
  await controller.write('/mnt/dumps/script.sql', script);
  return await run(`import database=shop --file script.sql ${flags}`);
};

t.test('a service, and dumps from another server', { bail: true }, async (t) => {
  await db1.exec('pg_createcluster --port 5499 --locale C.UTF-8 --start 15 old', patiently);
  await sql('postgres', 'create database old', 5499);
  await sql('old', schema, 5499);
  await asPostgres(`export PGPORT=5499 PGDATABASE=old; pg_dump > plain.sql; pg_dump -Z1 > plain.gz; pg_dump -Fc > custom
    pg_dump -Ft > tar; pg_dump --clean --create > create.sql; pg_dump --clean --inserts > clean.sql; gzip < custom > custom.gz
    pg_dumpall > all.sql`);
  await db1.exec('pg_dropcluster --stop 15 old');
  await t.resolves(cluster.apply(spec(), 'test', patiently));
});

t.test('an empty database takes a dump without a question, and it all belongs to its user', async (t) => {
  t.match(await run('import database=shop --file clean.sql'), /^0: .*Imported the dump into shop/s);
  t.equal(await sql('shop', summary), expected);
  t.equal(await sql('shop', "select tableowner from pg_tables where tablename = 'people'"), 'shop');
  t.match(await run('import database=shop --file plain.sql'), /isn't empty.*Confirmation is needed/s);
  t.match(
    await run('import database=shop --file plain.sql --yes'),
    /^7: .*already exists.*Nothing was imported/s,
  );
});

t.test('each format replaces the contents', async (t) => {
  for (const file of ['plain.sql', 'plain.gz', 'custom', 'custom.gz', 'tar', 'create.sql', '- < custom']) {
    await sql('shop', `set role shop; create table if not exists extra (); delete from "Zoë's".people`);
    t.match(await run(`import database=shop replace --yes --file ${file}`), /^0:/, file);
    t.equal(await sql('shop', `${summary}; select to_regclass('extra')`), expected, file);
  }
});

t.test('a dump that fails changes nothing, and reaches no shell', async (t) => {
  await shell('for file in plain.sql plain.gz custom; do head -c -200 $file > cut-$file; done');
  for (const file of ['cut-plain.sql', 'cut-plain.gz', 'cut-custom', 'all.sql'])
    t.match(
      await run(`import database=shop replace --yes --file ${file}`),
      /^7: .*Nothing was imported/s,
      file,
    );
  t.match(await load('\\! touch /mnt/dumps/ran\n', 'replace --yes'), /^7: .*a command of psql/s);
  const program = "copy (select 1) to program 'touch /mnt/dumps/ran';";
  t.match(await load(program), /^7: .*pg_execute_server_program/s);
  t.match(await load(`select set_config('role', 'postgres', false); ${program}`), /^7: .*permission denied/s);
  await sql('shop', 'grant pg_execute_server_program to shop');
  t.match(await load(program), /^7: .*could reach the host/s);
  await sql('shop', 'revoke pg_execute_server_program from shop');
  t.notMatch(await shell('ls'), /^ran$/m);
  t.equal(await sql('shop', summary), expected);
  t.match(await run('import database=bare --file custom'), /^7: .*pg_stat_statements.*List it under/s);
  t.match(await run('import database=postgres --file custom'), /^7: .*has no database postgres/s);
});

t.test('an interrupted import is rolled back at once', async (t) => {
  await controller.write('/mnt/dumps/slow.sql', 'select pg_sleep(600);');
  const command = 'shoal service run db import database=shop replace --yes --file slow.sql';
  const interrupted = shell(`echo $$ > pid; exec ${command}`);
  const sleepers = () =>
    sql('postgres', "select count(*) from pg_stat_activity where wait_event = 'PgSleep'");
  await until('the import', async () => (await sleepers()) === '1');
  await shell('kill -INT $(cat pid)');
  t.match(await interrupted, 'Cancelled');
  await until('its end', async () => (await sleepers()) === '0');
  t.equal(await sql('shop', summary), expected);
});

t.test('an export needs an administrator, and is audited', async (t) => {
  t.match(await run('export database=shop --output shop.dump'), /^0:(?!.*could not find)/s);
  t.match(await run('export database=shop plain --output -'), /^0: --\n-- PostgreSQL database dump.*Émile/s);
  t.match(await run('export database=host=other --output none'), /^7: .*The databases: bare, shop/s);
  t.match(await run('import database=shop replace --yes --file shop.dump'), /^0:/);
  t.equal(await sql('shop', summary), expected);
  const asOperator = `curl -sS -H "Authorization: Bearer $(shoal api-token create ops --role operator --ttl 1d)" \\
    --json '{ "action": "export", "parameters": { "database": "shop" }, "stream": true }' 127.0.0.1:9897/api/v1/services/db/run`;
  t.match(await shell(asOperator), 'requires the role admin');
  t.match(await shell('shoal audit --json'), '"action":"export","parameters":{"database":"shop"}');
});

t.test('one database is restored to a moment ago, under a new name', async (t) => {
  await until('a backup', async () => (await run('backups')).includes('full'));
  const time = await sql('shop', `select to_char(now() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`);
  await sql('shop', `drop table "Zoë's".people cascade`);
  const restore = (words: string) => run(`restore database=shop ${words}`);
  t.match(await restore(`as=bare time=${time}`), /^7: .*exists/s);
  t.match(await restore('as=past time=2020-01-01T00:00:00Z'), /^7: .*No backup is old enough/s);
  t.match(await restore('as=past time=yesterday'), /^7: .*Expected a time/s);
  t.match(await run(`restore database=none as=past time=${time}`), /^7: .*no database none at that time/s);
  const restored = await restore(`as=past time=${time}`);
  t.comment(restored);
  t.match(restored, /^0:/);
  t.equal(await sql('past', summary), expected);
  t.equal(await sql('shop', `select to_regclass('"Zoë''s".people')`), '');
  await cluster.apply(spec('past: { password: *password }'), 'test', patiently);
  await controller.write('/mnt/dumps/script.sql', `delete from "Zoë's".people;`);
  t.match(await run('import database=past --file script.sql --yes'), /^0:/);
  t.notMatch((await db1.exec('ls /var/lib/postgresql/shoal-db')).stdout, /^restore$/m);
});

t.test("an import names an extension's schema and a missing role", async (t) => {
  const listing = (entry: string) =>
    cluster.apply(spec(`moved: { password: *password, extensions: [${entry}] }`), 'test', patiently);
  const importing = () => run('import database=moved replace --file script.sql --yes');
  await controller.write(
    '/mnt/dumps/script.sql',
    `DROP SCHEMA extensions;
CREATE SCHEMA extensions;
CREATE EXTENSION IF NOT EXISTS "uuid-ossp" WITH SCHEMA extensions;
CREATE TABLE public.notes (id uuid DEFAULT extensions.uuid_generate_v4());
CREATE POLICY own ON public.notes TO app_user USING (true);
`,
  );
  await listing('uuid-ossp');
  t.match(await importing(), /^7: .*List them as extensions.uuid-ossp/s);
  await listing('extensions.uuid-ossp');
  t.match(await importing(), /^7: .*createuser --no-login -- app_user/s);
  await asPostgres('createuser --no-login -- app_user');
  t.match(await importing(), /^0:/);
});

t.test('memory does not grow with a dump, which outlasts a restart of the controller', async (t) => {
  const rows = megabytes * 1000;
  await shell(`{ echo 'create table large (text text); copy large from stdin;'
    head -c ${rows * 750} /dev/urandom | base64 -w 1000; printf '%s\\n' '\\.'; } > large.sql`);
  const watched = [
    [db1, 'main.py import'],
    [db1, 'shoal.* agent'],
    [controller, 'shoal.* controller'],
    [controller, 'service run db'],
  ] as const;
  const resident = async ([host, pattern]: (typeof watched)[number]) => {
    const lines = (await host.exec(['ps', '-eo', 'rss,args'])).stdout.split('\n');
    return Math.max(
      0,
      ...lines.filter((line) => line.match(pattern)).map((line) => Number.parseInt(line, 10) / 1024),
    );
  };
  const before = await Promise.all(watched.map(resident));
  const peaks = [...before];
  async function measured(words: string): Promise<void> {
    let output: string | undefined;
    void run(`${words} --json`).then((text) => {
      output = text;
    });
    const isDone = async () => {
      for (const [at, one] of watched.entries()) peaks[at] = Math.max(peaks[at] ?? 0, await resident(one));
      return output;
    };
    const text = await lab.waitFor(isDone, { what: words, intervalMs: 1000, ...patiently });
    t.match(text, /^0:/);
    t.comment(
      `${words}: ${megabytes} MB in ${(JSON.parse(text.slice(3)) as ActionRunView).durationMs / 1000} s`,
    );
  }
  await measured('import database=bare --file large.sql');
  const exported = measured('export database=bare plain --output back.sql');
  await until('the export', async () =>
    (await shell('find . -name "back.sql.*" -size +1M')).includes('partial'),
  );
  await controller.exec('systemctl restart shoal-controller');
  await exported;
  const digest = (file: string) => shell(`awk 'length == 1000' ${file} | LC_ALL=C sort -S 200M | md5sum`);
  t.equal(await sql('bare', 'select count(*) from large'), String(rows));
  t.equal(await digest('back.sql'), await digest('large.sql'));
  for (const [at, [, name]] of watched.entries()) {
    const [start = 0, peak = 0] = [before[at], peaks[at]];
    t.comment(`${name}: ${start.toFixed(0)} MiB before, at most ${peak.toFixed(0)} MiB`);
    t.ok(peak > 0 && peak - start < 250, name);
  }
});
