import { blueprintFilesOf, nodesDone } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { getJson, putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { admin, apply, blueprint, ended } from '../controller.test.support.js';
import { tasksIn } from '../fleet/tasks/rollout-tasks.js';
import { begunRun } from '../fleet/tasks/run-record.js';
import { completeRevisions } from '../recovery/migrations/revisions.js';
import { completeRollouts } from '../recovery/migrations/rollouts.js';
import { cluster, file, owner, site, sites, web } from './service-releases.test.support.js';

t.test('ten pipelines plan and deploy at once, each only its own service', async (t) => {
  const names = Array.from({ length: 10 }, (_, index) => `app${index}`);
  const c = await cluster(
    t,
    Object.fromEntries(names.map((name, index) => [name, site(['n1'], 81 + index)])),
  );
  const { spec } = await c.revisions.get();
  await Promise.all(
    names.map(async (name) => {
      const request = { spec, file, editOf: 1, uploads: { [name]: await c.upload(name, name) } };
      const plan = await c.planner.plan({ ...request, onNodes: false }, owner(name));
      t.same(
        plan.nodes.flatMap(({ services }) => services),
        [name],
      );
      const { status, services } = await c.done(c.specChanges.apply({ ...request, reason: '' }, owner(name)));
      t.same([status, services], ['succeeded', [name]]);
    }),
  );
  t.same(names.flatMap(c.running), names);
});

t.test('only a change of the same service outdates a form', async (t) => {
  const c = await cluster(t, sites);
  const [shop, blog] = [await c.form('shop.params.listenPort', 91), await c.form('blog.drift', 'repair')];
  const collides = await c.form('shop.params.listenPort', 92);
  await c.done(c.set('blog.params.listenPort', 92));
  await t.rejects(c.specChanges.apply(blog, admin), { reason: 'spec-outdated', message: /changed blog/ });
  await t.rejects(c.specChanges.apply(collides, admin), /port 92/i, 'the merged spec is checked');
  t.same(
    (await c.planner.plan(shop, admin)).changes.map(({ path }) => path),
    ['services.shop.params.listenPort'],
  );
  await c.done(c.specChanges.apply(shop, admin));
  t.has((await c.wanted()).spec.services, {
    shop: { params: { listenPort: 91 } },
    blog: { params: { listenPort: 92 } },
  });
});

t.test('secrets and blueprints are renewed and restored only if no other service uses them', async (t) => {
  const c = await cluster(t);
  const setSecrets = (value: string) =>
    Promise.all(['own', 'shared'].map((name) => c.secrets.set(name, value, admin)));
  const pending = async () =>
    (await c.status.view()).notices.filter(({ code }) => code === 'changes-pending').map(({ text }) => text);
  await setSecrets('first');
  const services = {
    ...sites,
    a: web({ secret: 'shared' }),
    b: web({ secret: 'shared' }),
    db: web({ secret: 'own' }, 'db'),
  };
  await c.begin(services);
  const first = (await c.wanted()).secrets;
  await setSecrets('second');
  for (const name of ['web', 'db']) {
    const text = blueprint.replaceAll('web', name).replace('1.0.0', '1.1.0');
    await c.library.add(blueprintFilesOf({ 'blueprint.yaml': text }, name), admin);
  }
  t.same((await c.done(c.deploy('shop', 'one'))).services, ['shop']);
  const plan = await c.planner.plan(await c.form('a.drift', 'repair'), admin);
  await t.rejects(c.set('a.params.novel', 1), { message: /novel/, hint: /a keeps web@1.0.0/ });
  t.same([plan.secrets, plan.blueprints], [[], []]);
  t.same((await c.done(c.set('a.drift', 'repair'))).services, ['a']);
  t.same((await c.done(c.set('db.drift', 'repair'))).services, ['db']);
  t.same(await pending(), [
    'Not rolled out yet: the new value of secret shared for a, b',
    'Not rolled out yet: blueprint web@1.1.0 for a, b',
  ]);
  await c.done(apply(c.controller, (await c.revisions.get()).spec));
  t.same(await pending(), []);
  const second = (await c.wanted()).secrets;
  t.match(await c.serviceReleases.plan({ service: 'a' }, admin), { revision: 1, warnings: [/shared keeps/] });
  for (const service of ['a', 'db'])
    t.same(
      (await c.done(c.serviceReleases.restore({ service, oldSecrets: service === 'db' }, owner(service))))
        .services,
      [service],
    );
  const { secrets, blueprints } = await c.wanted();
  t.same(secrets, { own: first['own'], shared: second['shared'] });
  t.same(
    ['web', 'db'].map((name) => blueprints.get(name)?.version),
    ['1.1.0', '1.0.0'],
  );
});

t.test(
  "an owner deploys, promotes and rolls back beside another team's canary, but can't touch it",
  async (t) => {
    const c = await cluster(t, sites);
    const shop = owner('shop');
    const request = (what: 'promote' | 'abort', revision: number, actor: Actor) =>
      c.driver.request({ what, revision }, actor, (state) => c.scopes.checkRollout(actor, state));
    await c.done(c.deploy('blog', 'b1'));
    t.same((await c.done(c.set('blog.rollout', { strategy: 'canary' }))).services, [], 'no manifest changes');
    await c.done(c.deploy('shop', 's1'));
    const { spec } = await c.revisions.get();
    const theirs = await c.waiting(c.deploy('blog', 'b2'));
    const own = await c.waiting(c.deploy('shop', 's2', { strategy: 'canary' }));
    const refused = { reason: 'outside-scope', message: /service blog/ };
    await t.rejects(
      c.specChanges.apply({ spec, file, reason: '', confirmed: true }, shop),
      refused,
      'an outdated file',
    );
    await t.rejects(c.specChanges.apply(await c.form('blog.rollout', {}), shop), refused);
    await t.rejects(c.specChanges.restore({ revision: 2, services: ['blog'] }, shop), refused);
    await t.rejects(request('promote', theirs, shop), refused);
    await request('promote', own, shop);
    await ended(c.controller, own);
    await c.done(c.serviceReleases.restore({ service: 'shop' }, shop));
    t.same(
      [c.running('shop'), c.running('blog')],
      [
        ['s1', 's1'],
        ['b2', 'b1'],
      ],
    );
    await request('abort', theirs, owner('blog'));
    await ended(c.controller, theirs);
    await until('the spec is corrected', async () => (await c.revisions.get()).isCorrection);
    t.equal((await c.revisions.get()).spec, spec);
    await t.rejects(c.serviceReleases.plan({ service: 'blog' }, admin), /rolled back already/);
    await c.waiting(c.deploy('blog', 'b3'));
    await c.done(c.serviceReleases.restore({ service: 'blog' }, owner('blog')));
    t.same(c.running('blog'), ['b1', 'b1'], 'an undo replaces its canary');
    t.ok((await c.wanted()).spec.services['blog']?.rollout, 'and keeps its rollout settings');
  },
);

const refused = { reason: 'release-migrated', message: /has migrated/ };

/** Revision 2 has migrated the data of `shop`, and is refused. It has these other changes. */
async function withRefusedShop(t: Test, changes: object = {}) {
  const c = await cluster(t);
  const params = { command: ['/bin/true'], port: 8080, upload: await c.upload('shop', 's1') };
  const tasks = { migrate: { command: ['/bin/true'], beforeRollout: true } };
  const shop = { blueprint: 'app', nodes: ['n1', 'n2'], count: 2, params, tasks };
  await c.begin({ blog: sites.blog, shop });
  const { spec: first } = await c.revisions.get();
  const spec = JSON.stringify({ ...JSON.parse(first), services: { blog: sites.blog, shop, ...changes } });
  const uploads = { shop: await c.upload('shop', 's2') };
  const revision = await c.waiting(
    c.specChanges.apply({ spec, file, reason: '', uploads, strategy: 'canary' }, admin),
  );
  const version = tasksIn(await c.wanted())[0]?.version ?? '';
  const run = { id: 'a', service: 'shop', task: 'migrate', node: 'n1', trigger: 'rollout', version } as const;
  await c.taskRuns.put({ ...begunRun(run, 1000, Date.now()), result: 'succeeded' });
  c.nodes[1].behavior = 'fail';
  await c.driver.request({ what: 'promote', revision }, admin);
  await ended(c.controller, revision);
  c.nodes[1].behavior = 'converge';
  const applyWhole = (spec: string) =>
    c.specChanges.apply({ spec, file, reason: '', confirmed: true }, admin);
  return { ...c, first, applyWhole };
}

t.test('a whole spec leaves a refused release alone, unless it does nothing but revert it', async (t) => {
  const c = await withRefusedShop(t);
  const warnings = [/^shop stays as it is.*revision 2 has migrated.*shoal undo shop$/];
  const outdated = await c.applyWhole(c.first.replace('82', '92'));
  t.match(outdated, { warnings });
  t.same((await c.done(outdated)).services, ['blog']);
  const { spec } = await c.revisions.get();
  t.match(await c.planner.plan({ spec, file, onNodes: false }, admin), { warnings });
  t.match(await c.applyWhole(spec), { changed: false, warnings });
  await t.rejects(c.applyWhole(spec.replace('8080', '8081')), refused);
  t.equal(c.running('shop')[0], 's2');

  const other = await withRefusedShop(t);
  await t.rejects(other.applyWhole(other.first), refused);
  await other.done(
    other.specChanges.apply(
      { spec: other.first, file, reason: '', confirmed: true, pastMigrations: true },
      admin,
    ),
  );
  t.same(other.running('shop'), ['s1', 's1']);
});

t.test('a service stays refused when another one of its rollout is released', async (t) => {
  const c = await withRefusedShop(t, { blog: site(['n2', 'n3'], 92) });
  t.match(
    (await c.rollouts.get(2)).message,
    'shoal revision restore 1 --service blog --service shop --past-migrations',
  );
  await c.done(c.deploy('blog', 'b1'));
  await c.done(c.applyWhole((await c.revisions.get()).spec));
  await t.rejects(c.set('shop.params.port', 8081), refused);
  t.equal(c.running('shop')[0], 's2');
});

t.test('the version before a migration only starts on request', async (t) => {
  const c = await withRefusedShop(t);
  t.same((await c.done(c.deploy('blog', 'b1', {}, admin))).services, ['blog']);
  const { editOf: _, ...whole } = await c.form('blog.drift', 'repair');
  t.same((await c.done(c.specChanges.apply(whole, owner('blog')))).services, ['blog']);
  await t.rejects(c.specChanges.scale({ name: 'shop', count: 1 }, admin), refused);
  await t.rejects(c.set('shop.params.port', 8081), refused);
  await t.rejects(c.serviceReleases.restore({ service: 'shop' }, admin), refused);
  await t.rejects(c.specChanges.restore({ revision: 1, services: ['shop'] }, admin), refused);
  t.equal(c.running('shop')[0], 's2');
  await c.done(c.serviceReleases.restore({ service: 'shop', pastMigrations: true }, owner('shop')));
  t.same(
    [c.running('shop'), c.running('blog')],
    [
      ['s1', 's1'],
      ['b1', 'b1'],
    ],
  );
});

t.test("a restore is checked against today's spec, and the watch restores only its services", async (t) => {
  const c = await cluster(t, sites);
  await c.done(c.set('shop.params.listenPort', 91));
  await c.done(c.set('blog.params.listenPort', 81));
  await t.rejects(c.serviceReleases.restore({ service: 'shop' }, admin), /port 81/i);
  await c.done(c.set('blog.params.listenPort', 92));
  const undo = { from: 1, revision: 2, units: ['shop'], reason: 'bad', together: { writes: [] } };
  await c.done(c.queue.run(() => c.specChanges.undo(undo)));
  t.has((await c.wanted()).spec.services, { shop: sites.shop, blog: { params: { listenPort: 92 } } });
});

/** Revision 4 is a canary of shop that is aborted after revision 5, of blog, has succeeded. Revision 6 corrects the spec. */
async function withAbortedShop(t: Test, keep = false) {
  const c = await cluster(t, sites);
  await c.done(c.deploy('shop', 's1'));
  await c.done(c.deploy('blog', 'b1'));
  await c.waiting(c.deploy('shop', 's2', { strategy: 'canary' }));
  await c.done(c.deploy('blog', 'b2'));
  await c.driver.request({ what: 'abort', revision: 4, keep }, admin);
  await until('the corrected spec', () => c.rollouts.versions.lastSuccess === 6);
  await ended(c.controller, 4);
  return c;
}

t.test("a revision that succeeded is restored without another service's failed release", async (t) => {
  const c = await withAbortedShop(t);
  const warnings = [
    /^Revision 5 contains a change of shop that didn't succeed in revision 4. Restoring what ran then/,
  ];
  t.match(await c.serviceReleases.plan({ service: 'shop', revision: 5 }, admin), {
    revision: 3,
    changes: { length: 0 },
    warnings,
  });
  const restores = [
    () => c.specChanges.restore({ revision: 5 }, admin),
    () => c.specChanges.restore({ revision: 5, services: ['blog', 'shop'] }, admin),
  ];
  for (const restore of restores) {
    await c.done(c.deploy('shop', 's3'));
    await c.done(c.deploy('blog', 'b3'));
    const restored = await restore();
    t.match(restored, { warnings });
    await c.done(restored);
    t.same([...c.running('shop'), ...c.running('blog')], ['s1', 's1', 'b2', 'b2']);
  }
});

t.test("a failed release that wasn't rolled back is restored with a warning", async (t) => {
  const c = await withAbortedShop(t, true);
  t.match(await c.serviceReleases.plan({ service: 'shop', revision: 5 }, admin), {
    revision: 5,
    warnings: [/^Revision 5 contains a change of shop that didn't succeed in revision 4$/],
  });
});

t.test("the revision after a failed one shows only its author's change", async (t) => {
  const c = await cluster(t, sites);
  c.nodes[0].behavior = 'fail';
  t.has(await c.done(c.deploy('shop', 's1')), { status: 'failed', undone: true });
  const { revision } = await c.done(c.deploy('blog', 'b1'));
  const { from, changes } = await c.revisions.diff(undefined, revision);
  t.same([from, changes.map(({ path }) => path)], [1, ['services.blog.params.upload']]);
});

t.test('a rollout counts only the nodes that it changes, also if it runs alone', async (t) => {
  const c = await cluster(t, sites);
  const rollout = await c.rollouts.get(await c.waiting(c.deploy('shop', 's1', { strategy: 'canary' })));
  t.same([rollout.nodes.map(({ node }) => node), nodesDone(rollout)], [['n1', 'n2'], '1 of 2']);
});

t.test('the history includes revisions of earlier versions, and is searched in pages', async (t) => {
  const c = await cluster(t, sites);
  await c.done(c.deploy('shop', 's1'));
  await c.done(c.deploy('blog', 'b1'));
  c.nodes[0].behavior = 'fail';
  await c.done(c.deploy('shop', 's2'));
  const list = (more = {}) => c.serviceReleases.list({ service: 'shop', ...more }, admin);
  const whole = await list();
  t.match(whole, {
    previous: 1,
    releases: [
      { revision: 4, result: 'failed', failure: /emerg|nginx -t/, isCurrent: false },
      { revision: 2, author: 'shop', result: 'succeeded', source: /^s1.tgz@sha256:.{12}$/, isCurrent: true },
      { revision: 1, author: 'ann', isCurrent: false },
    ],
  });
  t.same(
    whole.releases.map(({ fileName }) => fileName),
    ['s2-build.tgz', 's1-build.tgz', undefined],
  );
  const read = async (key: string) => (await getJson<object>(c.store, key))?.value;
  const other = await read(keys.rollout(3));
  for (const key of [...[1, 2, 3].map(keys.rollout), ...[1, 3].map(keys.revision)])
    await c.store.transact({
      writes: [putJson(key, { ...(await read(key)), services: undefined, summary: undefined })],
    });
  await completeRevisions(c.store);
  await completeRollouts(c.store);
  t.same(await list(), whole);
  t.match(await list({ before: (await list({ limit: 1 })).next }), {
    releases: [{ revision: 2 }, { revision: 1 }],
  });
  const later = Array.from({ length: 2500 }, (_, index) => index + 5);
  await c.store.transact({
    writes: later.map((revision) => putJson(keys.rollout(revision), { ...other, revision })),
  });
  t.same(await list(), { releases: [], next: 505 });
  t.equal((await list({ before: 505 })).releases.length, 3);
});

t.test('an undo removes a canary that a failed release has replaced', async (t) => {
  const c = await cluster(t, sites);
  await c.done(c.deploy('blog', 'b1'));
  await c.waiting(c.deploy('blog', 'b2', { strategy: 'canary' }));
  c.nodes[2].behavior = 'fail';
  const { revision } = await c.deploy('blog', 'b3');
  await until('it fails', () => c.rollouts.find(revision)?.nodes.some(({ failure }) => failure));
  c.nodes[2].behavior = 'converge';
  t.match(
    (await c.done({ revision, changed: true })).message,
    /undone. The unfinished revision 3 stays on n2/,
  );
  await c.done(c.serviceReleases.restore({ service: 'blog' }, admin));
  t.equal(c.running('blog')[0], 'b1');
});

t.test("an owner's deploy doesn't end a recovery for everybody", async (t) => {
  const c = await cluster(t, sites);
  await c.rollouts.setTargets(c.targets.all.map((target) => ({ ...target, suspended: { good: 0 } })));
  await t.rejects(c.deploy('shop', 's1'), /the next change affects all services/);
});
