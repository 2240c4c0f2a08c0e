import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TaskRunView } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { run } from '../../machine/command.js';

// Two good and two bad migrations of Miniflux. frameworks-rails has those of Redmine.

t.setTimeout(900_000);
const root = join(import.meta.dirname, '../../../../..');
const built = await run([process.execPath, join(root, 'scripts/programs/miniflux.mjs')], {
  timeoutMs: 900_000,
});
const programs: Record<'2.3.5' | '2.3.6', string> = JSON.parse(built.stdout);
const cluster = await createCluster({ nodes: ['node1'], layers: { node1: await ensurePostgresqlLayers() } });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const node = lab.host('node1');
const spec = readFileSync(join(root, 'examples/miniflux/cluster.yaml'), 'utf8')
  .replace('[node1, node2, node3]', '[node1]')
  .replace('      port: 8080', '      command: [./feeds]\n      port: 8080')
  .replace(
    '[./feeds, -migrate]',
    `[sh, -c, './feeds -migrate && psql -1 -v ON_ERROR_STOP=1 -f more.sql "$DATABASE_URL"']`,
  );
await controller.write('/root/cluster.yaml', spec);
await controller.exec('mkdir /root/feeds');
await cluster.shoal(['secret', 'set', 'admin-password'], { input: 'sesame-7731' });

async function deploy(t: Test, version: keyof typeof programs, more: string): Promise<string> {
  await controller.exec('cat > /root/feeds/feeds; chmod +x /root/feeds/feeds', {
    input: readFileSync(programs[version]),
  });
  await controller.write('/root/feeds/more.sql', more);
  const { code, stdout } = await controller.exec(
    'cd /root; shoal deploy feeds feeds --spec cluster.yaml --yes 2>&1',
    {
      check: false,
      timeoutMs: 400_000,
    },
  );
  t.comment(stdout.split('\n').slice(-15).join('\n'));
  return `${code}: ${stdout}`;
}

const query = async (statement: string) =>
  (await node.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement, 'feeds'])).stdout.trim();
const schema = () =>
  query(
    "select (select version from schema_version), md5(string_agg(table_name || column_name, '' order by table_name, column_name)) from information_schema.columns",
  );
const lastRun = async () => (await cluster.ask<TaskRunView[]>('task', 'runs', 'feeds'))[0];

t.test('the first release has no trial', { bail: true }, async (t) => {
  t.match(await deploy(t, '2.3.5', ''), /^0:/);
  t.equal((await lastRun())?.trial, undefined);
  await query("insert into categories (user_id, title) select id, 'all' from users");
});

t.test('bad migrations stop before the real data changes', async (t) => {
  const before = await schema();
  t.match(
    await deploy(t, '2.3.6', 'create unique index on categories (lower(title))'),
    /^7:.*failed its trial.*is duplicated/s,
  );
  t.equal(await schema(), before, 'not even the part before the error has run');
  t.match(
    await deploy(t, '2.3.6', 'alter table web_sessions rename to old_sessions'),
    /^7:.*the new release doesn't work afterwards/s,
  );
  t.equal(await schema(), before);
});

t.test('good migrations pass', async (t) => {
  for (const more of ['', 'create index on entries (author)']) {
    t.match(await deploy(t, '2.3.6', more), /^0:/);
    t.match(await lastRun(), {
      result: 'succeeded',
      trial: { outcome: 'passed', text: 'the old and the new release' },
    });
    t.comment(`the trial added ${(await lastRun())?.trial?.durationMs} ms`);
  }
});
