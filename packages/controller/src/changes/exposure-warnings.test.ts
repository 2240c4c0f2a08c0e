import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { noticeText, renderSpecFolder, specDirectory } from '@shoal/common';
import { readAnswers } from '@shoal/common/answers';
import { type Recipe, recipes } from '@shoal/common/recipes';
import t from 'tap';
import { admin, ended } from '../controller.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { builtinCluster } from './counts.test.support.js';
import { withoutAge } from './identity/warnings.test.support.js';

const examples = join(import.meta.dirname, '../../../../examples');
const { controller } = await builtinCluster(t, { a: 'default', b: 'default', c: 'default' });
const call = callerOf(controller);
const specOf = (services: object) => JSON.stringify({ cluster: 'shoal', services });
const warningsOf = async (spec: string) => (await call(admin, 'spec.preview', { spec })).warnings;
for (const name of ['ops', 'typed']) await call(admin, 'secret.set', { name, value: `value of ${name}` });

const typed: Readonly<Record<string, string>> = {
  host: 'shop.example',
  backend: 'http://10.0.0.5:8080',
  path: '/users',
  suffix: 'dc=example,dc=org',
  folders: '/srv/uploads',
  url: 'https://downloads.example/shop',
  sha256: 'a'.repeat(64),
};

/** With all its options. `facts`: of all nodes. */
async function fromRecipe(recipe: Recipe, facts: Record<string, string> = {}) {
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, site: 'default', facts }));
  const around = { spec: { services: {} }, secrets: [], certificates: [], isOneMachine: false, nodes };
  const texts = recipe
    .questions(around)
    .map(({ key, kind, suggested = '' }) => [
      key,
      typed[key] ?? (kind === 'flag' && key !== 'external' ? 'yes' : suggested),
    ]);
  const answers = { name: 'shop', nodes: ['a', 'b', 'c'], texts: Object.fromEntries(texts) };
  return call(admin, 'spec.edit', { edits: recipe.add(answers, around).edits });
}

t.test(
  'recipes plan without a warning, have no fallback, and need no setting to close the port',
  async (t) => {
    for (const recipe of recipes) {
      const { spec, content } = await fromRecipe(recipe, { firewall: 'nftables' });
      t.strictSame(withoutAge(await warningsOf(spec)), [], recipe.id);
      t.equal(content.services['shop-lb']?.params?.['service'], undefined);
      t.notMatch(spec, /reachableFrom|publicPorts/);
    }
  },
);

t.test("the gateway's recipe calls a chosen service, which then admits it", async (t) => {
  const users = { blueprint: 'nginx', nodes: ['a', 'b'], reachableFrom: 'balancers' } as const;
  const services = { users, db: { blueprint: 'postgresql', nodes: ['a'], params: { listenPort: 5433 } } };
  const around = { spec: { services }, secrets: [], certificates: [], isOneMachine: false };
  const recipe = recipes.find(({ id }) => id === 'api-gateway') as Recipe;
  const questions = recipe.questions(around);
  t.match(questions.find(({ key }) => key === 'service')?.choices, { length: 2, 1: { value: 'users' } });
  const { texts, mistakes } = readAnswers(questions, { typed: { service: 'users', path: '/users' } });
  t.strictSame([...mistakes], []);
  const added = recipe.add({ name: 'api', nodes: ['c'], texts }, around).edits;
  const edits = [{ op: 'set', path: ['services', 'users'], value: users } as const, ...added];
  const { spec, content } = await call(admin, 'spec.edit', { edits });
  t.match(content.services, {
    api: { params: { service: 'users', hosts: undefined } },
    users: { reachableFrom: 'balancers-and-callers' },
  });
  t.strictSame(await warningsOf(spec), []);
});

t.test('a plan suggests the proxy for an address with several instances', async (t) => {
  const front = { blueprint: 'nginx', nodes: ['c'], params: { upstreams: [{ address: 'web' }] } };
  t.match(await warningsOf(specOf({ web: { blueprint: 'nginx', nodes: ['a', 'b'] }, front })), [
    /^services.front.params.upstreams\[0\]: .*add "via: proxy"/,
  ]);
});

