import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, readFileSync, symlinkSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import type { Selection } from './list-folder.js';
import { packRelease } from './pack-release.js';

async function pack(path: string, selection: Selection = {}, onProgress = (): void => {}) {
  const { file, ...release } = await packRelease('shop', path, selection, onProgress);
  const content = Buffer.alloc(release.bytes);
  await file.read(content, 0, release.bytes, 0).finally(() => file.close());
  return { ...release, content };
}

const tar = (input: Buffer, ...flags: string[]): string[] =>
  execFileSync('tar', ['-zf', '-', ...flags], { input, encoding: 'utf8' })
    .trimEnd()
    .split('\n');

t.test('times, the umask and the name of a folder make no difference', async (t) => {
  const root = t.testdir({ one: { a: '1', b: { c: '2' } }, two: { b: { c: '2' }, a: '1' } });
  chmodSync(join(root, 'two/a'), 0o600);
  chmodSync(join(root, 'two/b'), 0o700);
  utimesSync(join(root, 'two/a'), 5, 5);
  t.same(await pack(join(root, 'one')), await pack(join(root, 'two')));
});

t.test('tar restores long names, links and executable bits, readable for all', async (t) => {
  const long = `größe ${'n'.repeat(200)}`;
  const large = 'x'.repeat(2 * 1024 * 1024);
  const root = t.testdir({ in: { [long]: { [long]: large }, 'ü\n': '', empty: {}, run: '#!' }, out: {} });
  chmodSync(join(root, 'in/run'), 0o4750);
  symlinkSync(`${long}/${long}`, join(root, 'in/link'));
  const { content } = await pack(join(root, 'in'));
  const modes = tar(content, '-xvv', '-C', join(root, 'out')).map((line) => line.slice(0, 10));
  t.same(modes, ['drwxr-xr-x', 'drwxr-xr-x', '-rw-r--r--', 'lrwxrwxrwx', '-rwxr-xr-x', '-rw-r--r--']);
  t.ok(readFileSync(join(root, 'out/link'), 'utf8') === large);
  t.equal(readFileSync(join(root, 'out/ü\n'), 'utf8'), '');
});

t.test('.git and .env* are left out at any depth, unless they are named', async (t) => {
  const root = t.testdir({
    '.git': { HEAD: 'x' },
    '.env': 'x',
    'a.log': 'x',
    api: { '.env.prod': 'x', 'a.log': 'x' },
  });
  const names = async (selection: Selection) => tar((await pack(root, selection)).content, '-t').join(' ');
  t.equal(await names({}), 'a.log api api/a.log');
  t.same((await pack(root)).skipped, ['.env', '.git', 'api/.env.prod']);
  t.equal(
    await names({ include: ['.env.prod', '.git/'], exclude: ['*.log'] }),
    '.git .git/HEAD api api/.env.prod',
  );
  t.equal(await names({ exclude: ['./a.log'] }), 'api api/a.log');
  t.equal((await pack(join(root, '.env'))).bytes, 1);
});

t.test("specs are left out, but not an application's own YAML", async (t) => {
  const spec = 'cluster: shoal\r\nservices: {}\r\n';
  const root = t.testdir({
    'production.yml': `\uFEFF${spec}`,
    'compose.yaml': 'services: {}',
    config: { 'cluster.yaml': 'cluster:\n  size: 3\nservices: []', services: { 'a.yaml': 'services: []' } },
    deploy: {
      'cluster.yaml': spec,
      environments: { 'staging.yaml': 'cluster: staging' },
      services: { 'mail.yaml': 'host: a', 'web.yaml': 'services: {}' },
    },
  });
  const inFolder = ['deploy/cluster.yaml', 'deploy/environments/staging.yaml', 'deploy/services/web.yaml'];
  t.same((await pack(root)).skipped, [...inFolder, 'production.yml']);
  t.same((await pack(root, { include: ['production.yml'] })).skipped, inFolder);
});

t.test('a file that only its owner can read is packed as private', async (t) => {
  const root = t.testdir({ 'index.html': 'x', key: 'x', secrets: { a: 'x' } });
  chmodSync(join(root, 'index.html'), 0o640);
  chmodSync(join(root, 'key'), 0o600);
  chmodSync(join(root, 'secrets'), 0o700);
  const modes = tar((await pack(root)).content, '-tv').map((line) => line.slice(0, 10));
  t.same(modes, ['-rw-r--r--', '-rw-r-----', 'drwxr-xr-x', '-rw-r-----']);
});

t.test('a file is named after the service, whatever its version', async (t) => {
  const names = { 'demo-0.1.JAR': 'shop.jar', 'demo-2.3.5': 'shop', 'demo-1.tar.gz': 'shop.tar.gz' };
  const root = t.testdir(names);
  for (const [file, name] of Object.entries(names)) t.equal((await pack(join(root, file))).name, name);
});

t.test('bad input is refused with its reason', async (t) => {
  const root = t.testdir({ huge: { dump: '' }, none: { '.env': 'x' }, empty: '', live: { a: 'x', b: 'x' } });
  truncateSync(join(root, 'huge/dump'), 10e9);
  await t.rejects(pack(join(root, 'huge/dump')), /has 9.3 GiB, but the limit is 1.0 GiB/);
  await t.rejects(pack(join(root, 'huge')), /exceeds the limit of 2.0 GiB at dump/);
  await t.rejects(pack(join(root, 'none')), /has no files/);
  await t.rejects(pack(join(root, 'empty')), /is empty/);
  await t.rejects(pack(join(root, 'typo')), /no such file/);
  await t.rejects(
    pack(join(root, 'live'), {}, () => appendFileSync(join(root, 'live/b'), 'x')),
    /b changed while/,
  );
});
