import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  blueprintFilesOf,
  blueprintHash,
  builtinBlueprintsDir,
  createBlueprintSet,
  type LoadedBlueprint,
  parseBlueprint,
  parseSpec,
  readBlueprintFolder,
  SerialQueue,
} from '@shoal/common';
import t, { type Test } from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { blueprintChanges } from '../../changes/blueprint-changes.js';
import { BlueprintLibrary, preloadBlueprints } from './blueprint-library.js';

const definition = (version: string, description = 'A web server') =>
  `name: web\nversion: ${version}\ndescription: ${description}\nparameters: {}\nsteps: []\nprocess: { unit: web.service }\n`;
const upload = (version: string, description?: string) =>
  blueprintFilesOf({ 'blueprint.yaml': definition(version, description) }, 'upload');
const actor = { name: 'anna', role: 'admin', door: 'grpc' } as const;

function libraryOf(t: Test) {
  const dir = t.testdir({
    builtin: { web: { 'blueprint.yaml': definition('1.0.0') } },
    own: { web: { 'blueprint.yaml': definition('1.2.0') } },
  });
  let used: Record<string, string> = {};
  const store = new MemoryStore();
  const start = () =>
    new BlueprintLibrary({
      store,
      builtin: join(dir, 'builtin'),
      directories: [join(dir, 'own')],
      used: async () => used,
      checkScope: async () => undefined,
      queue: new SerialQueue(),
      now: () => 7,
    });
  return {
    dir,
    store,
    library: start(),
    start,
    use: (hashes: Record<string, string>) => {
      used = hashes;
    },
  };
}

t.test(
  'versions from all three sources are listed, and a name without a version means the newest',
  async (t) => {
    const { library, use, dir } = libraryOf(t);
    t.match(await library.add(upload('1.10.0'), actor), {
      added: true,
      blueprint: { source: 'uploaded', place: '', newest: true, uploaded: { at: 7, by: 'anna' } },
    });
    t.match(await library.add(upload('1.10.0'), actor), { added: false }, 'the same content again');
    const { blueprints, problems } = await library.list();
    t.strictSame(problems, []);
    t.strictSame(
      blueprints.map(({ version, source, newest, place }) => [version, source, newest, place]),
      [
        ['1.0.0', 'built-in', false, join(dir, 'builtin', 'web')],
        ['1.2.0', 'directory', false, join(dir, 'own', 'web')],
        ['1.10.0', 'uploaded', true, ''],
      ],
    );
    t.equal((await library.current()).get('web')?.version, '1.10.0');
    use({ shop: (await library.get('web@1.2.0')).hash });
    t.strictSame((await library.get('web@1.2.0')).usedBy, ['shop']);
    t.match(await library.get('web'), { version: '1.10.0', blueprint: { process: { unit: 'web.service' } } });
    await t.rejects(library.get('wbe'), {
      code: 'not_found',
      message: 'There is no blueprint wbe; did you mean "web"?',
    });
    await t.rejects(library.get('web@3.0.0'), {
      message: 'There is no blueprint web@3.0.0; available: web@1.0.0, web@1.2.0, web@1.10.0',
    });
  },
);

t.test(
  "changed files are read again on the next call, and unchanged ones aren't checked again",
  async (t) => {
    const { library, dir } = libraryOf(t);
    const file = join(dir, 'own', 'web', 'blueprint.yaml');
    const first = (await library.current()).get('web@1.2.0');
    t.equal((await library.current()).get('web@1.2.0'), first, 'the same object');
    await writeFile(file, definition('1.2.0', 'Another'));
    t.equal((await library.current()).get('web@1.2.0')?.description, 'Another');
    await writeFile(file, 'name: web\n');
    for (const time of ['once', 'again'])
      await t.rejects(library.current(), { message: /missing key "version"/ }, `refused ${time}`);
    await writeFile(file, definition('1.2.0'));
    t.strictSame((await library.current()).get('web@1.2.0'), first);
  },
);

