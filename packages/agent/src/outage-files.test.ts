import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import t, { type Test } from 'tap';
import { StateFile } from './converge/model/state-file.js';
import { writeMirrored } from './host/mirrored-file.js';
import { recoverFiles } from './recover-files.js';

const logger = createLogger({ name: 'agent', level: 'silent' });

/** A data directory in which a service was stopped after an earlier save. */
async function scene(t: Test) {
  const dataDir = t.testdir();
  mkdirSync(join(dataDir, 'converge'));
  const path = join(dataDir, 'converge/state.json');
  const state = new StateFile(path);
  await state.update({ stopped: [] });
  const earlier = readFileSync(path, 'utf8');
  await state.update({ stopped: ['shop'] });
  const start = async () => {
    const found = await recoverFiles(dataDir, logger);
    const next = new StateFile(path);
    await next.load();
    return { found, state: next.current };
  };
  return { dataDir, path, earlier, start };
}

for (const [kind, damage] of Object.entries({
  empty: () => '',
  'cut short': (text: string) => text.slice(0, -9),
  'full of zeros': (text: string) => '\0'.repeat(text.length),
  outdated: (text: string) => text,
})) {
  t.test(`a state that is ${kind} is set aside, restored and reported`, async (t) => {
    const { path, earlier, start } = await scene(t);
    writeFileSync(path, damage(earlier));
    t.match(await start(), { found: [/state.json was damaged or outdated/], state: { stopped: ['shop'] } });
    t.equal(readFileSync(`${path}.damaged`, 'utf8'), damage(earlier));
    t.same((await start()).found, []);
  });
}

t.test('a damaged copy is written again, so that it helps the next time', async (t) => {
  const { path, start } = await scene(t);
  writeFileSync(`${path}.copy`, '');
  t.same((await start()).found, []);
  writeFileSync(path, '');
  t.same((await start()).state.stopped, ['shop']);
});

t.test('without a copy the agent starts, and knows that its state is lost', async (t) => {
  const { path, start } = await scene(t);
  for (const file of [path, `${path}.copy`]) writeFileSync(file, '');
  t.match(await start(), { found: [/had no copy/], state: { isLost: true, manifest: null } });
});

t.test('the identity and the secrets are restored too, unless somebody has deleted them', async (t) => {
  const { dataDir, start } = await scene(t);
  for (const path of ['identity.json', 'converge/secrets.json'].map((name) => join(dataDir, name))) {
    await writeMirrored(path, '{"a":1}');
    writeFileSync(path, '{"a');
    await start();
    t.equal(readFileSync(path, 'utf8'), '{"a":1}');
    rmSync(path);
    await start();
    t.same([path, `${path}.copy`].filter(existsSync), []);
  }
});
