import t from 'tap';
import { inParallel } from './in-parallel.js';

t.test('a slow item holds up only its worker, and the results keep their order', async (t) => {
  const steps: string[] = [];
  const results = await inParallel(['slow', 'b', 'c'], 2, async (name) => {
    steps.push(`${name} starts`);
    if (name === 'slow') await new Promise(setImmediate);
    else await Promise.resolve();
    steps.push(`${name} ends`);
    return name;
  });
  t.strictSame(steps, ['slow starts', 'b starts', 'b ends', 'c starts', 'c ends', 'slow ends']);
  t.strictSame(results, ['slow', 'b', 'c']);
});
