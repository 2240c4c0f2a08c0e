import type { DataRow } from '@shoal/common/words';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { bucket, startBucket } from './bucket.js';
import { dataJournals, nodesText } from './data-services.js';

// An application with uploads and a busy SQLite database loses its data in several ways: first with the default
// backups on its host, then with a bucket.

const layer = await ensureBackupsLayers();
const cluster = await createCluster({
  nodes: ['a', 'b'],
  spares: ['store', 'new'],
  layers: {
    a: layer,
    b: layer,
    store: layer,
    new: await ensureInstalledLayer(['shoal', 'shoal-agent'], layer),
  },
});
const { lab, controller } = cluster;
let host = lab.host('a');
t.teardown(async () => {
  if (!t.passing()) console.error(await nodesText(cluster).catch(String), await dataJournals(lab.hosts));
  await cluster.destroy();
});

const server = `#!/usr/bin/python3
import http.server, os, sqlite3, threading, time
def write():
    database = sqlite3.connect("db/shop.db")
    database.executescript("pragma journal_mode = wal; pragma wal_autocheckpoint = 0; create table if not exists orders (id)")
    while True:
        database.executescript("begin; insert into orders values (1), (-1); commit")
        time.sleep(0.2)
threading.Thread(target=write, daemon=True).start()
http.server.test(http.server.SimpleHTTPRequestHandler, port=int(os.environ["PORT"]))
`;
const [data, home] = ['/var/lib/shoal-data/shop', '/var/lib/shoal-app/shop'];
const said = async (script: string, on = host) => {
  const { code, stdout } = await on.exec(`exec 2>&1; cd /root; ${script}`, {
    check: false,
    timeoutMs: 240_000,
  });
  return `${code}: ${stdout.trim()}`;
};
const shoal = (words: string) => said(`shoal ${words}`, controller);
let offSite: object | undefined;
async function deploy(params: object = {}, nodes = ['a']): Promise<string> {
  const own = { command: ['./server'], port: 8080, dataPaths: ['uploads', 'db'], ...params };
  const services = { shop: { blueprint: 'app', nodes, params: own } };
  const spec = { cluster: 'shoal', rollout: { gate: { observe: '0s' } }, offSite, services };
  await controller.write('/root/cluster.yaml', JSON.stringify(spec));
  return shoal('deploy shop ./build --yes --spec cluster.yaml');
}
const waitFor = <T>(what: string, condition: () => Promise<T>) =>
  lab.waitFor(condition, { what, timeoutMs: 120_000, intervalMs: 1000 });
const stateIs = (wanted: string) =>
  waitFor(`the backup to be ${wanted}`, async () =>
    (await cluster.ask<DataRow[]>('backup', 'status')).some((row) => row.service && row.state === wanted),
  );
const photo = () => waitFor('an answer', () => lab.fetch(`http://${host.address}:8080/uploads/photo`));
const upload = () =>
  host.exec(`runuser -u app-shop -- sh -c 'echo a photo | tee ${data}/uploads/photo ${home}/note'`);
const snapshots = () => said('off-site-shop restic list snapshots -q --no-lock');
const refuses = () =>
  waitFor('the refusal', async () =>
    /its data in \S+ is gone/.test(await said('journalctl -b -n 20 -u shoal-app-shop')),
  );
const restored = /^0: .*Restored the backup of \d{4}-\S+Z in [\d.]+ s/s;
const reboot = async () => {
  await host.exec('sync');
  await host.powerCut();
  await host.boot();
};

