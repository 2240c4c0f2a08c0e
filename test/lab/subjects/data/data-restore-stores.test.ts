import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { createdFor, dataJournals, dataService, nodesText } from './data-services.js';

// Redis, OpenLDAP and files without any setting for backups: their drills, full disks, and the loss of all their data.

const layer = await ensureBackupsLayers();
const cluster = await createCluster({ nodes: ['one'], layers: { one: layer } });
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

const spec = (params = '') => `cluster: shoal
rollout: { strategy: all-at-once, gate: { observe: 0s } }
${createdFor('')}
services:
${stores.map(({ name }) => dataService(name, 'one', params)).join('\n')}
`;
const waitFor = (what: string, condition: () => Promise<unknown>) =>
  lab.waitFor(condition, { what, timeoutMs: 180_000, intervalMs: 2000 });

/** The exit code, and the last line. */
async function run(store: Store, words: string): Promise<string> {
  const { code, stdout } = await one.exec(`${commandOf(store)} ${words} 2>&1`, { check: false });
  return `${code}: ${stdout.trim().split('\n').at(-1)}`;
}
const backUp = async (store: Store) => (await run(store, 'backup')).replace(/^0: /, '');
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
  await one.exec(`set -e
    head -c 4M /dev/urandom > /srv/uploads/large
    for n in $(seq 40); do redis-cache cli set large$n $(head -c 90K /dev/urandom | base64 -w 0); done
    printf 'dn: cn=large,dc=example\\nobjectClass: person\\ncn: large\\nsn: large\\ndescription: ' > /root/large
    head -c 3M /dev/urandom | base64 -w 0 >> /root/large
    openldap-ldap import /root/large`);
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

await t.test('a copy that a power cut has left is removed at the next boot', async (t) => {
  for (const store of stores) await one.exec(`mkdir -p ${diskOf(store)}/${store.name}.drill/copy`);
  await one.exec('systemd-tmpfiles --remove --boot --prefix=/var/lib');
  t.equal(await leftovers(), '');
});

await t.test(
  'after the loss of data and backups, no store starts empty until the spec says so',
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
    await cluster.apply(spec('restore: never'), 'start empty');
    for (const store of stores) t.match(await run(store, 'drill'), /^69: Backups are paused/);
  },
);
