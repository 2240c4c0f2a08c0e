import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { run } from '../../../machine/command.js';

// A short run of `npm run bench -- routing`. It fails if a configuration gives a wrong answer or a request fails.

interface Figure {
  readonly name: string;
  readonly value: number;
  readonly ratio: { readonly to: string; readonly value: number };
}

t.test(
  'the generated configurations are compared with others, and each rule is measured',
  { skip: needs('oauth2-proxy') },
  async (t) => {
    const main = join(import.meta.dirname, '../../../../../../bench/dist/main.js');
    const command = [process.execPath, main, 'routing', '--trials', '2', '--seconds', '0.3', '--json'];
    const { figures } = JSON.parse((await run(command, { timeoutMs: 600_000 })).stdout) as {
      figures: Figure[];
    };
    t.equal(
      figures.length,
      2 * 2 * (3 * 2 + 2 + 3 + 11),
      'two for each balancer: 3 peers at 2 sizes, 2 cases of TLS, 3 of virtual hosts, and 11 of rules',
    );
    for (const { name, value, ratio } of figures) {
      t.ok(value > 0 && ratio.value > 0, name);
      t.comment(`${name}, generated ÷ ${ratio.to}: ${ratio.value.toFixed(2)}`);
    }
  },
);
