import { mkdirSync, rmdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { waitWhileStarting } from './starting-controller.js';

t.test('a command only waits for a controller that has just been started', async (t) => {
  const directory = join(t.testdir(), 'runtime');
  const triesUntil = async (answers: (tries: number) => unknown): Promise<number> => {
    let tries = 0;
    await waitWhileStarting(async () => answers(++tries), directory);
    return tries;
  };
  t.equal(await triesUntil(() => false), 0, 'it is stopped');
  mkdirSync(directory);
  t.equal(await triesUntil((tries) => tries === 3), 3, 'it answers after a while');
  t.equal(await triesUntil(() => rmdirSync(directory)), 1, 'its start fails');
  mkdirSync(directory);
  for (const seconds of [-60, 60]) {
    utimesSync(directory, 0, Date.now() / 1000 + seconds);
    t.equal(await triesUntil(() => false), 0, 'it was started earlier, or the clock was set back');
  }
});
