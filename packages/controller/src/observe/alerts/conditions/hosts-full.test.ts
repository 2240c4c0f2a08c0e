import t from 'tap';
import { nodeNamed } from '../facts.test.support.js';
import { hostsFull } from './hosts-full.js';

const now = 10_000_000;
const limits = { diskUsed: 0.9, memoryUsed: 0.95 };

function texts(values: Record<string, number>, { isActive = false, at = now, node = 'web2' } = {}): string[] {
  const facts = { samples: [{ node, at, values }], nodes: [nodeNamed('web2')], now };
  return hostsFull(facts, limits, () => isActive).map(({ text }) => text);
}

const disk = (mount: string, used: number) => ({
  [`disk.${mount}.total_bytes`]: 100,
  [`disk.${mount}.used_bytes`]: used,
});

t.test('nodes nearly out of disk or memory are reported', async (t) => {
  t.strictSame(texts({}), []);
  t.strictSame(texts({ ...disk('/', 89), 'memory.total_bytes': 100, 'memory.used_bytes': 94 }), []);
  t.strictSame(texts({ ...disk('/', 90), ...disk('/srv/a.b', 97), ...disk('/boot', 10) }), [
    'Node web2: disk / is 90 % full, /srv/a.b is 97 % full',
  ]);
  t.strictSame(texts({ 'memory.total_bytes': 100, 'memory.used_bytes': 96 }), [
    'Node web2 uses 96 % of its memory',
  ]);
});

t.test('an alert needs clearly more space to end, and new figures', async (t) => {
  const full = (percent: number) => [`Node web2: disk / is ${percent} % full`];
  t.strictSame(texts(disk('/', 89), { isActive: true }), full(89));
  t.strictSame(texts(disk('/', 87), { isActive: true }), []);
  const old = now - 600_000;
  t.strictSame(texts(disk('/', 99), { at: old }), []);
  t.strictSame(texts(disk('/', 99), { at: old, isActive: true }), full(99));
  t.strictSame(texts(disk('/', 99), { node: 'removed', isActive: true }), []);
});