t.test('a version never changes', async (t) => {
  const { library, dir, start } = libraryOf(t);
  await t.rejects(library.add(upload('1.0.0', 'Another'), actor), {
    code: 'already_exists',
    message: 'web@1.0.0 already exists (built-in) with different content',
    hint: /new version/,
  });
  await library.add(upload('2.0.0'), actor);
  await t.rejects(library.add(upload('2.0.0', 'Another'), actor), { message: /\(uploaded\) with different/ });
  await t.rejects(library.add(blueprintFilesOf({ 'blueprint.yaml': 'name: x\n' }, 'upload'), actor), {
    code: 'invalid_input',
    message: /^upload\/blueprint.yaml:1:1: missing key "version" \(and/,
  });

  // A newer version of Shoal includes a blueprint that was uploaded before.
  await mkdir(join(dir, 'builtin', 'web2'));
  await writeFile(join(dir, 'builtin', 'web2', 'blueprint.yaml'), definition('2.0.0', 'From Shoal'));
  const updated = start();
  t.match(await updated.get('web@2.0.0'), {
    source: 'uploaded',
    description: 'A web server',
    note: 'used instead of the built-in web@2.0.0, which has different content',
  });
  t.equal((await updated.current()).get('web')?.description, 'A web server');
});

t.test('an upload is removed unless the newest revision uses it', async (t) => {
  const { library, use } = libraryOf(t);
  const { blueprint } = await library.add(upload('2.0.0'), actor);
  use({ shop: blueprint.hash, other: 'x' });
  await t.rejects(library.remove('web@2.0.0'), {
    code: 'failed_precondition',
    message: 'web@2.0.0 is used by the newest revision: shop',
  });
  use({});
  await t.rejects(library.remove('web'), {
    code: 'invalid_input',
    message: 'The version to remove is missing: web@2.0.0',
  });
  await t.rejects(library.remove('web@1.0.0'), {
    message: "web@1.0.0 can't be removed, because it is built in",
  });
  await t.rejects(library.remove('web@1.2.0'), { message: /^web@1.2.0 can't be removed, because it is in / });
  await library.remove('web@2.0.0');
  await t.rejects(library.get('web@2.0.0'), { code: 'not_found' });
  t.match(
    await library.add(upload('2.0.0', 'Another'), actor),
    { added: true },
    'its version can be used again',
  );
});

t.test(
  'a broken blueprint on disk is listed next to the valid ones, and only prevents new specs',
  async (t) => {
    const { library, dir } = libraryOf(t);
    await writeFile(join(dir, 'own', 'web', 'blueprint.yaml'), definition('1.0.0', 'Twin'));
    const twin = await library.list();
    t.match(twin.problems, [
      { message: /^blueprint web@1.0.0 is also in .*builtin\/web, with different content/ },
    ]);
    t.strictSame(
      twin.blueprints.map(({ version }) => version),
      ['1.0.0'],
    );
    await t.rejects(library.current(), { code: 'invalid_input' });
    await rm(join(dir, 'own'), { recursive: true });
    await t.rejects(library.list(), { code: 'not_found', message: /own doesn't exist/ });
  },
);

t.test('a plan names services whose blueprint has changed', async (t) => {
  const web = (version: string, description = ''): LoadedBlueprint => ({
    ...{ name: 'web', version, description, parameters: {}, steps: [], process: {}, directory: '' },
  });
  const text = (pin: string) =>
    `cluster: c\nservices:\n  a: {blueprint: web, nodes: all}\n  b: {blueprint: ${pin}, nodes: all}\n`;
  const side = (pin: string, ...blueprints: LoadedBlueprint[]) => ({
    spec: parseSpec(text(pin), 's'),
    blueprints: createBlueprintSet(blueprints),
  });
  const before = side('web@1.0.0', web('1.0.0'));
  t.strictSame(blueprintChanges(before, side('web@1.0.0', web('1.0.0'), web('1.1.0'))), [
    { service: 'a', before: 'web@1.0.0', after: 'web@1.1.0' },
  ]);
  t.strictSame(blueprintChanges(before, side('web@1.0.0', web('1.0.0', 'changed'))), [
    { service: 'a', before: 'web@1.0.0', after: 'web@1.0.0' },
    { service: 'b', before: 'web@1.0.0', after: 'web@1.0.0' },
  ]);
  t.strictSame(blueprintChanges(before, before), []);
  t.strictSame(blueprintChanges(undefined, before), []);
});

for (const name of ['app', 'oauth2-proxy'])
  t.test(`a user's own blueprint ${name} hides the built-in one, whatever its version`, async (t) => {
    const own = (version: string) =>
      blueprintFilesOf({ 'blueprint.yaml': definition(version, 'Mine').replace('web', name) }, 'upload');
    const libraryOn = (store: MemoryStore, builtin: string) =>
      new BlueprintLibrary({
        store,
        builtin,
        directories: [],
        used: async () => ({}),
        checkScope: async () => undefined,
        queue: new SerialQueue(),
        now: () => 7,
      });
    const withoutApp = t.testdir({});
    for (const version of ['0.1.0', '1.0.0']) {
      for (const builtin of [withoutApp, builtinBlueprintsDir()]) {
        const store = new MemoryStore();
        await libraryOn(store, builtin).add(own(version), actor);
        const library = libraryOn(store, builtinBlueprintsDir());
        const { blueprints, problems } = await library.list();
        const apps = blueprints.flatMap((one) => (one.name === name ? `${one.version} ${one.source}` : []));
        t.strictSame([apps, problems], [[`${version} uploaded`], []]);
        t.equal((await library.current()).get(name)?.description, 'Mine');
        await library.remove(`${name}@${version}`);
        t.equal((await library.get(name)).source, 'built-in');
      }
    }
  });

t.test("a new leader reads the operator's blueprints again, but not the built-in ones", async (t) => {
  const { dir, start } = libraryOf(t);
  await preloadBlueprints(join(dir, 'builtin'), [join(dir, 'own')]);
  await rm(join(dir, 'builtin'), { recursive: true });
  await writeFile(join(dir, 'own/web/blueprint.yaml'), definition('1.3.0'));
  t.strictSame(
    (await start().list()).blueprints.map(({ version }) => version),
    ['1.0.0', '1.3.0'],
  );
});

t.test('a copy that was uploaded before there were kinds gets one, and can be uploaded again', async (t) => {
  const { library, store } = libraryOf(t);
  const texts = Object.fromEntries(
    (await readBlueprintFolder(join(builtinBlueprintsDir(), 'haproxy'))).texts,
  );
  const renamed = texts['blueprint.yaml']?.replace(/^name: /m, '$&my-').replace(/^kind: .*\n/m, '') ?? '';
  const files = blueprintFilesOf({ ...texts, 'blueprint.yaml': renamed }, 'upload');
  const { kind: _, ...stored } = await parseBlueprint(files);
  const hash = blueprintHash(stored);
  const record = putJson(keys.uploadedBlueprint(`my-haproxy@${stored.version}`), { hash, at: 1, by: 'anna' });
  await store.transact({ writes: [putJson(keys.blueprint(hash), stored), record] });
  t.equal((await library.current()).get('my-haproxy')?.kind, 'load-balancer');
  t.match(await library.add(files, actor), { added: false });
});
