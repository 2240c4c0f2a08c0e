import { mkdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import { StateFile } from './state-file.js';

t.test('a file of an earlier version opens, and loses what is no longer used', async (t) => {
  const running = { hash: 'h', revision: 7 };
  const members = [{ name: 'one', address: '127.0.0.1:9896', state: 'alive', tags: {} }];
  const pools = { web: members };
  const path = join(t.testdir({ state: JSON.stringify({ format: 1, running, members, pools }) }), 'state');
  const state = new StateFile(path);
  await state.load();
  t.match(state.current, { running, pools, failed: null, services: [], drained: [] });
  await state.update({ drained: ['web'] });
  const saved = JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>;
  t.match(saved, { running, pools, drained: ['web'] });
  t.notOk('members' in saved);
});

t.test('updates at the same time all count', async (t) => {
  const path = join(t.testdir(), 'state');
  const state = new StateFile(path);
  await Promise.all([state.update({ endedAttempt: 'one' }), state.remember({ drained: ['web'] })]);
  const expected = { endedAttempt: 'one', drained: ['web'] };
  t.match(state.current, expected);
  t.match(JSON.parse(readFileSync(path, 'utf8')), expected);
});

t.test("what couldn't be saved is saved with the update that waited behind it", async (t) => {
  const path = join(t.testdir(), 'state');
  mkdirSync(path);
  const state = new StateFile(path);
  const unsaved = state.remember({ drained: ['web'] }).finally(() => rmdirSync(path));
  await state.update({ endedAttempt: 'one' });
  t.type(await unsaved, Error);
  t.match(JSON.parse(readFileSync(path, 'utf8')), { endedAttempt: 'one', drained: ['web'] });
});
