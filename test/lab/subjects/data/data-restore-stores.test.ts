import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { bucket, startBucket } from './bucket.js';
import { createdFor, dataJournals, dataService, nodesText } from './data-services.js';

// Redis, OpenLDAP and files with their default backups: drills, full disks, a bucket, and the loss of all their data.

const layer = await ensureBackupsLayers();
const cluster = await createCluster({
  nodes: ['one'],
  spares: ['store', 'new'],
  layers: { one: layer, store: layer, new: await ensureInstalledLayer(['shoal', 'shoal-agent'], layer) },
});
const { lab } = cluster;
const one = lab.host('one');
t.teardown(async () => {
  if (!t.passing()) console.error(await nodesText(cluster), await dataJournals(lab.hosts));
  await cluster.destroy();
});

const stores = [
  { name: 'cache', blueprint: 'redis', backups: '/var/backups/redis-cache' },
  { name: 'ldap', blueprint: 'openldap', backups: '/var/backups/openldap-ldap' },
  { name: 'share', blueprint: 'files', backups: '/var/backups/shoal-files' },
] as const;
type Store = (typeof stores)[number];
const commandOf = ({ name, blueprint }: Store) => `${blueprint}-${name}`;
const diskOf = ({ blueprint }: Store) => `/var/lib/shoal-${blueprint}`;

const spec = (params = '', chosen: readonly Store[] = stores) => `cluster: shoal
rollout: { strategy: all-at-once, gate: { observe: 0s } }
${createdFor('')}
services:
${chosen.map(({ name }) => dataService(name, 'one', params)).join('\n')}
`;
const offSite = `offSite: { url: "${bucket.url}", accessKeyId: ${bucket.accessKeyId}, secretKey: { secret: bucket-key } }`;
const waitFor = (what: string, condition: () => Promise<unknown>) =>
  lab.waitFor(condition, { what, timeoutMs: 180_000, intervalMs: 2000 });

/** The exit code, and the last line. */
async function run(store: Store, words: string): Promise<string> {
  const { code, stdout } = await one.exec(`${commandOf(store)} ${words} 2>&1`, {
    check: false,
    timeoutMs: 120_000,
  });
  return `${code}: ${stdout.trim().split('\n').at(-1)}`;
}
const backUp = async (store: Store) => (await run(store, 'backup')).replace(/^0: /, '');
const copyOffSite = ({ name }: Store) => one.exec(`off-site-${name} backup`, { timeoutMs: 240_000 });
const restored = /^0: Restored the backup of [\d-]{10}T[\d:]{8}Z in \d+\.\d s$/;
const leftovers = async () => (await one.exec('find /var/lib -maxdepth 2 -name "*.drill"')).stdout;
const empty = new Map<Store, string>();

await t.test('the first data gets a backup unasked, and a drill restores it', { bail: true }, async (t) => {
  for (const disk of ['/var/backups', ...stores.map(diskOf)])
    await one.exec(`mkdir -p ${disk} && mount -t tmpfs -o size=200m,mode=755 disk ${disk}`);
  await cluster.apply(spec(), 'stores');
  for (const store of stores) {
    await one.exec(`cp ${await backUp(store)} /root/empty-${store.name}`);
    empty.set(store, `/root/empty-${store.name}`);
  }
  await one.exec(`set -e
    redis-cache cli set order first
    printf 'dn: ou=first,dc=example\\nobjectClass: organizationalUnit\\nou: first\\n' | openldap-ldap import -
    echo first > /srv/uploads/order`);
  for (const store of stores) {
    let result = '';
    await waitFor(`a backup of ${store.name}`, async () => {
      result = await run(store, 'drill');
      return !result.startsWith('69: The backups are from before the service had data');
    });
    t.match(result, restored);
    t.match((await cluster.shoal(['service', 'run', store.name, 'drill'])).stdout, 'Restored the backup of');
  }
  t.equal(await leftovers(), '');
});

