import { lstatSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLogger, type MemberView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { HostNames } from './host-names.js';

const original = Buffer.from('127.0.0.1 localhost # B\xfcro\n', 'latin1');
const list = {
  digest: '1',
  base: '',
  addresses: { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3', d: '10.0.0.4' },
};

function host(t: Test, members: readonly MemberView[] = []) {
  const dataDir = t.testdir({ real: original, hosts: t.fixture('symlink', 'real') });
  const path = join(dataDir, 'hosts');
  const logger = createLogger({ name: 'agent', level: 'silent' });
  const start = async (isEnrolled = true) => {
    const names = new HostNames({
      dataDir,
      path,
      logger,
      members: () => members,
      problemChanged: () => undefined,
    });
    t.teardown(() => names.stop());
    await names.start(isEnrolled);
    return names;
  };
  const listed = () =>
    [...readFileSync(path, 'utf8').matchAll(/(\d+)\t(.+)\t/g)].map(([, n, name]) => `${name}${n}`);
  return { path, dataDir, start, listed };
}

t.test('the block follows the controller, and switching it off restores every byte', async (t) => {
  const { path, start, listed } = host(t);
  const names = await start();
  await names.receive(list);
  await names.receive({ digest: '2', base: '1', addresses: { a: '', b: '10.0.0.9' } });
  t.same(listed(), ['b9', 'c3', 'd4']);
  await names.receive({ digest: '', base: '', addresses: {} });
  t.same(readFileSync(path), original);
  t.ok(lstatSync(path).isSymbolicLink());
});

t.test('a start restores the block, or removes it from a host that has left', async (t) => {
  const { path, dataDir, start, listed } = host(t);
  await (await start()).receive(list);
  writeFileSync(path, original);
  t.equal((await start()).report().hostsDigest, '1');
  writeFileSync(join(dataDir, 'host-names.json'), '{"dig');
  t.equal((await start()).report().hostsDigest, 'changed');
  t.same(listed(), ['a1', 'b2', 'c3', 'd4']);
  await start(false);
  t.same(readFileSync(path), original);
});

t.test('without the controller the gossip changes names, but an outage drops none', async (t) => {
  const member = (name: string, last: number, state: MemberView['state'], tags = {}) => ({
    name,
    state,
    address: `10.0.0.${last}:9896`,
    tags: { role: 'agent', ...tags },
    incarnation: 1,
    since: 1,
  });
  const { start, listed } = host(t, [
    member('a', 1, 'dead'),
    member('b', 2, 'left', { next: 'e' }),
    member('c', 3, 'left', { removed: '1' }),
    member('d', 8, 'alive'),
    member('e', 2, 'alive'),
    member('f', 6, 'alive'),
  ]);
  const names = await start();
  await names.receive(list);
  names.linked(false);
  await until('the new node', () => listed().includes('f6'));
  await names.stop();
  t.same(listed(), ['a1', 'd8', 'e2', 'f6']);
  t.not(names.report().hostsDigest, '1', 'the controller will send its list again');
});

t.test("a file that isn't plain text is reported and left alone", async (t) => {
  const { path, start } = host(t);
  writeFileSync(path, '::1 x\n', 'utf16le');
  const names = await start();
  await names.receive(list);
  t.match(names.report().hostsProblem, 'UTF-16');
  t.equal(readFileSync(path, 'utf16le'), '::1 x\n');
});

t.test('5,000 nodes fit', async (t) => {
  const { start, listed } = host(t);
  const nodes = Array.from({ length: 5000 }, (_, n) => [
    `${n}`.padStart(63, 'x'),
    `10.0.${n >> 8}.${n & 255}`,
  ]);
  const names = await start();
  await names.receive({ ...list, addresses: Object.fromEntries(nodes) });
  const begun = performance.now();
  await names.receive({ digest: '2', base: '1', addresses: { one: '10.1.0.1' } });
  t.comment(`one more took ${Math.round(performance.now() - begun)} ms`);
  t.equal(listed().length, 5001);
});
