import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DrillView, StatusView, TaskRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureBackupsLayers } from './backups-layer.js';

// An application and its database on two nodes, with no safety setting: drills, and trials of migrations.

t.setTimeout(1_200_000);
const layer = await ensureBackupsLayers();
const cluster = await createCluster({
  nodes: ['web', 'data'],
  layers: { web: layer, data: layer },
  containers: true,
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const [web, data] = [lab.host('web'), lab.host('data')];
const mailServer =
  "import signal, socket; s = socket.socket(socket.AF_UNIX); s.bind('/var/lib/mail.sock'); s.listen(); signal.pause()";
await web.exec(['systemd-run', '--property=UMask=0', 'python3', '-c', mailServer]);
const targets = [`${data.address}:5432`, `${web.address}:80`, '127.0.0.1:80', `${controller.address}:9898`];
await controller.exec('mkdir /root/notes');
await controller.write(
  '/root/notes/notes.py',
  readFileSync(join(import.meta.dirname, '../../../../lab/subjects/data/notes.py'), 'utf8'),
);
await controller.write(
  '/root/cluster.yaml',
  `cluster: shoal
create:
  secrets: [db-password]
  certificates: { db: { hosts: [postgresql.internal] } }
services:
  db:
    blueprint: postgresql
    nodes: [data]
    params:
      certificate: { certificate: db }
      databases: { notes: { password: { secret: db-password } } }
  notes:
    blueprint: app
    nodes: [web]
    params:
      command: [python3, notes.py]
      port: 8080
      dataPaths: [uploads]
      environment:
        DATABASE_URL: { database: notes, service: db, password: { secret: db-password } }
        TARGETS: ${targets.join(' ')} /var/lib/mail.sock /run/dbus/system_bus_socket
    tasks:
      migrate: { command: [python3, notes.py, migrate], beforeRollout: true, oldVersionWorks: true }
  edge: { blueprint: haproxy, nodes: [web], params: { service: notes } }
`,
);

async function said(script: string): Promise<string> {
  const { code, stdout } = await controller.exec(`exec 2>&1; cd /root; ${script}`, {
    check: false,
    timeoutMs: 400_000,
  });
  t.comment(stdout.split('\n').slice(-25).join('\n'));
  return `${code}: ${stdout}`;
}

async function deploy(
  migration: string,
  page: string,
  files: Record<string, string> = {},
  flags = '',
): Promise<string> {
  await controller.exec('rm -f /root/notes/escapes /root/notes/needs-outside');
  for (const [name, text] of Object.entries({ 'migration.sql': migration, 'page.sql': page, ...files }))
    await controller.write(`/root/notes/${name}`, text);
  return said(`shoal deploy notes notes --spec cluster.yaml --yes ${flags}`);
}

const sql = async (statement: string) =>
  (await data.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement, 'notes'])).stdout.trim();
const columns = () =>
  sql(
    "select string_agg(column_name, ' ' order by 1) from information_schema.columns where table_name = 'notes'",
  );
const drills = async () => (await cluster.ask<StatusView>('status')).drills ?? [];
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 300_000, intervalMs: 2000 });
const leftovers = async () =>
  (
    await web.exec(
      'ls -A /run/shoal-sealed; grep sealed /proc/1/mounts; systemctl list-units --all --no-legend "shoal-sealed-*"',
    )
  ).stdout;

t.test('database, files and controller are backed up and restored unasked', { bail: true }, async (t) => {
  const create = "create table if not exists notes (body text); insert into notes values ('a'), ('a')";
  t.match(await deploy(create, 'select body from notes'), /^0:/);
  await web.exec('cd /var/lib/shoal-data/notes/uploads; runuser -u app-notes touch photo');
  await controller.exec(
    "echo 'drills: { every: 1m }' >> /etc/shoal/controller.yaml; systemctl restart shoal-controller",
  );
  const isRestored = ({ last }: DrillView) => last?.outcome === 'restored';
  await until('three drills', async () => (await drills().catch(() => [])).filter(isRestored).length === 3);
  t.match(await drills(), { length: 3 });
  t.match((await drills()).find(({ service }) => service === 'db')?.verdict?.applications, [
    { service: 'notes', outcome: 'passed' },
  ]);
  t.match(await said('shoal backup status'), /^db .*(restored \d+ (s|min) ago, in \d+ s|drill running)$/m);
  await controller.exec(
    "sed -i '/^drills:/d' /etc/shoal/controller.yaml; systemctl restart shoal-controller",
  );
  await until('a drill by command', async () => (await said('shoal backup drill db')).startsWith('0:'));
  t.match(await said('shoal status'), /db: last one .*; restored .* ago, in \d+ s/);
});

t.test('a copy reaches nothing, changes nothing, and fails no request', async (t) => {
  t.match(await deploy('select 1', 'select body from notes', { escapes: '' }), /^0:/);
  await web.exec(
    'off-site-notes backup; cd /var/lib/shoal-data/notes/uploads; runuser -u app-notes touch later',
  );
  const since = Math.floor(Date.now() / 1000);
  const load = startLabLoad(lab, {
    targets: [`http://${web.address}`],
    // Each one logs in to the database, so 20 would take one of the lab's cores.
    requestsPerSecond: 5,
    mix: [{ path: '/' }],
  });
  const text = await said('shoal backup drill');
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.match(text, /^0:.*\(controller\): restored in .*db: restored in \d+ s; notes served 1 request/s);
  t.equal(report.standardFailures, 0, describeLoad(report));
  const { stdout: journal } = await web.exec(`journalctl --since @${since} -u 'shoal-sealed-*' -o cat`);
  t.match(journal, /reached 0 of 6\nuploads: \['photo'\]/, 'it has the files of the backup');
  t.equal((await web.exec('ls /var/lib/shoal-data/notes/uploads')).stdout, 'later\nphoto\n');
  t.equal(await sql('select count(*) from notes'), '2');
  t.equal(await leftovers(), '');
});

