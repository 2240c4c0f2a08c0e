import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, ended, options } from '../controller.test.support.js';

const controller = await startController(options(t.testdir(), { blueprints: [] }));
t.teardown(() => controller.stop());
const { planner, specChanges, nodes } = controller.parts;
const [a, b] = await agents(t, controller, ['a', 'b', 'old']);

async function report(agent: typeof a, name: string, supervisor: string): Promise<void> {
  if (agent === undefined) throw new Error('an agent is missing');
  agent.facts = { supervisor };
  await agent.connect();
  await until(`the facts of ${name}`, () => nodes.facts(name)['supervisor'] === supervisor);
}

/** The first of `lines` is line 3. */
const specOf = (...lines: string[]) => ({
  spec: ['cluster: shoal', 'services:', ...lines.map((line) => `  ${line}`)].join('\n'),
  file: 'c.yaml',
});
const plan = (...lines: string[]) => planner.plan({ ...specOf(...lines), onNodes: false }, admin);
const redirect = (host: string, more = '') => `{ hosts: [${host}], redirect: /a${more} }`;

t.test("a virtual host that the balancer's certificate doesn't cover gets a warning", async (t) => {
  const create = 'create: { certificates: { shop: { hosts: [shop.example] } } }';
  const own = redirect('own.example', ', tls: /own.pem');
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    const { spec, file } = specOf(
      `lb: { blueprint: ${blueprint}, nodes: all, params: { tlsCertificate: { certificate: shop }, sites: [`,
      `  ${redirect('shop.example')}, ${own},`,
      `  ${redirect('blog.example')}] } }`,
    );
    const { warnings } = await planner.plan({ spec: `${spec}\n${create}`, file, onNodes: false }, admin);
    t.match(
      warnings.filter((text) => text.includes('certificate "shop"')),
      [/^c\.yaml:5:5: certificate "shop" of tlsCertificate is for shop\.example, not for blog\.example; /],
    );
    t.notMatch(warnings.join(), 'own.example');
  }
});

t.test(
  'two services with one unit are refused on a node with systemd, unless they run already',
  async (t) => {
    const balancer = (name: string, blueprint: string, where: string, port: number) =>
      `${name}: { blueprint: ${blueprint}, nodes: ${where}, params: { listenPort: ${port}, adminPort: ${port + 1}, sites: [${redirect('a.example')}] } }`;
    const first = balancer('one', 'haproxy', 'all', 8000);
    const running = [first, balancer('two', 'haproxy', '[b]', 8010)];
    await report(a, 'a', 'systemd');
    await report(b, 'b', 'process');
    await t.rejects(plan(first, balancer('two', 'haproxy', 'all', 8010)), {
      message:
        'c.yaml:4:37: services "one" and "two" both need haproxy.service on node a; run them on different nodes',
    });
    await t.rejects(plan('web: { blueprint: nginx, nodes: [a] }', balancer('lb', 'nginx-lb', 'all', 8000)), {
      message: /^c\.yaml:4:\d+: services "web" and "lb" both need nginx\.service on node a/,
    });
    const { revision } = await specChanges.apply(
      { ...specOf(...running), reason: '', confirmed: true },
      admin,
    );
    await ended(controller, revision);
    await report(b, 'b', 'systemd');
    await t.resolves(plan(...running));
  },
);

t.test("a change can't leave a balancer with a service that doesn't exist", async (t) => {
  const web = 'web: { blueprint: nginx, nodes: [b], params: { listenPort: 8081 } }';
  const apply = (...lines: string[]) =>
    specChanges.apply({ ...specOf(...lines), reason: '', confirmed: true }, admin);
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    const edge = (to: string) => `edge: { blueprint: ${blueprint}, nodes: [a], params: { service: ${to} } }`;
    await t.rejects(plan(web, edge('wbe')), /c\.yaml:4:\d+: .*unknown service "wbe".*web/);
    await ended(controller, (await apply(web, edge('web'))).revision);
    await t.rejects(apply(edge('web')), /web can't be removed while edge sends requests to it/);
  }
});
