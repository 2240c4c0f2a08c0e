import { join } from 'node:path';
import t from 'tap';
import { root } from '../runner/repository.js';

const { noticeMismatches } = (await import(
  join(root, 'scripts/generate/reference/notice-mismatches.mjs')
)) as {
  noticeMismatches(product: object): string[];
};

const entry = {
  shows: ['Node … is |down'],
  means: 'It is gone.',
  remedy: 'Start it.',
  rules: ['ShoalNodeDown'],
};
const redis = { title: 'redis', from: 'blueprints/redis', warnings: { 'backups fail': 'Fix them.' } };
const product = {
  entries: [['node-down', entry]],
  codes: ['node-down'],
  alerts: ['node-down'],
  rules: ['ShoalNodeDown'],
  sources: "code: 'node-down', text: 'Node ' + name + ' is down'",
  services: [{ ...redis, sources: 'f"backups fail: {error}"' }],
  warningBlueprints: ['blueprints/redis'],
};
const after = (change: object): string[] => noticeMismatches({ ...product, ...change });

t.test('a reference that agrees with the product passes', async (t) => {
  t.strictSame(after({}), []);
});

t.test('what the product adds needs an entry with a remedy', async (t) => {
  const sources = `${product.sources} 'node-hot'`;
  t.strictSame(after({ codes: ['node-down', 'node-hot'], sources }), ['node-hot has no entry']);
  t.strictSame(after({ alerts: ['node-hot'] }), ['node-hot has no entry']);
  t.strictSame(after({ rules: ['ShoalNodeDown', 'ShoalHot'] }), [
    'no entry lists the Prometheus rule ShoalHot',
  ]);
  t.strictSame(after({ services: [] }), ["the warnings of blueprints/redis aren't listed"]);
  t.strictSame(after({ entries: [['node-down', { ...entry, remedy: '' }]] }), [
    'node-down needs shows, means and remedy',
  ]);
});

t.test('what the product drops or rewords is reported', async (t) => {
  t.strictSame(after({ codes: [] }), ["node-down isn't a NoticeCode"]);
  t.strictSame(after({ sources: 'Node is down' }), ['nothing raises node-down']);
  t.strictSame(after({ rules: [] }), ['there is no Prometheus rule ShoalNodeDown']);
  t.strictSame(after({ sources: "'node-down' Host is down" }), ['node-down: no source has the text "Node"']);
  t.strictSame(after({ services: [{ ...redis, sources: '' }] }), [
    'redis: no source has the text "backups fail"',
  ]);
});
