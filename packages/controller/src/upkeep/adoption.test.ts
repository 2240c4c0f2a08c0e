import { type FoundProgram, parseSpec } from '@shoal/common';
import t, { type Test } from 'tap';
import { admin, agents, apply, ended, fixture, start } from '../controller.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';

const nginx: FoundProgram = {
  program: 'nginx',
  unit: 'nginx.service',
  problem: '',
  files: { '/etc/nginx/nginx.conf': 'set $token @shoal-secret(value1);\n' },
  secrets: { value1: 'hunter2' },
  monitoring: {},
  warnings: [],
};

async function scene(t: Test) {
  const controller = await start(t, fixture(t));
  const all = await agents(t, controller, ['a', 'b', 'c']);
  for (const agent of all) agent.programs = [nginx];
  const { adoptions } = controller.parts;
  const adopt = async (node: string) => {
    const plan = await adoptions.plan({ node }, admin);
    await ended(controller, (await adoptions.apply({ node, specHash: plan.specHash }, admin)).revision);
    return plan;
  };
  return { controller, adoptions, adopt, a: all[0] as FakeAgent };
}

t.test('a proposal keeps comments, hides passwords and stores nothing', async (t) => {
  const { controller, adoptions } = await scene(t);
  await apply(controller, '# Ours\ncluster: shoal # here\nservices: {}\n');
  const plan = await adoptions.plan({ node: 'a' }, admin);
  t.match(plan.spec, /^# Ours\ncluster: shoal # here\n.*nginx.conf: \|\n/s);
  t.notMatch(JSON.stringify(plan), 'hunter2');
  t.same(await controller.parts.secrets.list(), []);
  t.same(await adoptions.apply({ node: 'a', specHash: plan.specHash, secretsOnly: true }, admin), {
    revision: 1,
    changed: false,
  });
  t.match(await apply(controller, plan.spec), { revision: 2 });
});

t.test('a host with the same configuration joins the service, and no secret is replaced', async (t) => {
  const { controller, adopt, a } = await scene(t);
  await controller.parts.secrets.set('nginx.value1', 'in use', admin);
  t.match((await adopt('b')).programs, [{ joins: false, secrets: ['nginx.value1-2'] }]);
  t.match((await adopt('c')).programs, [{ joins: true }]);
  a.programs = [{ ...nginx, secrets: { value1: 'another' } }];
  const { services } = parseSpec((await adopt('a')).spec, 'f');
  t.same(
    Object.entries(services).map(([name, { nodes }]) => `${name} ${nodes}`),
    ['nginx b,c', 'nginx-2 a'],
  );
});

t.test('an adoption that the node has refused can be repeated', async (t) => {
  const { controller, adopt, a } = await scene(t);
  await ended(controller, (await apply(controller, 'cluster: shoal\nservices: {}\n')).revision);
  a.behavior = 'fail';
  await adopt('a');
  a.behavior = 'converge';
  a.programs = [{ ...nginx, files: { '/etc/nginx/nginx.conf': 'corrected' }, secrets: {} }];
  await adopt('a');
  t.match(await controller.parts.revisions.get(), { status: 'active', spec: 'corrected' });
});

t.test('the spec carries any text exactly', async (t) => {
  const { adoptions, a } = await scene(t);
  const texts = [
    '',
    '\n',
    ' \n',
    '  a\n\tb \n\n\n',
    '\ta\n',
    'a\r\nb\n',
    '\ufeffa\n',
    '\x85\xa0\x1b\u2028\n',
    'on',
    '1',
    '---\n{{ a }}',
    'a\n  ',
    `${'long '.repeat(20)}\r\n \n b\n`,
  ];
  const files = Object.fromEntries(texts.map((text, index) => [`/etc/nginx/${index}`, text]));
  a.programs = [{ ...nginx, files }];
  const { spec } = await adoptions.plan({ node: 'a' }, admin);
  t.strictSame(parseSpec(spec, 'f').services['nginx']?.params?.['files'], files);
});

t.test('nothing is committed if the host changed, has a problem, or has an old agent', async (t) => {
  const { controller, adoptions, a } = await scene(t);
  const { specHash } = await adoptions.plan({ node: 'a' }, admin);
  const refused = (reason: string) =>
    t.rejects(adoptions.apply({ node: 'a', specHash }, admin), { name: 'ShoalError', reason });
  a.programs = [{ ...nginx, files: { '/etc/nginx/nginx.conf': 'edited' } }];
  await refused('adoption-outdated');
  a.programs = [{ ...nginx, files: { '/etc/nginx/nginx.conf': '#'.repeat(900_000) } }];
  await refused('spec-too-large');
  a.programs = [{ ...nginx, problem: 'It is invalid' }];
  await refused('adoption-impossible');
  a.programs = [];
  await refused('adoption-nothing-found');
  a.version = '0.0.1';
  await a.connect();
  await refused('node-agent-outdated');
  t.same([await controller.parts.secrets.list(), await controller.parts.revisions.list(1)], [[], []]);
});