await t.test(
  'a cut and an empty backup are reported, and the restored one outlasts newer ones',
  async (t) => {
    await cluster.apply(spec('backupsKept: 1'), 'keep one');
    for (const store of stores) {
      const good = await backUp(store);
      t.match(await run(store, 'drill'), restored);
      await one.exec(`truncate -s -9 ${await backUp(store)}`);
      t.match(await run(store, 'drill'), /^1: The backup of .* can't be restored: .*damaged/);
      // The service replaces a bad backup by itself, so this one is dated after any of those.
      const later = good.replace(/_\d{4}(?=\d{4}T)/, '_2100');
      await one.exec(`install -m 644 ${empty.get(store)} ${later}`);
      t.match(
        await run(store, 'drill'),
        /^1: .*it has no (keys|entries|files in uploads), but the service has some/,
      );
      await one.exec(`rm ${later}`);
      await backUp(store);
      t.equal((await one.exec(`test -s ${good}`, { check: false })).code, 0);
      t.match(await run(store, 'drill'), restored);
    }
    t.equal(await leftovers(), '');
  },
);

await t.test('backups and drills without room say so, and leave the disk its reserve', async (t) => {
  await one.exec(
    `set -e
    head -c 4M /dev/urandom > /srv/uploads/large
    redis-cache cli eval "local t = {} for n = 1, 600000 do t[n] = string.format('%x', math.random(2^30)) end return redis.call('set', 'large', table.concat(t))" 0
    printf 'dn: cn=large,dc=example\\nobjectClass: person\\ncn: large\\nsn: large\\ndescription: ' > /root/large
    head -c 3M /dev/urandom | base64 -w 0 >> /root/large
    openldap-ldap import /root/large`,
    { timeoutMs: 120_000 },
  );
  // The reserve is 20 MiB.
  const leave = (disk: string, mebibytes: number) =>
    one.exec(
      `fallocate -l $(($(df -B1 --output=avail ${disk} | tail -n 1) - (${mebibytes} << 20))) ${disk}/filler`,
    );
  for (const store of stores) {
    await backUp(store);
    await leave(diskOf(store), 22);
    t.match(await run(store, 'drill'), /^75: No room for a copy in \/var\/lib\/.* MiB are needed/);
    await one.exec(`rm ${diskOf(store)}/filler`);
  }
  const listing = async () => (await one.exec('find /var/backups -name "*Z.*" -o -name "*.partial"')).stdout;
  const before = await listing();
  await leave('/var/backups', 22);
  for (const store of stores)
    t.match(await run(store, 'backup'), `1: no room for a backup in ${store.backups}`);
  t.equal(await listing(), before);
  await waitFor('the warning', async () =>
    /share.*no room for a backup/.test((await cluster.shoal(['status'], { check: false })).stdout),
  );
  await one.exec('rm /var/backups/filler');
  for (const store of stores) t.match(await run(store, 'backup'), /^0: /);
});

await t.test('with offSite, a drill restores what the bucket has', async (t) => {
  await startBucket(lab);
  await cluster.controller.exec('shoal secret set bucket-key', { input: bucket.secretKey });
  await cluster.apply(`${spec()}${offSite}\n`, 'off-site');
  for (const store of stores) {
    const newest = await backUp(store);
    await copyOffSite(store);
    await one.exec(`truncate -s -9 ${newest}`);
    t.match(await run(store, 'drill'), restored);
    await copyOffSite(store);
    t.match(await run(store, 'drill'), /^1: The backup of .* can't be restored: .*damaged/);
    await backUp(store);
    await copyOffSite(store);
  }
  t.equal(await leftovers(), '');
});

await t.test('a copy that a power cut has left is removed at the next boot', async (t) => {
  for (const store of stores) await one.exec(`mkdir -p ${diskOf(store)}/${store.name}.drill/copy`);
  await one.exec('systemd-tmpfiles --remove --boot --prefix=/var/lib');
  t.equal(await leftovers(), '');
});

await t.test(
  'after the loss of data and backups, no store starts empty, and each comes back from the bucket',
  async (t) => {
    await one.exec(`set -e
    systemctl stop ${stores.map(commandOf).join(' ')} 'redis-cache-*' '*-monitor.service'
    umount -l /var/backups ${stores.map(diskOf).join(' ')}
    rm -r /srv/uploads`);
    // The steps' own commands, because a failed rollout waits minutes for the lost service to be healthy again.
    await one.exec(`set -e
    install -d -o redis /var/lib/shoal-redis/cache /var/backups/redis-cache
    install -d -o openldap /var/lib/shoal-openldap/ldap /var/backups/openldap-ldap
    install -d /var/lib/shoal-files/share/engine`);
    for (const store of stores)
      t.match(
        await run(store, store.name === 'cache' ? 'join' : 'prepare'),
        `1: ${store.name} had data, but this host has neither`,
      );
    await one.exec('rm -r /var/lib/shoal-files/share');
    await cluster.apply(`${spec('restore: newest')}${offSite}\n`, 'restore');
    t.match((await one.exec('redis-cache cli get order')).stdout, 'first');
    t.match((await one.exec('openldap-ldap export -')).stdout, 'dn: ou=first,dc=example');
    t.equal(await one.read('/srv/uploads/order'), 'first\n');
    for (const store of stores) t.match(await run(store, 'drill'), /^69: Backups are paused/);
  },
);

await t.test("a host that replaces theirs doesn't start them empty either", async (t) => {
  await cluster.apply(spec(), 'no bucket');
  await one.powerCut();
  await cluster.shoal(['node', 'rm', 'one']);
  const TOKEN = (await cluster.shoal(['token', 'create'])).stdout.trim();
  const values = { 'web-1': 'one', 'controller.example': 'controller', TOKEN };
  await lab
    .host('new')
    .exec(procedure('Add the new host without SSH', values, 'guides/replace-host.md')('agent.yaml'));
  await waitFor('a refusal', async () =>
    /had data, but this host has neither/.test(await nodesText(cluster)),
  );
  // The first refusal ends a node's attempt, so each store is tried alone. A rollout only tries those that it changes.
  for (const store of stores) {
    const alone = spec('backupsKept: 3', [store]);
    const { stdout, stderr } = await cluster.apply(alone, store.name, { check: false });
    t.match(stdout + stderr, `${store.name} had data, but this host has neither`);
  }
  await cluster.apply(spec('restore: never'), 'start empty');
});