t.test('a migration is tried on a copy first', async (t) => {
  t.match(await deploy('alter table notes add a int', 'select a, body from notes'), /^0:/);
  t.match((await cluster.ask<TaskRunView[]>('task', 'runs', 'notes'))[0]?.trial, {
    outcome: 'passed',
    text: 'the old and the new release then served 1 request',
  });
  const before = await columns();
  const unique = 'alter table notes add b int; commit; alter table notes add unique (body)';
  t.match(
    await deploy(unique, 'select body from notes'),
    /^7:.*failed its trial.*The real data is unchanged.*is duplicated/s,
  );
  t.match(
    await deploy('alter table notes add c int', 'select d from notes'),
    /^7:.*the new release doesn't work afterwards.*500/s,
  );
  const rename = 'alter table notes rename body to text';
  t.match(
    await deploy(rename, 'select text from notes'),
    /^7:.*broke the old release.*shoal rollout accept/s,
  );
  t.equal(await columns(), before);
  t.match(await said('shoal rollout accept --follow'), /^0:/);
  t.match(await columns(), 'text');
  t.match(
    await said('shoal undo notes --yes'),
    /^5:.*That task broke the old release.*--past-migrations/s,
    'despite oldVersionWorks',
  );
  t.equal(await leftovers(), '');
});

t.test('a script can accept in advance that the old release breaks', async (t) => {
  const flag = '--break-old-release';
  t.match(await deploy('alter table notes rename text to words', 'select words from notes', {}, flag), /^0:/);
  t.match(await columns(), 'words');
});

t.test("a migration that needs the outside isn't tried, and runs", async (t) => {
  const outside = { 'needs-outside': `${controller.address}:9898` };
  t.match(
    await deploy('alter table notes add e int', 'select e from notes', outside),
    /^0:.*wasn't tried.*outside/s,
  );
  t.match(await said('shoal task runs notes'), "wasn't tried on a copy of the data");
});

t.test('a copy is removed after a crash of the agent, and the trial starts over', async (t) => {
  const deploying = deploy('select pg_sleep(8); alter table notes add f int', 'select f from notes');
  await lab.waitFor(async () => (await leftovers()).includes('-2.service'), {
    what: 'the trial',
    timeoutMs: 120_000,
  });
  await web.exec('systemctl kill --signal=KILL --kill-who=main shoal-agent');
  t.match(await deploying, /^0:/);
  t.match((await cluster.ask<TaskRunView[]>('task', 'runs', 'notes'))[0]?.trial, { outcome: 'passed' });
  t.equal(await leftovers(), '');
});

t.test('a container has trials and drills too', async (t) => {
  const login = String.raw`(printf '\0\0\0\24\0\3\0\0user\0notes\0\0'; sleep 1) | nc $(echo $URL | sed 's,.*@\(.*\):\(.*\)/.*,\1 \2,')`;
  const wiki = (version: string, work: string) => ({
    blueprint: 'container',
    nodes: ['web'],
    params: {
      image: `localhost/web:${version}`,
      network: 'bridge',
      port: 8201,
      containerPort: 8080,
      healthPath: '/healthz',
      entrypoint: ['/start'],
      files: { '/start': '#!/bin/sh\n[ $# = 0 ] && exec /bin/web\nexec "$@"\n' },
      permissions: { '/start': { mode: '0755' } },
      secretEnvironment: { URL: { database: 'notes', service: 'db', password: { secret: 'db-password' } } },
      volumes: [{ name: 'pages', path: '/pages' }],
    },
    tasks: { migrate: { command: ['sh', '-c', `${login} | grep -c SCRAM && ${work}`], beforeRollout: true } },
  });
  const release = async (version: string, work: string) => {
    await controller.copyIn((await buildImage({ version })).file, '/root/wiki.tar');
    await controller.write('/root/wiki', `  wiki: ${JSON.stringify(wiki(version, work))}\n`);
    return said(
      'shoal image add wiki.tar; sed -i /^..wiki:/d cluster.yaml; cat wiki >> cluster.yaml; shoal deploy notes notes --spec cluster.yaml --yes',
    );
  };
  const log = async () => (await web.exec('podman exec shoal-wiki cat /pages/log')).stdout;
  t.match(await release('1', 'echo 1 >> /pages/log'), /^0:/);
  t.match(await release('2', 'echo 2 >> /pages/log && false'), /^7:.*failed its trial.*it exited with 1/s);
  t.match(await release('3', 'grep 1 /pages/log && echo 3 >> /pages/log'), /^0:/);
  t.match((await cluster.ask<TaskRunView[]>('task', 'runs', 'wiki'))[0]?.trial, {
    outcome: 'passed',
    text: 'the old and the new',
  });
  t.equal(await log(), '1\n3\n');
  t.match(await said('shoal backup drill db'), /^0:.*wiki served 2 requests/s);
  t.equal(await leftovers(), '');
  t.equal((await web.exec('podman ps --all --format {{.Names}}')).stdout, 'shoal-wiki\n');
});

t.test('an application that fails on the restored data is an alert', async (t) => {
  await web.exec(
    'cd /opt/shoal-app/notes; for one in */files; do sed -i "1a import socket; assert len(socket.if_nameindex()) > 1" $one/notes.py; done',
  );
  t.match(
    await said('shoal backup drill db'),
    /^5:.*db: failed: notes doesn't work on the restored data: it exited/s,
  );
  t.match(await said('shoal status'), 'The backup of db failed its restore drill');
});
