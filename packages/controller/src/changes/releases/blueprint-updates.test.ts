import { type ApplyResult, blueprintFilesOf } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import type { RunningController } from '../../controller.js';
import { admin, agents, apply, blueprint, ended, fixture, start } from '../../controller.test.support.js';
import { following, settled } from '../git/git.test.support.js';

const web = (body: unknown = 'one', more: object = {}) => ({
  blueprint: 'web',
  nodes: 'all',
  params: { body },
  ...more,
});
const specOf = (services: object): string => JSON.stringify({ cluster: 'shoal', services });
const owner = (service: string): Actor => ({
  ...admin,
  name: service,
  role: 'operator',
  scope: { services: [service] },
});

const { signal } = new AbortController();

/** Treats `web` as built in. */
function scene(controller: RunningController) {
  const { library, manifests, rollouts, blueprintUpdater, revisions, status } = controller.parts;
  library.isBuiltin = () => true;
  /** The services that the rollout owned. */
  const done = async (change: Promise<ApplyResult>) => {
    const { revision } = await change;
    await ended(controller, revision);
    return (await rollouts.get(revision)).services;
  };
  return {
    ...controller.parts,
    done,
    upgradeShoal: (version: string, text = blueprint) =>
      library.add(blueprintFilesOf({ 'blueprint.yaml': text.replace('1.0.0', version) }, 'web'), admin),
    apply: (services: object) => done(apply(controller, specOf(services))),
    update: (services?: string[], actor = admin) =>
      done(blueprintUpdater.update({ ...(services && { services }) }, actor, signal)),
    async versions() {
      const { spec, blueprints } = await manifests.content(rollouts.versions.lastSuccess);
      return Object.values(spec.services).map((service) => blueprints.get(service.blueprint)?.version);
    },
    text: async () => (await revisions.get()).spec,
    notices: async () => (await status.view()).notices.filter(({ code }) => code === 'changes-pending'),
  };
}

/** `a` and `b` run web@1.0.0, and 1.1.0 has arrived. */
async function behind(t: Test, config = {}) {
  const controller = await start(t, fixture(t), config);
  await agents(t, controller, ['n1']);
  const c = scene(controller);
  await c.apply({ a: web(), b: web() });
  await c.upgradeShoal('1.1.0');
  return c;
}

t.test('services keep their version through changes, and a new one gets the newest', async (t) => {
  const c = await behind(t);
  t.same(await c.apply({ a: web('two'), b: web() }), ['a']);
  t.same(await c.apply({ a: web('two'), b: web(), c: web() }), ['c']);
  t.same(await c.versions(), ['1.0.0', '1.0.0', '1.1.0']);
  t.match(await c.notices(), [
    { text: /web@1.1.0 for a, b$/, actions: [{ command: 'shoal blueprint update' }] },
  ]);
  await t.rejects(c.apply({ a: web('two', { params: { novel: 1 } }), b: web() }), {
    message: /novel/,
    hint: /blueprint update a/,
  });
  t.same(await c.update(), ['a', 'b']);
  t.same([await c.versions(), await c.notices()], [['1.1.0', '1.1.0', '1.1.0'], []]);
  t.same(await c.blueprintUpdater.update({}, admin, signal), { revision: 4, changed: false });
});

t.test('a team updates its own service, and neither old nor exported files change that', async (t) => {
  const c = await behind(t);
  await t.rejects(c.update(['b'], owner('a')), { message: /service b/, reason: 'outside-scope' });
  t.match((await c.blueprintUpdater.plan({}, owner('a'))).blueprints, [{ service: 'a', after: 'web@1.1.0' }]);
  t.same(await c.update(undefined, owner('a')), ['a']);
  const exported = await c.text();
  const change = { spec: specOf({ a: web(), b: web('two') }), file: 'cluster.yaml', reason: '' };
  t.same(await c.done(c.specChanges.apply(change, owner('b'))), ['b']);
  t.same(await c.versions(), ['1.1.0', '1.0.0']);
  await c.upgradeShoal('1.2.0');
  await c.update(['a']);
  await c.done(c.specChanges.apply({ ...change, spec: exported, confirmed: true }, admin));
  t.same(await c.versions(), ['1.2.0', '1.0.0']);
  t.same(await c.done(c.serviceReleases.restore({ service: 'a' }, admin)), ['a']);
  t.same(await c.versions(), ['1.1.0', '1.0.0']);
});

