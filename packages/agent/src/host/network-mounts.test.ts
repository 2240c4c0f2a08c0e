import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { networkMountOf, parseMountInfo } from './mounts.js';
import { NetworkMounts } from './network-mounts.js';

const table = parseMountInfo(String.raw`22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
40 22 0:50 / /mnt/media rw shared:9 - nfs4 files:/media rw
41 40 8:2 / /mnt/media/local rw - xfs /dev/sda2 rw
42 22 0:51 / /mnt/my\040bucket rw - fuse.s3fs s3fs rw
`);

t.test('a path belongs to the innermost mount, and only one with a server can hang', async (t) => {
  const paths = [
    '/mnt/media',
    '/mnt/media/a/b',
    '/mnt/media/local/a',
    '/mnt/mediathek',
    '/mnt/my bucket/a',
    '/etc',
  ];
  t.strictSame(
    paths.map((path) => networkMountOf(path, table)?.id),
    ['40', '40', undefined, undefined, '42', undefined],
  );
});

function createWorld() {
  const world = { mounts: table, probes: [] as (() => void)[], changes: 0 };
  const mounts = new NetworkMounts({
    readMounts: () => world.mounts,
    probe: (path) => new Promise((answer) => (path === '/mnt/media' ? world.probes.push(answer) : answer())),
    timeoutMs: 20,
    freshMs: 0,
  });
  mounts.onChanged = () => world.changes++;
  return { world, mounts };
}

t.test('a mount that hangs is named and asked only once, until it answers', async (t) => {
  const { world, mounts } = createWorld();
  await t.resolves(mounts.require(['/etc/hosts', '/mnt/my bucket']));
  await t.rejects(
    mounts.require(['/mnt/my bucket', '/mnt/media/a']),
    /the mount \/mnt\/media doesn't answer/,
  );
  t.equal(await mounts.answer(['/mnt/media']), false);
  t.match([mounts.hung, world.probes.length, world.changes], [['/mnt/media'], 1, 1]);
  world.probes[0]?.();
  await until('the change', () => world.changes === 2);
  t.strictSame(mounts.hung, []);
});

t.test('a hung mount that was unmounted no longer counts', async (t) => {
  const { world, mounts } = createWorld();
  t.equal(await mounts.answer(['/mnt/media']), false);
  world.mounts = table.slice(0, 1);
  t.equal(await mounts.answer(['/mnt/media']), true);
  t.strictSame(mounts.hung, []);
});
