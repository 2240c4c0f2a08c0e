import t from 'tap';
import { SerialQueue } from './serial-queue.js';

t.test('tasks run one after another, even after a failure', async (t) => {
  const queue = new SerialQueue();
  const steps: string[] = [];
  const task = (name: string) => async () => {
    steps.push(`${name} starts`);
    await new Promise(setImmediate);
    steps.push(`${name} ends`);
    return name;
  };
  const first = queue.run(task('a'));
  const failing = queue.run(() => Promise.reject(new Error('disk full')));
  const last = queue.run(task('b'));
  await t.rejects(failing, { message: 'disk full' });
  await queue.idle();
  t.strictSame(steps, ['a starts', 'a ends', 'b starts', 'b ends']);
  t.strictSame([await first, await last], ['a', 'b']);
});