t.test('the examples plan without a warning', async (t) => {
  const folders = readdirSync(examples).filter((name) =>
    readdirSync(join(examples, name)).includes('cluster.yaml'),
  );
  t.ok(folders.length >= 4);
  for (const name of folders) {
    const environment = name === 'environments' ? 'production' : undefined;
    const { spec: text } = await renderSpecFolder(specDirectory(join(examples, name)), environment);
    const spec = text.replace(/^cluster: .*/m, 'cluster: shoal');
    const nodes = [...spec.matchAll(/(?<=nodes: \[).*(?=\])/g)].flatMap(([list]) => list.split(', '));
    await t.test(name, async (t) => {
      const sites = Object.fromEntries([...nodes, 'x', 'y', 'z'].map((node) => [node, 'default']));
      const call = callerOf((await builtinCluster(t, sites)).controller);
      for (const [secret] of spec.matchAll(/(?<=\{ ?secret: )[\w.-]+/g))
        await call(admin, 'secret.set', { name: secret, value: 'a value' });
      for (const [certificate] of spec.includes('certificates:')
        ? []
        : spec.matchAll(/(?<=\{ ?certificate: )[\w.-]+/g))
        await call(admin, 'certificate.issue', {
          name: certificate,
          hosts: ['*.example', '*.example.com', '*.internal'],
        });
      // Its README sets it up with shoal deploy.
      const release = name === 'miniflux' && { uploads: { feeds: `feeds@sha256:${'a'.repeat(64)}` } };
      t.strictSame(withoutAge((await call(admin, 'spec.preview', { spec, ...release })).warnings), []);
    });
  }
});

t.test('applications that share a user get a warning', async (t) => {
  const app = (nodes: string[], user = '') => ({
    blueprint: 'app',
    nodes,
    params: { tasksOnly: true, user },
  });
  const shared = /^The services shop, wiki run as the user (team|app-shop) on one node/;
  t.match(await warningsOf(specOf({ shop: app(['a'], 'team'), wiki: app(['a', 'b'], 'team') })), [shared]);
  t.match(await warningsOf(specOf({ shop: app(['a']), wiki: app(['a'], 'app-shop') })), [shared]);
  t.strictSame(await warningsOf(specOf({ shop: app(['a'], 'team'), wiki: app(['b'], 'team') })), []);
});

t.test('reachableFrom is refused where it would lock out a service, or do nothing', async (t) => {
  const web = { blueprint: 'nginx', nodes: ['a'], reachableFrom: 'balancers' };
  const worker = {
    blueprint: 'app',
    nodes: ['b'],
    params: { tasksOnly: true, environment: { API: { address: 'web' } } },
  };
  await t.rejects(warningsOf(specOf({ web, worker })), {
    message: /web.reachableFrom: this would lock out worker/,
  });
  const jobs = { ...web, blueprint: 'app', params: { tasksOnly: true } };
  await t.rejects(warningsOf(specOf({ jobs })), {
    message: /jobs.reachableFrom: the service has no parameter/,
  });
});

t.test('plan and status name a way around an access rule', async (t) => {
  const routes = [{ path: '/admin', backend: 'web', passwords: { ops: { secret: 'ops' } } }];
  const sites = [{ hosts: ['shop.example'], backend: 'web', routes }];
  const params = { service: 'web', backends: { web: { service: 'web', port: 8080 } }, sites };
  const spec = specOf({
    web: { blueprint: 'nginx', nodes: ['a'], params: { listenPort: 8080 } },
    edge: { blueprint: 'haproxy', nodes: ['b'], params },
  });
  const way =
    /^edge serves \/admin of web at its IP address .* without the rule passwords of shop.example\/admin/;
  t.match(await warningsOf(spec), { length: 1, 0: way });
  await ended(controller, (await call(admin, 'spec.apply', { spec })).revision);
  const { notices } = await call(admin, 'status.get', {});
  t.match(notices.filter(({ code }) => code === 'access-rule-bypassed').map(noticeText), [way]);
});

t.test('a plan warns about variables that look like secrets, without their values', async (t) => {
  const harmless = {
    TOKEN_TTL: '3600',
    SORT_KEY: 'name',
    COMMIT: 'a1'.repeat(20),
    API_KEY: { secret: 'ops' },
    PRIVATE_KEY: '/run/key.pem',
  };
  const environment = { ...harmless, DB_PASSWORD: 'hunter22', DB: 'postgres://shop:hunter22@db/shop' };
  const params = { package: 'python3', command: ['python3'], port: 8104, environment };
  t.strictSame(
    await warningsOf(specOf({ api: { blueprint: 'app', nodes: ['a'], params } })),
    ['DB_PASSWORD', 'DB'].map(
      (name) =>
        `services.api.params.environment.${name} looks like a secret, but the spec contains it as plain text; use { secret: NAME } (shoal secret set NAME)`,
    ),
  );
});

t.test('a swallowed key is refused when it is new, and reported when it already runs', async (t) => {
  const { controller } = await builtinCluster(t, { a: 'default' });
  const call = callerOf(controller);
  const gateway = (name: string, key: string) =>
    `  ${name}: { blueprint: krakend, nodes: [a], params: { configuration: { "extra_config": {\n    ${key}: {} } } } }\n`;
  const head = 'cluster: shoal\nservices:\n';
  const commented = '// Check\n    "auth/validator"';
  const spec = head + gateway('gw', commented);
  await t.rejects(call(admin, 'spec.apply', { spec }), { message: /:4:5: .*start no comment/ });

  const apply = async (spec: string) =>
    ended(controller, (await call(admin, 'spec.apply', { spec })).revision);
  const notices = async () =>
    (await call(admin, 'status.get', {})).notices.filter(({ code }) => code === 'spec-misread');
  // The key as an older command sends it.
  await apply(head + gateway('gw', `'// Check "auth/validator"'`));
  const text = /^gw has settings .*"auth\/validator" in params.configuration.extra_config\./;
  t.match(await notices(), [{ text }]);
  t.match((await call(admin, 'spec.preview', { spec })).warnings, [text]);
  await t.rejects(call(admin, 'spec.apply', { spec: spec + gateway('other', commented) }), {
    message: /start no comment/,
  });
  await apply(head + gateway('gw', '"auth/validator"'));
  t.strictSame(await notices(), []);
});
