import t from 'tap';
import { parseSpec } from './parse-spec.js';
import { renameNodes } from './rename-nodes.js';
import { ignoredRolloutSettings, rolloutSettings } from './rollout-settings.js';

const text = `cluster: shoal
rollout: { watch: 1m, gate: { minRequests: 5 } }
services:
  shop: { blueprint: app, nodes: all, rollout: { canary: { nodes: [n1] }, gate: { observe: 0s } } }
  jobs: { extends: shop }
  blog: { blueprint: app, nodes: all }
`;
const spec = parseSpec(text, 'cluster.yaml');

t.test("a service's settings apply to it and its workers, but never to others", async (t) => {
  t.same(rolloutSettings(spec, ['jobs', 'shop']), {
    watch: '1m',
    canary: { nodes: ['n1'] },
    gate: { minRequests: 5, observe: '0s' },
  });
  t.same(rolloutSettings(spec, ['shop', 'blog']), spec.rollout);
  t.same(ignoredRolloutSettings(spec, ['shop', 'blog']), ['shop']);
});

t.test('its canary follows a renamed node', async (t) => {
  t.equal(await renameNodes(text, new Map([['n1', 'n9']])), text.replace('n1', 'n9'));
});
