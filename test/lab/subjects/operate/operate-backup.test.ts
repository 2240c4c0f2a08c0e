import type { BackupFileView, SecretView, StatusView } from '@shoal/common';
import { t } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { installShoal } from '../../cluster/shoal.js';

// Backups, with the guide's own commands.

const cluster = await createCluster({ nodes: ['node1'] });
const { lab, controller } = cluster;
t.teardown(() => cluster.destroy());
t.afterEach(async (t) => {
  if (!t.passing()) console.error(await cluster.journals());
});

const [backUp, schedule, restore] = [
  procedure('Back up', {}, 'guides/backups.md'),
  procedure('Schedule backups', {}, 'guides/backups.md'),
  procedure('Restore', {}, 'guides/restore.md')('shoal restore'),
];
const run = (script: string) => controller.exec(`cd /root\n${script}`, { timeoutMs: 180_000 });
const secrets = async () => (await cluster.ask<SecretView[]>('secret', 'ls')).map(({ name }) => name);
const statusShows = (what: string, holds: (status: StatusView) => boolean) =>
  lab.waitFor(() => cluster.ask<StatusView>('status').then(holds, () => false), { what, timeoutMs: 180_000 });
const nodeIsBack = () => statusShows('the node to be back', ({ nodes }) => nodes['ok'] === 1);

t.test('a new controller can write to the folder that the console offers', async (t) => {
  t.match((await run(`stat -c '%U %a' /var/backups/shoal`)).stdout, 'shoal 700');
  const mounts = await run('cat "/proc/$(systemctl show -P MainPID shoal-controller)/mountinfo"');
  t.match(mounts.stdout, ' /var/backups/shoal rw');
});

t.test('the schedule reports a missing folder, and works once it exists', async (t) => {
  await run(
    `rm -r /var/backups/shoal\ncat >> /etc/shoal/controller.yaml <<'END'\n${schedule('folder:')}END\nsystemctl restart shoal-controller`,
  );
  await statusShows('the failure', ({ notices }) => notices.some(({ code }) => code === 'backup-failed'));
  t.comment((await run('shoal status')).stdout);
  const started = Date.now();
  await run(schedule('install -d'));
  await statusShows('a scheduled backup', ({ backup }) => (backup?.lastGoodAt ?? 0) > started);
  t.match((await run('shoal backup')).stdout, 'Saved and checked: /var/backups/shoal/');
  t.equal((await cluster.ask<BackupFileView[]>('backup', 'ls')).length, 2);
  t.comment((await run('shoal backup ls; shoal status')).stdout);
});

t.test('a running controller is backed up and restored, and the restore is undone', async (t) => {
  await run('printf hunter2hunter2 | shoal secret set first');
  t.comment((await run(backUp('shoal backup key'))).stdout);
  await run('printf hunter3hunter3 | shoal secret set second');
  const started = Date.now();
  t.comment((await run(restore)).stdout);
  t.comment(`restored in ${Date.now() - started} ms`);
  t.same(await secrets(), ['first']);
  await run(procedure('Undo a restore', {}, 'guides/restore.md')('replaced'));
  t.same(await secrets(), ['first', 'second']);
  t.equal((await run('find /var/lib/shoal/controller ! -user shoal -o ! -group shoal')).stdout, '');
  await nodeIsBack();
  t.equal((await cluster.ask<StatusView>('status')).backup?.isPaused, true, 'a restore pauses the schedule');
  await run('shoal backup');
  t.notOk((await cluster.ask<StatusView>('status')).backup?.isPaused, 'until someone asks for a backup');
});

t.test('a new installation becomes the cluster of a scheduled backup', async (t) => {
  const { clusterId, tier } = await cluster.ask<StatusView>('status');
  await run('dpkg --purge shoal-controller && cp "$(ls /var/backups/shoal/* | tail -n 1)" cluster.age');
  await installShoal(controller, 'shoal-controller');
  await run(restore);
  await nodeIsBack();
  t.has(await cluster.ask('status'), { clusterId, tier });
  t.same(await secrets(), ['first', 'second']);
});

t.test("a controller that can't start is restored", async (t) => {
  await run(`systemctl stop shoal-controller
    truncate -s 8192 /var/lib/shoal/controller/store/data.mdb
    systemctl start shoal-controller`);
  await run(restore);
  await nodeIsBack();
  t.same(await secrets(), ['first', 'second']);
});