t.test('an update leaves new secret values pending', async (t) => {
  const c = await behind(t);
  await c.secrets.set('key', 'first', admin);
  await c.apply({ a: web({ secret: 'key' }), b: web() });
  await c.secrets.set('key', 'second', admin);
  await c.update();
  t.match(await c.notices(), [{ text: /secret key for a$/ }]);
});

t.test('only the spec changes a pinned version', async (t) => {
  const c = await behind(t);
  await c.apply({ a: web('one', { blueprint: 'web@1.0.0' }), b: web() });
  await t.rejects(c.update(['a']), { message: /web@1.0.0/, reason: 'blueprint-pinned' });
  await t.rejects(c.update(['c']), { message: /"c"/, reason: 'service-unknown' });
  t.same(await c.update(), ['b']);
  t.same(await c.apply({ a: web(), b: web() }), ['a']);
  t.same(await c.versions(), ['1.1.0', '1.1.0']);
});

t.test('without keepBlueprints, a whole spec updates all services', async (t) => {
  const c = await behind(t, { apply: { keepBlueprints: false } });
  await c.update(['a']);
  t.same(await c.versions(), ['1.1.0', '1.0.0']);
  await c.apply({ a: web(), b: web() });
  t.same(await c.versions(), ['1.1.0', '1.1.0']);
  t.notMatch(await c.text(), 'blueprintVersion');
});

t.test('a database is backed up first, and stays as it is if that fails or the caller leaves', async (t) => {
  const controller = await start(t, fixture(t));
  const [agent] = await agents(t, controller, ['n1']);
  const c = scene(controller);
  const repository = 'parameters:\n  backupRepository: {type: object, description: where backups go}';
  const action = 'kind: sql-database\nactions: [{name: backup, description: Back up, command: [/bin/true]}]';
  const database = `${blueprint.replace('parameters:', repository)}${action}`;
  await c.upgradeShoal('1.1.0', database);
  await c.apply({ db: web('one', { params: { backupRepository: { path: '/backups' } } }) });
  await c.upgradeShoal('1.2.0', database);
  await t.rejects(c.update(), { message: /^Nothing was updated. No connected node/, hint: /^To update/ });
  agent?.sendReport({ services: [{ service: 'db', process: 'running', health: 'healthy' }] });
  await until('the database to run', () => c.nodes.view('n1').services.length > 0);
  const requests = () => agent?.received.flatMap(({ action }) => action ?? []) ?? [];
  const update = async (error: string, meanwhile = (_: AbortController): void => {}) => {
    const [caller, before] = [new AbortController(), requests().length];
    const result = c.blueprintUpdater.update({}, admin, caller.signal);
    await until('the backup', () => requests().length > before);
    meanwhile(caller);
    agent?.send({ actionResult: { id: requests()[before]?.id ?? '', error } });
    return result;
  };
  await t.rejects(update('disk full'), { message: /^Nothing was updated.*disk full/, hint: /--no-backup/ });
  await t.rejects(
    update('', (caller) => caller.abort()),
    { message: /^Nothing was updated.*disconnected/ },
  );
  t.same(await c.versions(), ['1.1.0']);
  await c.done(update(''));
  t.same(await c.versions(), ['1.2.0']);
  await c.upgradeShoal('1.3.0', database);
  await c.done(c.blueprintUpdater.update({ backup: false }, admin, signal));
  t.same([await c.versions(), requests().map(({ action }) => action)], [['1.3.0'], Array(3).fill('backup')]);
});

t.test("an update doesn't pause Git, and later commits keep it", { skip: needs('git') }, async (t) => {
  const { controller, work } = await following(t, { 'cluster.yaml': specOf({ a: web(), b: web() }) });
  const c = scene(controller);
  await c.upgradeShoal('1.1.0');
  await c.update(['a']);
  work.commit('Change b', { 'cluster.yaml': specOf({ a: web(), b: web('two') }) });
  t.has(await settled(controller), { paused: null, waiting: null, running: { revision: 3 } });
  t.same([c.rollouts.shown?.services, await c.versions()], [['b'], ['1.1.0', '1.0.0']]);
});
