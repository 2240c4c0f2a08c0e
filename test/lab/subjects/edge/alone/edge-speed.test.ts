import { join } from 'node:path';
import t from 'tap';
import { run } from '../../../machine/command.js';

// A short run of `npm run bench -- routing`. It fails if a configuration gives a wrong answer or a request fails.

interface Figure {
  readonly name: string;
  readonly value: number;
  readonly ratio: { readonly to: string; readonly value: number };
}

t.test('the generated configurations are compared with hand-written ones', async (t) => {
  const main = join(import.meta.dirname, '../../../../../../bench/dist/main.js');
  const command = [process.execPath, main, 'routing', '--trials', '3', '--seconds', '1', '--json'];
  const { figures } = JSON.parse((await run(command, { timeoutMs: 600_000 })).stdout) as {
    figures: Figure[];
  };
  t.equal(figures.length, 16, 'two figures for each peer, balancer and number of sites');
  for (const { name, value, ratio } of figures) {
    t.ok(value > 0 && ratio.value > 0, name);
    t.comment(`${name}, generated ÷ ${ratio.to}: ${ratio.value.toFixed(2)}`);
  }
});
