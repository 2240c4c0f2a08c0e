import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ApplyResult, blueprintFilesOf, blueprintHash, parseBlueprint } from '@shoal/common';
import t, { type Test } from 'tap';
import { admin, agents, apply, blueprint, ended, fixture, start } from '../controller.test.support.js';

// Shoal is upgraded by starting the controller with other built-in blueprints. Of the versions of `krakend` here, 1.3.0
// and 1.4.0 have a known security fault.

const textOf = (version: string, body = 'hello'): string =>
  blueprint.replace('web', 'krakend').replace('1.0.0', version).replace('hello', body);
const filesOf = (version: string, body?: string) =>
  blueprintFilesOf({ 'blueprint.yaml': textOf(version, body) }, 'upload');
const released = await Promise.all(
  ['1.3.0', '1.4.0', '1.8.0', '1.8.1', '1.9.0'].map(
    async (version) => `krakend@${version} ${blueprintHash(await parseBlueprint(filesOf(version)))}\n`,
  ),
);

/** `services`: the version that each one pins, or ''. */
function specOf(services: Readonly<Record<string, string>>, body = 'one'): string {
  const lines = Object.entries(services).map(
    ([name, pin]) =>
      `  ${name}: { blueprint: krakend${pin && `@${pin}`}, nodes: all, params: { body: ${body} } }\n`,
  );
  return `cluster: shoal\nservices:\n${lines.join('')}`;
}

async function release(t: Test, directory: string, version: string, isReleased = true) {
  const builtin = join(directory, version);
  mkdirSync(join(builtin, 'krakend'), { recursive: true });
  writeFileSync(join(builtin, 'krakend/blueprint.yaml'), textOf(version));
  writeFileSync(join(builtin, 'released.txt'), isReleased ? released.join('') : '');
  process.env['SHOAL_BLUEPRINTS'] = builtin;
  const controller = await start(t, directory);
  const { manifests, rollouts, library } = controller.parts;
  /** Returns the versions of the services afterwards. */
  async function done(change: Promise<Pick<ApplyResult, 'revision'>>): Promise<unknown[]> {
    await ended(controller, (await change).revision);
    const { spec, blueprints } = await manifests.content(rollouts.versions.lastSuccess);
    return Object.values(spec.services).map((service) => blueprints.get(service.blueprint)?.version);
  }
  return {
    ...controller.parts,
    controller,
    done,
    apply: (...args: Parameters<typeof specOf>) => done(apply(controller, specOf(...args))),
    listed: async () =>
      (await library.list()).blueprints
        .filter(({ name }) => name === 'krakend')
        .map(({ version, source, usedBy }) => `${version} ${source} ${usedBy}`.trim()),
  };
}

/** A cluster on 1.9.0. Revision 1 pinned `old` to 1.4.0, and revision 2 added `kept` with 1.8.0. */
async function upgraded(t: Test) {
  const directory = fixture(t);
  // Its fault wasn't known then.
  const first = await release(t, directory, '1.4.0', false);
  await first.apply({ old: '1.4.0' });
  await first.controller.stop();
  const second = await release(t, directory, '1.8.0');
  await second.apply({ old: '1.4.0', kept: '' });
  await second.controller.stop();
  const cluster = await release(t, directory, '1.9.0');
  await agents(t, cluster.controller, ['n1']);
  return { ...cluster, directory };
}
const running = { old: '1.4.0', kept: '' };
const { signal } = new AbortController();

t.test('pinned and kept versions are found in the store', async (t) => {
  const c = await upgraded(t);
  t.same(await c.listed(), ['1.4.0 built-in old', '1.8.0 built-in kept', '1.9.0 built-in']);
  t.match(await c.library.get('krakend@1.4.0'), {
    place: '',
    newest: false,
    blueprint: { version: '1.4.0' },
  });
  t.same(await c.apply(running, 'two'), ['1.4.0', '1.8.0']);
  t.same(await c.apply({ ...running, fresh: '', same: '1.8.0' }), ['1.4.0', '1.8.0', '1.9.0', '1.8.0']);
});

t.test('a service returns to a version that no service uses any more', async (t) => {
  const c = await upgraded(t);
  t.same(await c.done(c.blueprintUpdater.update({}, admin, signal)), ['1.4.0', '1.9.0']);
  t.same(await c.apply({ ...running, kept: '1.8.0' }), ['1.4.0', '1.8.0']);
});

t.test('a version that the cluster never had is refused, with what to write', async (t) => {
  const c = await upgraded(t);
  await t.rejects(c.apply({ ...running, fresh: '1.8.1' }), {
    message:
      /^cluster.yaml:5:23: blueprint "krakend" has no version 1.8.1 here; available: 1.4.0, 1.8.0, 1.9.0. Remove "@1.8.1", and write only "blueprint: krakend"$/,
  });
});

t.test("a faulty version can't be newly pinned, but a restore and an undo bring its pin back", async (t) => {
  const c = await upgraded(t);
  const message =
    /krakend@1.4.0 can't be pinned, because it puts security at risk: clients can choose their address.* Write "blueprint: krakend"$/;
  await t.rejects(c.apply({ ...running, fresh: '1.4.0' }), { message, reason: 'spec-invalid' });
  await t.rejects(c.apply({ ...running, kept: '1.4.0' }), { message });
  t.same(await c.apply({ ...running, old: '' }), ['1.9.0', '1.8.0']);
  await t.rejects(c.apply(running), { message });
  t.same(await c.done(c.specChanges.restore({ revision: 2 }, admin)), ['1.4.0', '1.8.0']);
  t.same(await c.apply(running, 'two'), ['1.4.0', '1.8.0']);
  await c.apply({ ...running, old: '' }, 'two');
  t.same(await c.done(c.serviceReleases.restore({ service: 'old' }, admin)), ['1.4.0', '1.8.0']);
});

t.test("an upload can't change a version that the cluster had, and is its owner's otherwise", async (t) => {
  const c = await upgraded(t);
  await t.rejects(
    c.library.add(filesOf('1.8.0', 'mine'), admin),
    /krakend@1.8.0 already exists \(built-in\)/,
  );
  t.match(await c.library.add(filesOf('1.8.0'), admin), { added: false });
  await c.library.add(filesOf('1.3.0', 'mine'), admin);
  t.same(
    await c.apply({ ...running, own: '1.3.0' }),
    ['1.4.0', '1.8.0', '1.3.0'],
    "the faults aren't its own",
  );
  await c.apply(running);
  await c.library.remove('krakend@1.3.0');
  await c.controller.stop();
  const restarted = await release(t, c.directory, '1.9.0');
  t.notMatch((await restarted.listed()).join(), '1.3.0', "once removed, it doesn't return as a built-in one");
});
