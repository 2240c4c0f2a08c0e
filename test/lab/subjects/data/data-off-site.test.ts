import type { NodeView } from '@shoal/common';
import t from 'tap';
import { parse, stringify } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { procedure } from '../../cluster/procedure.js';
import { packagesMount } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { bucket, objectsIn, startBucket } from './bucket.js';
import { backupStates, createdFor, dataJournals, dataService, nodesText, sql } from './data-services.js';

// All hosts are destroyed. Only the bucket and the backup key are left, and the guide leads to the same data.

const names = ['web-1', 'web-2', 'web-3'];
const layer = await ensureBackupsLayers();
const withAgent = await ensureInstalledLayer(['shoal', 'shoal-agent'], layer);
const cluster = await createCluster({
  nodes: names,
  spares: ['store', 'second', 'new-1', 'new-2', 'new-3'],
  containers: true,
  layers: {
    ...Object.fromEntries([...names, 'store'].map((name) => [name, layer])),
    ...Object.fromEntries([1, 2, 3].map((number) => [`new-${number}`, withAgent])),
  },
});
const { lab } = cluster;
let controller = cluster.controller;
const ask = async <T>(...args: string[]) =>
  JSON.parse((await controller.exec(['shoal', ...args, '--json'])).stdout) as T;
t.teardown(async () => {
  if (!t.passing()) console.error(await nodesText({ ask }).catch(String), await dataJournals(lab.hosts));
  await cluster.destroy();
});

const spec = `cluster: shoal
rollout: { strategy: all-at-once, gate: { observe: 0s } }
${createdFor('')}
services:
${dataService('db', names.join(', '))}
${dataService('cache', 'web-3', 'backupEvery: 1m')}
  shop:
    blueprint: app
    nodes: [web-1]
    params: { command: [./server], port: 8080 }
  wiki:
    blueprint: container
    nodes: [web-2]
    params: { image: "localhost/web:1", port: 8080, healthPath: /healthz, volumes: [{ name: pages, path: /pages }] }
`;
const place = {
  'https://s3.example.com/BUCKET': bucket.url,
  'eu-central-1': 'us-east-1',
  AKIAEXAMPLE: bucket.accessKeyId,
};
const checksum = "select count(*) || ' ' || md5(string_agg(name, '' order by name)) from orders";
const commands: string[] = [];

async function run(script: string, input = ''): Promise<string> {
  commands.push(script.replace('set -e\n', ''));
  const { stdout, stderr } = await controller.exec(`cd /root\n${script}`, { timeoutMs: 400_000, input });
  return stdout + stderr;
}

/** Merges a guide's fragment into `offSite`, as a reader's editor would. */
async function addToSpec(fragment: string, more: object = {}): Promise<void> {
  const before = parse(await controller.read('/root/cluster.yaml'));
  const offSite = { ...before.offSite, ...parse(fragment).offSite, ...more };
  await controller.write('/root/cluster.yaml', stringify({ ...before, offSite }));
}

const waitFor = <T>(what: string, condition: () => Promise<T>) =>
  lab.waitFor(condition, { what, timeoutMs: 200_000, intervalMs: 2000 });
const allAre = (wanted: string, since = 0) =>
  waitFor(`all backups to be ${wanted}`, async () => {
    const rows = await ask<{ state: string; leftHostAt: number; service: string | null }[]>(
      'backup',
      'status',
    );
    const isCurrent = ({ service, leftHostAt }: (typeof rows)[number]) =>
      service === null || (leftHostAt ?? 0) >= since;
    if (rows.length === 5 && rows.every((row) => row.state === wanted && isCurrent(row))) return true;
    throw new Error(JSON.stringify(rows));
  });
const primaryOf = (hosts: readonly Host[]) =>
  waitFor('a primary', async () => {
    for (const host of hosts) if ((await sql(host, 'select pg_is_in_recovery()')) === 'f') return host;
    return undefined;
  });

const store = await startBucket(lab);
let [rows, backupKey] = ['', ''];

await t.test('one bucket gets all data, and a node only has the keys of its own services', async (t) => {
  const setUp = procedure('Turn it on', place, 'guides/off-site.md');
  await controller.copyIn((await buildImage({ version: '1' })).file, '/root/wiki.tar');
  await controller.write(
    '/root/build/server',
    '#!/bin/sh\ncd "$STATE_DIRECTORY" && exec python3 -m http.server "$PORT"\n',
    0o755,
  );
  await controller.write('/root/cluster.yaml', spec);
  await run(setUp('secret set'), bucket.secretKey);
  await addToSpec(setUp('offSite:'), { every: '1m' });
  // Larger than one part in the bucket.
  await run(
    'head -c 20M /dev/urandom > build/assets; shoal image add wiki.tar; shoal deploy shop ./build --spec cluster.yaml',
  );
  backupKey = await controller.read('/root/shoal-backup.key');

  const primary = await primaryOf(cluster.nodes);
  await lab.host('web-1').exec(`runuser -u app-shop -- sh -c 'echo a photo > /var/lib/shoal-app/shop/photo'`);
  await lab.host('web-2').exec(`podman exec shoal-wiki busybox sh -c 'echo a page > /pages/home'`);
  await lab.host('web-3').exec('redis-cache cli set cart full');
  const writtenAt = Date.now();
  await run('shoal service run cache backup; shoal service run db backup');
  // These are only in the archived WAL.
  await sql(primary, 'create table orders as select md5(n::text) as name from generate_series(1, 10000) n');
  rows = await sql(primary, checksum);
  await sql(primary, 'select pg_switch_wal()');
  await allAre('ok', writtenAt);
  t.comment(await run('shoal backup status'));

  const keyOf = async (node: string, service: string): Promise<string> =>
    JSON.parse(await lab.host(node).read(`/etc/shoal-off-site/${service}/settings.json`)).offSite.key;
  const search = ['grep', '-rlF', '-e', await keyOf('web-1', 'shop'), '/etc', '/var/lib/shoal', '/run/shoal'];
  t.equal((await lab.host('web-2').exec(search, { check: false })).stdout, '', "web-2 lacks the shop's key");
  t.not(await keyOf('web-1', 'shop'), await keyOf('web-2', 'wiki'));
});

