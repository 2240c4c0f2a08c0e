import t, { type Test } from 'tap';
import { describeLogins } from '../../../../load/logins/report.js';
import { IdentityCluster } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';

// The example on two nodes, from Keycloak 26.6 to 26.7 and back. The database and the load balancer are on node1.

t.setTimeout(3_000_000);
const identity = await IdentityCluster.start(['node1', 'node2']);
const { cluster } = identity;
const [node1, node2] = [cluster.lab.host('node1'), cluster.lab.host('node2')];
t.teardown(async () => {
  if (!t.passing()) t.comment(await identity.journals());
  await cluster.destroy();
});

const { checksums } = await keycloakFiles();
const version = (one: '26.6.4' | '26.7.3') => ({
  'services.id.params.version': one,
  'services.id.params.sha256': checksums[one],
});
const entrance = { addresses: [node1.address] };
const sql = async (statement: string) =>
  (
    await node1.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement, 'keycloak'])
  ).stdout.trim();
const schemas = () =>
  sql("select string_agg(nspname, ' ' order by nspname) from pg_namespace where nspname like 'shoal%'");
/** The tables with their columns, constraints and indexes, and the data that must outlast each change. */
const structure = () =>
  sql(`select md5(string_agg(line, ' ' order by line)) from (
    select concat(table_name, column_name, data_type, is_nullable, column_default) line from information_schema.columns where table_schema = 'public'
    union all select indexdef from pg_indexes where schemaname = 'public'
    union all select conname || pg_get_constraintdef(oid) from pg_constraint where connamespace = 'public'::regnamespace) lines`);
const data = () =>
  sql(`select id from user_entity union all select id from client where client_id like '%app%' or protocol = 'saml'
    union all select id from component where name like 'shoal:%' order by 1`);
const running = async (expected: string) => {
  const isReady = async () => {
    const { code, text } = await identity.command(node1, 'status');
    return code === 0 && text.split(expected).length === 3;
  };
  await cluster.lab.waitFor(isReady, {
    what: `both nodes on ${expected}`,
    timeoutMs: 400_000,
    intervalMs: 3000,
  });
  return identity.works(entrance);
};

/** Applies under load, and prints the downtime. */
async function change(t: Test, changes: Readonly<Record<string, unknown>>, ...flags: string[]) {
  const load = await identity.startLogins({ ...entrance, perSecond: 0.3 });
  const result = await identity.run(changes, 'apply', '--yes', ...flags);
  await identity.works(entrance);
  const logins = await load.stop();
  t.comment(
    `${result.text.replace(/^(?!.*(migrate|rror|revision|arning)).*\n/gm, '').slice(-3000)}${describeLogins(logins)}`,
  );
  return { ...result, logins };
}

let before = { structure: '', data: '', keys: [] as readonly string[] };

t.test(
  'an old minor version gets a warning, and its upgrade announces downtime',
  { bail: true },
  async (t) => {
    const places = {
      'services.db.nodes': ['node1'],
      'services.lb.nodes': ['node1'],
      'services.id.nodes': ['node1', 'node2'],
    };
    t.match(
      await identity.apply({ ...places, ...version('26.6.4') }),
      /Keycloak 26\.6 is about \d+ months old/,
    );
    const { keys } = await running('26.6.4');
    before = { structure: await structure(), data: await data(), keys };
    t.match((await identity.run(version('26.7.3'), 'plan')).text, /id has downtime/);
  },
);

t.test('a migration that fails on the copy stops nothing', async (t) => {
  await sql(`create function refuse() returns event_trigger language plpgsql as $$ begin
      if current_setting('application_name') like '%JDBC%' and exists (select from pg_event_trigger_ddl_commands()
        where schema_name = current_setting('lab.schema') and command_tag = 'CREATE INDEX') then raise 'made to fail'; end if; end $$;
    create event trigger refuse on ddl_command_end execute function refuse();
    alter database keycloak set lab.schema = 'shoal_trial'`);
  const { code, text, logins } = await change(t, version('26.7.3'));
  t.same([code, logins.failed, await schemas()], [7, 0, '']);
  t.match(text, /failed on a copy, so the database is unchanged.*made to fail/s);
});

t.test('a migration that fails halfway ends on the old version with its data', async (t) => {
  await sql("alter database keycloak set lab.schema = 'public'");
  const { code, text } = await change(t, version('26.7.3'));
  t.equal(code, 7);
  t.match(text, 'made to fail');
  t.same({ structure: await structure(), data: await data(), keys: (await running('26.6.4')).keys }, before);
  t.equal(await schemas(), 'shoal_failed');
  await sql('drop event trigger refuse');
});

t.test('one apply upgrades, and keeps users, keys and clients', { bail: true }, async (t) => {
  t.equal((await change(t, version('26.7.3'))).code, 0);
  t.same([await data(), (await running('26.7.3')).keys], [before.data, before.keys]);
  t.not(await structure(), before.structure);
  t.match(await schemas(), 'shoal_before');
});

t.test('an older Keycloak does not start on the newer database', async (t) => {
  const script = `import sys; sys.path.insert(0, '/etc/shoal-keycloak/id/program'); import host, migration
read = host.read; host.read = lambda name: read(name) | {'version': '26.6.4'}; migration.wait_until_allowed()`;
  const { code, stdout } = await node2.exec(['timeout', '15', 'python3', '-Buc', script], { check: false });
  t.same([code, stdout.includes('which 26.6 would damage')], [124, true]);
});

t.test('the way back asks, and restores the database from before the upgrade', async (t) => {
  const refused = await identity.run(version('26.6.4'), 'apply', '--yes');
  t.match(refused.text, /database from before the upgrade.*--past-migrations/s);
  t.equal((await change(t, version('26.6.4'), '--past-migrations')).code, 0);
  t.same({ structure: await structure(), data: await data(), keys: (await running('26.6.4')).keys }, before);
  t.match(await schemas(), 'shoal_newer');
});
