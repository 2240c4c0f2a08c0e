import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { type ManifestService, manifestHash } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { manifestOf, startHost } from '../testing/harness.test.support.js';

type Step = ManifestService['steps'][number];

async function scene(t: Test) {
  const root = t.testdir({ 'old-shop': { rows: 'theirs' }, 'old.conf': 'theirs' });
  const at = (name: string) => join(root, name);
  const start = () => startHost(t, { dataDir: at('agent') });
  let host = await start();
  let revision = 0;
  return {
    at,
    directory: (name: string): Step => ({ type: 'directory', id: `d ${name}`, path: at(name) }),
    file: (name: string, content = 'text'): Step => ({
      type: 'file',
      id: `f ${name}`,
      path: at(name),
      content,
    }),
    async apply(services: Record<string, Step[]> = {}): Promise<void> {
      const rest = { params: {}, variables: {}, process: {}, health: null, metrics: [], logs: [] };
      const all = Object.entries(services).map(([name, steps]) => ({
        ...{ name, blueprint: 'any', blueprintVersion: '1.0.0', steps },
        ...rest,
      }));
      revision += 1;
      const manifest = manifestOf(revision, ...all);
      const hash = manifestHash(manifest);
      host.converger.offer(manifest, hash, {});
      await until('the attempt to end', () => {
        const { state, runningHash, failedHash } = host.converger.report();
        return ['IDLE', 'FAILED'].includes(String(state)) && [runningHash, failedHash].includes(hash);
      });
      // This waits for what follows the attempt.
      await host.converger.leftovers.purge('none', []);
    },
    /** The reason or `delete`, by path. */
    async list(service = 'shop'): Promise<Record<string, string>> {
      const all = await host.converger.leftovers.list(service);
      const rows = all.map(({ name, kept = 'delete' }) => [relative(root, name), kept]);
      return Object.fromEntries(rows.filter(([name]) => name !== `agent/services/${service}`));
    },
    purge: (...names: string[]) => host.converger.leftovers.purge('shop', names.map(at)),
    async upgrade(): Promise<void> {
      await host.converger.stop();
      const path = at('agent/converge/state.json');
      const { written: _, claims: __, ...older } = JSON.parse(readFileSync(path, 'utf8'));
      writeFileSync(path, JSON.stringify(older));
      host = await start();
    },
  };
}

const notOurs = "Shoal didn't create it, or has no record of that";

t.test('only what the service created for itself is deleted, and only if it is named', async (t) => {
  const { at, directory, file, apply, list, purge } = await scene(t);
  const own = [directory('shop'), file('shop/conf'), file('new.conf')];
  await apply({ shop: [...own, directory('old-shop'), file('old.conf'), directory('manuals')] });
  await t.rejects(purge('shop'), /the node still has shop/);
  symlinkSync(at('old-shop'), at('shop/link'));
  await apply();
  t.strictSame(await list(), {
    manuals: "it isn't named after the service, so others may use it",
    'new.conf': 'delete',
    'old-shop': notOurs,
    'old.conf': notOurs,
    shop: 'delete',
  });
  await t.rejects(purge('shop', 'old-shop'), /old-shop can't be deleted now, so nothing was/);
  t.ok(existsSync(at('shop/conf')));
  await purge('shop');
  t.strictSame(['shop', 'new.conf', 'old-shop/rows'].map(at).map(existsSync), [false, true, true]);
  mkdirSync(at('shop'));
  t.notOk((await list())['shop'], "a new directory in its place is somebody else's");
  await t.rejects(list('..'), /isn't the name of a service/);
});

t.test('what another service names, or has left inside, stays', async (t) => {
  const { at, directory, file, apply, list } = await scene(t);
  const shop = ['a-shop', 'b-shop', 'c-shop'].map(directory);
  const web = [file('web.conf', `root ${at('a-shop')}/public; ${at('c-shop2')}`)];
  await apply({ shop, web, blog: [directory('b-shop/blog')] });
  await apply({ web });
  t.strictSame(await list(), {
    'a-shop': 'the service web has it too',
    'b-shop': 'the service blog has it too',
    'c-shop': 'delete',
  });
});

t.test('nothing is deleted through a link', async (t) => {
  const { at, directory, apply, list, purge } = await scene(t);
  await apply({ shop: [directory('lib/shop'), directory('shop')] });
  await apply();
  for (const name of ['lib', 'shop']) {
    renameSync(at(name), at(`moved-${name}`));
    symlinkSync(at(`moved-${name}`), at(name));
  }
  t.strictSame(await list(), { 'lib/shop': 'its path goes through a symbolic link', shop: 'delete' });
  await purge('shop');
  t.strictSame(['shop', 'moved-shop'].map(at).map(existsSync), [false, true]);
});

t.test('a failed installation leaves its data, and no claim to what was rolled back', async (t) => {
  const { at, directory, file, apply, list } = await scene(t);
  const fail: Step = {
    type: 'exec',
    id: 'fail',
    command: ['sh', '-c', 'echo > "$0"; false', at('shop/rows')],
  };
  await apply({ shop: [directory('shop'), file('new.conf'), fail] });
  writeFileSync(at('new.conf'), 'by hand');
  await apply();
  t.strictSame(await list(), { shop: 'delete' });
});

t.test("copies of the host's files stay, and so does what an earlier agent created", async (t) => {
  const { at, directory, file, apply, list, upgrade } = await scene(t);
  const key: Step = { type: 'file', id: 'key', path: '{{ service.directory }}/note', content: '' };
  await apply({ shop: [directory('shop'), key, file('shop/conf')] });
  appendFileSync(at('shop/conf'), ' by hand');
  await apply({ shop: [directory('shop'), key, file('shop/conf', 'other')] });
  await upgrade();
  await apply();
  t.strictSame(await list(), {
    'agent/services/shop/before-shoal': notOurs,
    'agent/services/shop/note': 'delete',
    shop: notOurs,
    'shop/conf': notOurs,
  });
});
