import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, blueprint, ended, options } from '../controller.test.support.js';
import { TestAuthority } from '../records/certificates/openssl.test.support.js';

const withHosts = blueprint.replace(
  'steps:',
  `  hosts: { type: array, items: { type: string }, description: Hosts, default: [] }
  tls: { type: string, certificateFor: hosts, description: Certificate, default: "" }
checks: checks.liquid
steps:`,
);
const checks = '{% if params.body == "bad" %}body: is bad{% endif %}';
const directory = t.testdir({
  blueprints: { web: { 'blueprint.yaml': withHosts, templates: { 'checks.liquid': checks } } },
  ca: {},
});
let aheadMs = 0;
const controller = await startController({ ...options(directory), now: () => Date.now() + aheadMs });
t.teardown(() => controller.stop());
await agents(t, controller, ['a']);
const { specChanges, planner, certificates } = controller.parts;
const skip = needs('openssl');
let files: ReturnType<TestAuthority['issue']>;
if (!skip) files = new TestAuthority(`${directory}/ca`).issue('shop', { days: 1 });

/** The parameters of each service are on one line, starting with line 3. */
function specOf(services: Readonly<Record<string, string>>): { spec: string; file: string } {
  const lines = Object.entries(services).map(
    ([name, params]) => `  ${name}: { blueprint: web, nodes: all, params: { ${params} } }`,
  );
  return { spec: ['cluster: shoal', 'services:', ...lines].join('\n'), file: 'cluster.yaml' };
}

async function apply(services: Readonly<Record<string, string>>, actor = admin) {
  const applied = await specChanges.apply({ ...specOf(services), reason: '', confirmed: true }, actor);
  await ended(controller, applied.revision);
  return applied;
}

const shop = 'tls: { certificate: shop }';

t.test(
  "a spec is checked against the stored certificates and the blueprint's checks",
  { skip },
  async (t) => {
    await t.rejects(apply({ web: shop }), {
      message: 'cluster.yaml:3:68: unknown certificate "shop"; add it first',
    });
    await certificates.add({ name: 'shop', files }, admin);
    await t.rejects(apply({ web: `${shop}, hosts: [blog.example]` }), {
      message: 'cluster.yaml:3:68: certificate "shop" is for shop.example, not for blog.example',
    });
    await t.rejects(apply({ web: 'body: bad' }), {
      message: 'cluster.yaml:3:54: services.web.params.body: is bad',
    });
  },
);

t.test("a scope doesn't get the key of a certificate that is used outside of it", { skip }, async (t) => {
  await apply({ web: shop, blog: '' });
  const scoped = { ...admin, name: 'bea', scope: { services: ['blog'] } };
  await t.rejects(apply({ web: shop, blog: shop }, scoped), {
    reason: 'outside-scope',
    message: /certificate shop/,
  });
});

t.test('an expired certificate blocks a new use, but no other change', { skip }, async (t) => {
  const { revision } = await apply({ web: shop });
  aheadMs = 25 * 3_600_000;
  const expired = /^cluster.yaml:\d:\d+: certificate "shop" expired on .*shoal certificate add shop FILE/;
  const fix = { web: `${shop}, body: fixed` };
  t.match(await planner.plan({ ...specOf(fix), onNodes: false }, admin), { warnings: [expired] });
  t.match(await apply(fix), { changed: true, warnings: [expired] });
  await t.rejects(apply({ ...fix, blog: shop }), { message: expired });
  await apply({ web: '' });
  await t.rejects(specChanges.restore({ revision }, admin), { message: expired });
});