await t.test(
  'data has a backup unasked, in which SQLite has copied its database',

  async (t) => {
    await controller.write('/root/build/server', server, 0o755);
    await controller.write('/root/build/version', '1');
    t.match(await deploy({}, ['a', 'b']), /^[1-9].*2 nodes would each have their own files in uploads, db/s);
    t.match(await deploy(), /^0: /);
    await upload();
    await stateIs('local');
    t.equal(await said('off-site-shop backup'), '0: ');
    const drill = await shoal('service run shop drill');
    t.match(drill, restored);
    t.comment(drill, await shoal('backup status'));
    t.match(await said('off-site-shop restore-copy /root/copy'), restored);
    t.equal(
      await said(`cd copy${data}; stat -c '%U %n' db/* uploads/*`),
      '0: app-shop db/shop.db\napp-shop uploads/photo',
    );
    const sum = `import sqlite3; print(*sqlite3.connect("copy${data}/db/shop.db").execute("select count(*) > 0, sum(id) from orders"))`;
    t.equal(await said(`python3 -c '${sum}'`), '0: (1, 0)', 'it has the rows that were only in the WAL');
    t.notMatch(await said('ls /var/lib/shoal-off-site/shop'), 'scratch');
  },
);

await t.test('a backup and a drill without room say so', async (t) => {
  await host.exec(`truncate -s 2T ${data}/uploads/video`);
  t.match(
    await said('off-site-shop backup'),
    /^75: No room for a backup in \/var\/backups\/shoal-data\/shop: it needs 2\d{6} MiB/,
  );
  await waitFor('the notice', async () => (await shoal('status')).includes('shop has no room on its host'));
  await host.exec(`rm ${data}/uploads/video; mkdir /root/small; mount -t tmpfs -o size=8k none /root/small`);
  t.match(await said('off-site-shop restore-copy /root/small'), /^75: No room/);
  t.equal(await said('off-site-shop backup'), '0: ');
});

await t.test('a folder that its program has emptied is no loss', async (t) => {
  await host.exec(`rm ${data}/uploads/photo ${home}/note`);
  await reboot();
  t.equal((await photo()).status, 404);
  await upload();
});

