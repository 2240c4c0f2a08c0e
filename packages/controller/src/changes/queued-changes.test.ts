import type { OperationInput } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { admin, ended } from '../controller.test.support.js';
import { longestQueue } from '../fleet/rollout/overlap.js';
import { cluster, file, sites, web } from './service-releases.test.support.js';

t.test("the cluster's settings are queued, undone and corrected like a service", async (t) => {
  const c = await cluster(t, sites);
  const edit = async (...edits: OperationInput<'spec.edit'>['edits']) => {
    const { spec, editOf = 0 } = await c.specChanges.edit({ edits }, admin);
    return c.specChanges.apply({ spec, editOf, file, reason: '', strategy: 'canary' }, admin);
  };
  const hostsFile = { op: 'set', path: ['hostsFile'], value: true } as const;
  await c.waiting(
    edit(hostsFile, { op: 'set', path: ['services', 'shop', 'params', 'listenPort'], value: 91 }),
  );
  t.has(await c.rollouts.get(2), { services: ['shop'], settings: true });
  t.has(await c.done(c.deploy('blog', 'b1')), { status: 'succeeded', settings: undefined });
  t.equal(c.rollouts.versions.goodContent?.spec.hostsFile, undefined, "they haven't succeeded with it");
  const queued = await edit({ ...hostsFile, value: false });
  t.match(await c.rollouts.get(queued.revision), { message: /both change the cluster's settings/ });
  for (const revision of [4, 2]) {
    await c.driver.request({ what: 'abort', revision }, admin);
    await ended(c.controller, revision);
  }
  await until('the corrected spec', async () => (await c.wanted()).spec.hostsFile === undefined);
  t.has((await c.wanted()).spec.services, { shop: sites.shop });

  const { revision } = await c.done(edit(hostsFile));
  await c.done(c.deploy('blog', 'b2'));
  await c.done(c.specChanges.restore({ revision: revision - 1, settings: true }, admin));
  t.same([(await c.wanted()).spec.hostsFile, c.running('blog')], [undefined, ['b2', 'b2']]);
});

t.test('a hundred changes wait for a canary, the next is refused, and all of them end', async (t) => {
  const names = Array.from({ length: longestQueue + 1 }, (_, index) => `app${index}`);
  const all = (body: string) =>
    Object.fromEntries(names.map((name) => [name, { ...web(body), nodes: ['n1', 'n2'] }]));
  const c = await cluster(t, all('a'));
  const spec = JSON.stringify({ cluster: 'shoal', rollout: { gate: { observe: '0s' } }, services: all('b') });
  const canary = await c.waiting(c.specChanges.apply({ spec, file, reason: '', strategy: 'canary' }, admin));
  const queued: number[] = [];
  for (const name of names.slice(1)) {
    const { revision } = await c.set(`${name}.params.body`, 'z');
    queued.push(revision);
  }
  await t.rejects(c.set('app0.params.body', 'z'), /100 changes are already waiting/);
  t.equal(c.rollouts.versions.wanted, queued.at(-1), 'the refused change is no revision');
  await c.driver.request({ what: 'abort', revision: canary }, admin, async () => {});
  for (const revision of queued) t.match(await c.done({ revision, changed: true }), { status: 'succeeded' });
});

t.test('a release waits until the rollback of its service has ended', async (t) => {
  const c = await cluster(t, sites);
  const [first] = c.nodes;
  const aborted = await c.waiting(c.deploy('shop', 's1', { strategy: 'canary' }));
  first.behavior = 'hold';
  await c.driver.request({ what: 'abort', revision: aborted }, admin, async () => {});
  const hash = await until('the rollback', () => first.report.convergingHash);
  const next = await c.deploy('shop', 's2');
  t.match(await c.rollouts.get(next.revision), { queued: { behind: [aborted] } });
  first.behavior = 'converge';
  first.finish(hash, 1);
  t.has(await c.done(next), { status: 'succeeded' });
  t.has(await c.rollouts.get(aborted), { status: 'aborted', undone: true });
  t.same(c.running('shop'), ['s2', 's2']);
});