await t.test('after the loss of all hosts, the guide leads to the same rows and files', async (t) => {
  await Promise.all([controller, ...cluster.nodes].map((host) => host.powerCut()));
  const before = await objectsIn(store);
  const fresh = ['new-1', 'new-2', 'new-3'].map((name) => lab.host(name));
  const [web1, web2, web3] = fresh as [Host, Host, Host];
  // The application's user gets another number than before.
  await web1.exec('useradd --system someone-else');
  controller = lab.host('second');
  await controller.exec(`cp ${packagesMount}/*.deb /root/`);
  await controller.write('/root/shoal-backup.key', backupKey, 0o600);
  await controller.write('/root/bucket-key', bucket.secretKey, 0o600);
  const page = 'guides/recover-cluster.md';
  const began = Date.now();
  commands.length = 0;

  const first = procedure('1. Restore the controller', place, page);
  await run(first('apt install'));
  t.match(await run(first('shoal restore')), 'Uploaded releases restored: 1');
  await run(first('image add'));
  const remove = procedure('2. Remove the lost nodes', {}, page)('node rm');
  const removed = await run(`{\n${remove}} 2> /dev/null\n`);
  const TOKEN = removed.trim().split('\n').at(-1) ?? '';
  for (const [at, host] of fresh.entries()) {
    const values = { 'web-1': `web-${at + 1}`, 'controller.example': 'second', TOKEN };
    await host.exec(procedure('3. Add the new hosts', values, page)('agent.yaml'));
  }
  await waitFor('all nodes to refuse', async () => {
    const nodes = await ask<NodeView[]>('node', 'ls');
    return nodes.filter(({ status }) => status === 'failed').length === 3;
  });
  t.match(await nodesText({ ask }), /has no data.*but has a backup from/);
  const fourth = procedure('4. Restore the data', place, page);
  await run(fourth('revision show'));
  await addToSpec(fourth('offSite:'));
  await run(fourth('shoal apply'));

  for (const host of fresh) t.equal(await sql(host, checksum), rows, `the rows on ${host.name}`);
  t.equal((await lab.fetch(`http://${web1.address}:8080/photo`)).body, 'a photo\n');
  t.equal((await web1.exec('stat -c %U /var/lib/shoal-app/shop/photo')).stdout, 'app-shop\n');
  t.equal((await web2.exec('podman exec shoal-wiki busybox cat /pages/home')).stdout, 'a page\n');
  t.match((await web3.exec('redis-cache cli get cart')).stdout, 'full');
  t.comment(
    `${commands.join('')}The data was served after ${((Date.now() - began) / 60_000).toFixed(1)} minutes`,
  );

  await allAre('paused');
  await sql(await primaryOf(fresh), 'select pg_switch_wal()');
  await web1.exec('systemctl start shoal-off-site-shop.service');
  t.same(await objectsIn(store), before, 'the bucket is unchanged before the confirmation');
  const confirmedAt = Date.now();
  await run(procedure('5. Resume backups', {}, page)('shoal backup'));
  await allAre('ok', confirmedAt);
  t.match(await backupStates({ ask }), { controller: 'ok' });
});

await t.test("a killed prune stops no backup, and an empty folder's last data doesn't expire", async (t) => {
  const host = lab.host('new-1');
  const restic = async (words: string) => (await host.exec(`off-site-shop restic ${words}`)).stdout;
  const [folder, home] = ['/var/lib/shoal-app/shop', '/var/lib/shoal-off-site/shop'];
  await host.exec(`systemctl stop shoal-off-site-shop.timer shoal-off-site-shop.service`);
  await restic('unlock --remove-all');
  await restic(`forget $(off-site-shop restic list snapshots -q)`);
  // The data is in the first two of 17 days.
  for (let day = 10; day < 27; day++)
    await restic(
      `backup --host=web-1 --time='2020-01-${day} 12:00:00' ${day < 12 ? folder : `${home}/placeholder`}`,
    );
  await host.exec(`rm ${folder}/photo; echo '{"isPrepared": true}' > ${home}/state.json`);
  await host.exec(
    'systemd-run --unit=slow -p KillSignal=KILL off-site-shop restic check --read-data --limit-download=1',
  );
  await waitFor('its exclusive lock', () => restic('list locks --no-lock -q'));
  await host.exec('systemctl stop slow');
  await t.rejects(restic(`backup ${home}/placeholder`), /already locked/);
  await host.exec('off-site-shop copy-if-due; systemctl start shoal-off-site-shop.timer');
  const days = (JSON.parse(await restic('snapshots --json')) as { time: string }[]).map(({ time }) =>
    time.slice(0, 10),
  );
  t.same([days.length, ...days.slice(0, 2)], [15, '2020-01-11', '2020-01-14']);
});

await t.test('without offSite, no job is left that writes to the bucket', async (t) => {
  await run('shoal service set shop offSite.enabled=false');
  const isActive = ['systemctl', 'is-active', 'shoal-off-site-shop.timer'];
  t.equal((await lab.host('new-1').exec(isActive, { check: false })).stdout, 'inactive\n');
});