await t.test('lost data stops the service, also without the controller, and is restored', async (t) => {
  await host.exec('off-site-shop backup');
  const before = await snapshots();
  await host.exec(`find ${data} ${home} -mindepth 1 -delete`);
  await lab.cut(host, controller);
  await reboot();
  await refuses();
  t.match(await said('off-site-shop backup'), /^1: shop doesn't start.*restore=newest.*restore=never/);
  t.equal(await snapshots(), before);
  await lab.heal();
  await waitFor('the notice', async () => (await shoal('status')).includes('The data of shop is gone'));
  t.comment(await shoal('status'));
  t.match(await shoal('service set shop offSite.restore=newest'), /^0: /);
  t.equal((await photo()).body, 'a photo\n');
  t.equal(await host.read(`${home}/note`), 'a photo\n');
  t.match(await said('off-site-shop drill'), /^69: .*paused/);
  t.match(await deploy(), /^0: /);
});

await t.test('after the loss of its disk, it starts empty when the spec says so', async (t) => {
  await host.exec(`mv ${data} /root/disk; systemctl restart --no-block shoal-app-shop`);
  await refuses();
  t.match(await shoal('service set shop offSite.restore=never'), /^0: /);
  t.equal((await photo()).status, 404);
  t.match(await deploy(), /^0: /);
  t.equal(await said('systemctl restart shoal-app-shop; off-site-shop backup'), '0: ');
});

await t.test(
  "a new host doesn't start empty, although the backups went with the old one",

  async (t) => {
    await host.powerCut();
    await cluster.shoal(['node', 'rm', 'a']);
    host = lab.host('new');
    const TOKEN = (await cluster.shoal(['token', 'create'])).stdout.trim();
    const values = { 'web-1': 'a', 'controller.example': 'controller', TOKEN };
    await host.exec(
      procedure('Add the new host without SSH', values, 'guides/replace-host.md')('agent.yaml'),
    );
    await waitFor('a refusal', async () =>
      (await nodesText(cluster)).includes('it had data on another host'),
    );
    t.match(await deploy({ offSite: { restore: 'newest' } }), /^[1-9].*No backup has that data/s);
    t.match(await deploy({ offSite: { restore: 'never' } }), /^0: /);
    await upload();
  },
);

await t.test(
  'a drill reports missing uploads, a wrong key and a damaged database',

  async (t) => {
    await startBucket(lab);
    await cluster.shoal(['secret', 'set', 'bucket'], { input: bucket.secretKey });
    offSite = { ...bucket, secretKey: { secret: 'bucket' } };
    t.match(await deploy({ offSite: { exclude: ['uploads'] } }), /^0: /);
    t.match(
      await said('off-site-shop backup; off-site-shop drill'),
      /^1: The backup of \S+ has no files of \S+uploads,/,
    );
    t.match(await deploy(), /^0: /);
    await host.exec(`cd ${data}/db; python3 -c 'import sqlite3; sqlite3.connect("bad.db").executescript("create table t (a)")'
    printf garbage | dd of=bad.db bs=1 seek=4096 conv=notrunc`);
    t.match(
      await said('off-site-shop backup; off-site-shop drill'),
      /^1: The SQLite database \S+bad.db is damaged/,
    );
    t.match(await said(`rm ${data}/db/bad.db; off-site-shop backup; off-site-shop drill`), restored);
    await stateIs('ok');
    const settings = '/etc/shoal-off-site/shop/settings.json';
    const otherKey = `sed -i.good 's/"key":"/&x/' ${settings}; off-site-shop drill; code=$?; mv ${settings}.good ${settings}; exit $code`;
    t.match(await said(otherKey), /^1: The key of shop doesn't open its backups/);
  },
);

await t.test('the last data is found behind a snapshot that 0.4.0 made after a loss', async (t) => {
  const state = '/var/lib/shoal-off-site/shop';
  await host.exec(`set -e; systemctl stop shoal-off-site-shop.timer shoal-off-site-shop.service
    find ${data} ${home} -mindepth 1 -delete
    off-site-shop restic backup --host=a --tag=0:0 ${state}/placeholder
    echo '{"isPrepared": true}' > ${state}/state.json; rm /etc/shoal-data/shop/record`);
  t.match(await said('off-site-shop prepare'), /^1: shop has no data in \S+, but has a backup/);
  t.match(await deploy({ offSite: { restore: 'newest' } }), /^0: /);
  t.equal((await photo()).body, 'a photo\n');
  await host.exec(`find ${data} ${home} -mindepth 1 -delete; rm ${state}/state.json`);
  t.match(await said('off-site-shop prepare'), `0: restored ${home}`);
  t.equal(await host.read(`${data}/uploads/photo`), 'a photo\n');
  t.match(await deploy(), /^0: /);
  await host.exec('off-site-shop backup');
});

await t.test('a move is refused until the spec says where the data comes from', async (t) => {
  t.match(await deploy({}, ['b']), /^[1-9].*its data is on a, so it would start empty on b/s);
  t.match(await deploy({ offSite: { restore: 'newest', restoreFrom: 'a' } }, ['b']), /^0: /);
  host = lab.host('b');
  t.equal((await photo()).body, 'a photo\n');
  const back = await deploy({ offSite: { restore: 'newest', restoreFrom: 'b' } });
  t.match(back, /^[1-9].*can't restore the backup of b, because \S+ has files on this node/s);
});

await t.test('a drill reports a cut file, and a killed one leaves no copy', async (t) => {
  offSite = undefined;
  t.match(await deploy({}, ['b']), /^0: /);
  await host.exec(
    'off-site-shop backup; truncate -s -10 $(find /var/backups/shoal-data/shop/data -type f | head -n 1)',
  );
  t.match(await said('off-site-shop drill'), /^1: The repository of shop is damaged/);
  const scratch = '/var/lib/shoal-off-site/shop/scratch';
  await host.exec(`mkdir -p ${scratch}/var; systemctl start shoal-off-site-shop.service`);
  t.match(await said(`ls ${scratch}`), 'No such file');
});
