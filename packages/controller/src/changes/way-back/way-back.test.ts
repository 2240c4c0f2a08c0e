import { type Test, t } from 'tap';
import { admin } from '../../controller.test.support.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import { begunRun } from '../../fleet/tasks/run-record.js';
import { cluster, file, sites, web } from '../service-releases.test.support.js';

const migrated = {
  reason: 'release-migrated',
  message: /migrate has migrated the data of shop/,
  hint: /--past-migrations/,
};
const migrate = { command: ['/bin/true'], beforeRollout: true };

/** Each of `tasks` is a release of `shop` that has succeeded: `s1` in revision 1, and so on. */
async function withReleases(t: Test, ...tasks: (object | undefined)[]) {
  const c = await cluster(t);
  const specs: string[] = [];
  const apply = (spec = '', more: object = {}) =>
    c.specChanges.apply({ spec, file, reason: '', confirmed: true, ...more }, admin);
  for (const [index, task] of tasks.entries()) {
    const params = { command: ['/bin/true'], port: 8080, upload: await c.upload('shop', `s${index + 1}`) };
    const shop = { blueprint: 'app', nodes: ['n1'], params, ...(task && { tasks: { migrate: task } }) };
    if (index === 0) await c.begin({ blog: sites.blog, shop });
    else
      await c.done(
        apply(JSON.stringify({ ...JSON.parse(specs[0] ?? ''), services: { blog: sites.blog, shop } })),
      );
    specs.push((await c.revisions.get()).spec);
    const version = tasksIn(await c.wanted())[0]?.version;
    if (version === undefined) continue;
    const run = {
      id: `${index}`,
      service: 'shop',
      task: 'migrate',
      node: 'n1',
      trigger: 'rollout',
      version,
    } as const;
    await c.taskRuns.put({ ...begunRun(run, 1000, Date.now()), result: 'succeeded' });
  }
  return { ...c, specs, apply };
}

t.test('every way back stops before a migration, also with a confirmation', async (t) => {
  for (const first of [migrate, undefined]) {
    const c = await withReleases(t, first, migrate);
    await t.rejects(c.specChanges.restore({ revision: 1 }, admin), migrated);
    await t.rejects(c.specChanges.restore({ revision: 1, services: ['shop'] }, admin), migrated);
    await t.rejects(c.serviceReleases.restore({ service: 'shop' }, admin), migrated);
    await t.rejects(c.apply(c.specs[0]), migrated);
    if (first) await t.rejects(c.deploy('shop', 's1', {}, admin), migrated);
    const { losses } = await c.planner.plan({ spec: c.specs[0] ?? '', file, onNodes: false }, admin);
    t.match(losses?.at(-1), { kind: 'migration', service: 'shop' });
    t.same(c.running('shop'), ['s2']);
    await c.done(c.apply(c.specs[0], { pastMigrations: true }));
    t.same(c.running('shop'), ['s1']);
    await t.resolves(c.done(c.set('shop.params.port', 8081)), 'the release that runs can still be changed');
    await t.resolves(c.done(c.apply(c.specs[1])), 'and the migrated one can return');
  }
});

t.test('nothing stops a new release, another service, or a release after the last migration', async (t) => {
  const c = await withReleases(t, migrate, migrate, undefined, undefined);
  await c.done(c.apply(c.specs[2]));
  await c.done(c.specChanges.restore({ revision: 4 }, admin));
  await c.done(c.deploy('blog', 'b1'));
  await c.done(c.specChanges.restore({ revision: 1, services: ['blog'] }, admin));
  t.same(c.running('shop'), ['s4']);
});

t.test('oldVersionWorks lets one release back, but not two', async (t) => {
  const safe = { ...migrate, oldVersionWorks: true };
  const c = await withReleases(t, safe, safe, safe);
  await t.rejects(c.apply(c.specs[0]), migrated);
  await t.rejects(c.specChanges.restore({ revision: 1 }, admin), migrated);
  await c.done(c.specChanges.restore({ revision: 2 }, admin));
  t.same(c.running('shop'), ['s2']);
});

t.test("an undo stops before a secret's replaced value, and a spec keeps the new one", async (t) => {
  const c = await cluster(t);
  const replaced = { reason: 'secret-replaced', message: /secret key/, hint: /--old-secrets/ };
  const applyAgain = async () =>
    c.done(c.specChanges.apply({ spec: (await c.revisions.get(1)).spec, file, reason: '' }, admin));
  await c.secrets.set('key', 'leaked', admin);
  await c.begin({ a: web({ secret: 'key' }) });
  const leaked = (await c.wanted()).secrets;
  await c.secrets.set('key', 'replacement', admin);
  await applyAgain();
  await t.rejects(c.specChanges.restore({ revision: 1, pastMigrations: true }, admin), replaced);
  await t.rejects(c.specChanges.restore({ revision: 1, services: ['a'] }, admin), replaced);
  await t.rejects(c.serviceReleases.restore({ service: 'a' }, admin), replaced);
  t.match((await c.serviceReleases.plan({ service: 'a' }, admin)).oldSecrets, [/secret key/]);
  await c.done(c.specChanges.restore({ revision: 1, oldSecrets: true }, admin));
  t.same((await c.wanted()).secrets, leaked);
  await t.resolves(c.done(c.specChanges.restore({ revision: 2 }, admin)), 'the newer value needs no consent');
});
