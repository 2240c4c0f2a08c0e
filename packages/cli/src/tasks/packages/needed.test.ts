import type { Blueprint, PackageStep } from '@shoal/common';
import t from 'tap';
import { neededPackages } from './needed.js';

function needed(...steps: Partial<PackageStep>[]): Promise<string[]> {
  const blueprint = {
    parameters: { version: { default: '' }, tls: { default: false } },
    steps: steps.map((step) => ({ type: 'package', ...step })),
  } as unknown as Blueprint;
  const overrides = { perSite: { berlin: { version: '1' } }, perNode: { web1: { version: '2' } } };
  return neededPackages(blueprint, { blueprint: 'web', nodes: 'all', ...overrides });
}

t.test('the version of each site and node is needed', async (t) => {
  t.same(await needed({ name: 'web', version: '{{ params.version }}' }), ['web', 'web=2', 'web=1']);
  await t.rejects(needed({ name: 'web', version: '{{ node.name }}' }), {
    code: 'failed_precondition',
    hint: /fetch web=VERSION/,
  });
});

t.test('a step is left out only if no node with apt runs it', async (t) => {
  const names = await needed(
    { name: 'always', when: "supervisor == 'systemd'" },
    { name: 'off', when: "params.tls and supervisor == 'systemd'" },
    { name: 'maybe', when: "node.site == 'berlin'" },
    { name: 'rpm', manager: 'dnf' },
  );
  t.same(names, ['always', 'maybe']);
});
