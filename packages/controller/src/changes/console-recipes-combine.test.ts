import type { EditedSpec } from '@shoal/common';
import { type Recipe, type RecipeContext, recipes } from '@shoal/common/recipes';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin } from '../controller.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { builtinCluster } from './counts.test.support.js';
import { withoutAge } from './identity/warnings.test.support.js';

const names = ['a', 'b', 'c'];
const cluster = await builtinCluster(t, { a: 'default', b: 'default', c: 'default' });
const call = callerOf(cluster.controller);
for (const name of names) {
  const agent = cluster.agent(name);
  agent.facts = { ...agent.facts, supervisor: 'systemd' };
  await agent.connect();
  await until('its facts', () => cluster.controller.parts.nodes.facts(name)['supervisor'] === 'systemd');
}

const required = {
  backend: 'http://192.0.2.1:8080/',
  path: '/users/{id}',
  source: 'url',
  url: 'https://downloads.example/shop',
  sha256: 'ab'.repeat(32),
  suffix: 'o=example',
};

type Content = RecipeContext['spec'];

/** Adds a recipe with its defaults to `spec`, and lets the controller check the result. */
async function add(
  spec: Content,
  id: string,
  name: string,
  given: object = {},
  more: Partial<RecipeContext> = {},
) {
  const recipe = recipes.find((one) => one.id === id) as Recipe;
  const around = { spec, secrets: [], certificates: [], isOneMachine: false, ...more };
  const typed: Record<string, string> = { ...required, host: `${name}.example`, ...given };
  const texts: Record<string, string> = {};
  for (const { key, when, suggested, choices } of recipe.questions(around, { name, nodes: names }))
    if (when?.(texts) ?? true) texts[key] = typed[key] ?? suggested ?? choices?.[0]?.value ?? '';
  const addition = recipe.add({ name, nodes: names, texts }, around);
  for (const [name, value] of Object.entries(addition.passwords))
    await call(admin, 'secret.set', { name, value });
  const earlier = Object.entries(spec).map(([key, value]) => ({ op: 'set', path: [key], value }) as const);
  const edited: EditedSpec = await call(admin, 'spec.edit', {
    edits: [...earlier, ...addition.edits],
    check: true,
  });
  if (edited.problems) throw new Error(edited.problems.map(({ message }) => message).join('\n'));
  return { ...addition, ...edited, params: (service: string) => edited.content.services[service]?.params };
}

const empty = { services: {} };
const allParts = { directory: 'yes', cache: 'yes', folders: '/srv/shared' };

t.test('all recipes fit twice on the same nodes, behind one load balancer', async (t) => {
  let spec: Content = empty;
  for (const [index, { id }] of [...recipes, ...recipes].entries())
    spec = (await add(spec, id, `r${index}`, { ...allParts, folders: `/srv/r${index}` })).content;
  const shared = Object.keys(spec.services).filter((name) => /-(lb|db)$/.test(name));
  t.strictSame(shared, ['r0-lb', 'r2-db', 'r7-db'], 'only the second Keycloak needs another PostgreSQL');
  t.strictSame(spec.services['r2-db']?.params?.['databases'], {
    r2: { password: { secret: 'r2-db-password' } },
    r3: { password: { secret: 'r3-db-password' } },
    r6: { password: { secret: 'r6-db-password' } },
  });
  t.strictSame(withoutAge((await call(admin, 'spec.preview', { spec: JSON.stringify(spec) })).warnings), []);
});

t.test('a new database and a new load balancer take free ports', async (t) => {
  const { content } = await add(empty, 'application', 'shop');
  for (const { id } of recipes) {
    const added = await add(content, id, 'own', { database: 'new', balancer: 'new', healthPath: '/up' });
    t.match(added.content.services['own-lb'], { blueprint: 'nginx-lb', params: { tlsPort: 8443 } }, id);
    for (const name of ['shop-db', 'shop-lb'])
      t.strictSame(added.content.services[name], content.services[name]);
  }
  const byPort = await add(content, 'https-site', 'own', { balancer: 'new', tlsPort: '443' });
  t.equal(byPort.balancer, 'shop-lb', 'the port of an existing one chooses that');
});

t.test('a load balancer in short form only gains a virtual host', async (t) => {
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    const web = { blueprint: 'nginx', nodes: names, params: { listenPort: 8081, ownUnit: true } };
    const spec = { services: { web, edge: { blueprint, nodes: names, params: { service: 'web' } } } };
    for (const { id } of recipes) {
      const { params } = await add(spec, id, 'more', { healthPath: '/up' });
      t.strictSame(
        Object.keys(params('edge') ?? {}),
        ['service', 'backends', 'sites'],
        `${blueprint}, ${id}`,
      );
    }
    const demo = await add(spec, 'identity-cluster', 'id', {}, { isOneMachine: true });
    t.has(demo.params('edge'), { tlsPort: 8443 });
    t.has(demo.params('id'), { publicUrl: 'https://id.example:8443', listenPort: 8444 });
  }
});

t.test('another attempt uses the certificates of the first, also with another name', async (t) => {
  for (const { id } of recipes) {
    const given = { ...allParts, host: 'same.example' };
    const { create = {} } = (await add(empty, id, 'first', given)).content;
    const certificates = Object.entries(create.certificates ?? {}).map(
      ([name, { hosts }]) => ({ name, hosts, source: 'cluster' }) as const,
    );
    const stored = { certificates, secrets: create.secrets ?? [] };
    t.strictSame((await add(empty, id, 'first', given, stored)).content.create, create, id);
    const { content } = await add(empty, id, 'second', given, stored);
    t.strictSame(content.create?.certificates, create.certificates);
    if (id !== 'application') continue;
    const afterRemoval = await add({ ...empty, create }, id, 'second', given, stored);
    t.has(afterRemoval.params('second-db'), { hostname: 'second-db.internal' }, "not a removed service's");
    const { params } = await add(content, id, 'first', { database: 'new' }, stored);
    t.has(params('first-db'), { hostname: 'first-db-2.internal' }, 'a name in use is never given twice');
  }
});

t.test("an application's secret variables stay out of the spec", async (t) => {
  const environment = JSON.stringify([
    { name: 'LEVEL', value: '007', isSecret: false },
    { name: 'PORT', value: '3000', isSecret: false },
    { name: 'DB_PASSWORD', value: 'hidden one', isSecret: true },
    { name: 'DATABASE_URL', value: 'postgres://me:hidden@localhost/dev', isSecret: true },
  ]);
  const given = { environment, migration: `sh -c 'a && b' --to="the end"`, image: 'registry.example/shop:1' };
  for (const source of ['url', 'image']) {
    const { spec, content, passwords, notes, params } = await add(empty, 'application', 'pg-shop', {
      ...given,
      source,
    });
    t.notMatch(spec, /hidden|3000/);
    t.strictSame(passwords, { 'pg-shop-db-password-2': 'hidden one' });
    t.match(notes, ['PORT is left out', 'DATABASE_URL is left out']);
    t.hasStrict(params('pg-shop'), { environment: { LEVEL: '007' } });
    t.strictSame(content.services['pg-shop']?.tasks, {
      migrate: { command: ['sh', '-c', 'a && b', '--to=the end'], beforeRollout: true },
    });
  }
  const own = await add(empty, 'application', 'shop', { ...given, database: 'none' });
  t.strictSame(Object.keys(own.content.services), ['shop', 'shop-lb']);
  t.match(own.passwords['shop-database-url'], '@localhost/dev');
});
