import { join } from 'node:path';
import type { Ban } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';

test('bans travel between the controller and the agents, and mistakes are refused', async (t) => {
  const cwd = await temporaryDirectory(t);
  await startDemo(t, cwd, '127.131.0');
  const local = (node: string): string[] => ['--local', join(cwd, '.shoal-demo', node)];
  const listed = (where: string[], networks: string[]) =>
    until(
      `the bans ${networks}`,
      async () => {
        const bans = JSON.parse((await shoal(cwd, 'ban', 'ls', '--json', ...where)).stdout) as Ban[];
        return bans.map(({ network }) => network).join() === networks.join();
      },
      { timeoutMs: 90_000 },
    );

  t.match(await shoal(cwd, 'ban', 'add', '192.0.2.7', '--for', '1h', '--reason', 'a\u001b[2Jscanner'), {
    code: 0,
    stdout: /^banned 192.0.2.7\/32 until /,
    stderr: /Bans have no effect yet/,
  });
  await listed(local('node-3'), ['192.0.2.7/32']);
  t.match((await shoal(cwd, 'ban', 'ls', '192.0.2.0/24')).stdout, /\n192.0.2.7\/32 .* a\\.*scanner\n$/);
  t.match(await shoal(cwd, 'ban', 'add', '2001:db8::/64', ...local('node-1')), { code: 0 });
  t.match(await shoal(cwd, 'ban', 'rm', '192.0.2.7', ...local('node-3')), {
    stdout: 'removed the ban of 192.0.2.7/32\n',
  });
  await listed([], ['2001:db8::/64']);

  for (const where of [[], local('node-2')]) {
    t.match(await shoal(cwd, 'ban', 'add', '0.0.0.0/0', ...where), {
      code: 2,
      stderr: /would block every client/,
    });
    t.match(await shoal(cwd, 'ban', 'add', '127.131.0.3', ...where), {
      code: 2,
      stderr: /covers the address of node-3/,
    });
    t.match(await shoal(cwd, 'ban', 'rm', '192.0.2.9', ...where), {
      code: 4,
      stderr: /no ban of 192.0.2.9\/32/,
    });
  }
});
