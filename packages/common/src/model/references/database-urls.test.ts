import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { parseSpec } from '../spec/parse-spec.js';
import type { Params } from '../spec/spec.js';
import { runBlueprintChecks } from '../spec-checks/blueprint-checks.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import { withImpliedNeeds } from './address-references.js';
import { withReferencesAsText } from './parameters.js';
import { secretWarnings } from './secret-uses.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const node = { name: 'n1', site: 's' };
const versions = { first: '1', second: '2', other: '3' };
const db = {
  blueprint: 'postgresql',
  nodes: ['n2'],
  params: {
    certificate: { certificate: 'db' },
    hostname: 'db.internal',
    databases: { shop: { password: { secret: 'first' }, secondPassword: { secret: 'second' } } },
  },
};
const url = (more: object = {}) => ({
  database: 'shop',
  service: 'db',
  password: { secret: 'first' },
  ...more,
});
const app = (environment: object, command: unknown[] = ['shop']) => ({
  blueprint: 'app',
  nodes: ['n1'],
  params: { package: 'shop', command, port: 8080, environment },
});

/** A spec that has passed the checks, and what n1 gets of it. */
async function checked(services: object) {
  const create = { certificates: { db: { hosts: ['db.internal'] }, cache: { hosts: ['redis.internal'] } } };
  const text = JSON.stringify({ cluster: 'c', create, services: { db, ...services } });
  const [written, document] = [parseSpec(text, 's.yaml'), parseYaml(text, 's.yaml')];
  const nodes = [node, { name: 'n2', site: 's' }];
  const secrets = { names: Object.keys(versions), howToSet: () => '' };
  const certificates = { known: [], running: [], now: 0 };
  checkSpec(written, blueprints, { nodes, secrets, certificates }, document);
  await runBlueprintChecks(written, blueprints, nodes, document);
  const spec = withImpliedNeeds(written, blueprints);
  const manifest = compileManifest({
    spec,
    blueprints,
    clusterId: 'c',
    revision: 1,
    node,
    secrets: versions,
  });
  return { spec, services: manifest.services };
}

async function urlOf(reference: object): Promise<unknown> {
  const [shop] = (await checked({ shop: app({ URL: reference }) })).services;
  const blueprint = blueprints.get('app') ?? { parameters: {} };
  const { environment } = withReferencesAsText(blueprint, shop?.params ?? {}, (name) => `${name}&@`);
  return (environment as Params)['URL'];
}

t.test(
  'the password chooses the user, and the URL has the format and options that are asked for',
  async (t) => {
    t.equal(await urlOf(url()), 'postgresql://shop:first%26%40@{ address: db }/shop?sslmode=disable');
    t.equal(
      await urlOf(url({ password: { secret: 'second' }, options: { application_name: 'a b&c', limit: 5 } })),
      'postgresql://shop-2:second%26%40@{ address: db }/shop?sslmode=disable&application_name=a%20b%26c&limit=5',
    );
    t.equal(
      await urlOf(url({ format: 'jdbc' })),
      'jdbc:postgresql://{ address: db }/shop?user=shop&password=first%26%40&sslmode=disable',
    );
  },
);

t.test('only its proxy encrypts, and a service that extends another one gets the same', async (t) => {
  const { spec, services } = await checked({
    shop: app({ URL: url(), PLAIN: { url: ['postgres://', { address: 'db', via: 'proxy' }] } }),
    worker: { extends: 'shop', params: { command: ['work'] } },
  });
  t.same(spec.services['shop']?.needs, ['db']);
  t.equal(services.length, 2);
  for (const { addresses = [], secrets } of services) {
    t.same(Object.fromEntries(addresses.map(({ path, proxy }) => [path[1], proxy?.tls ?? 'none'])), {
      URL: { serverName: 'db.internal' },
      PLAIN: 'none',
    });
    t.same(secrets, [{ path: ['environment', 'URL', 'url', 1], name: 'first', version: '1' }]);
  }
});

t.test('a reference that would yield no working URL is refused', async (t) => {
  const mistakes: [object, RegExp][] = [
    [url({ service: 'bd' }), /unknown service "bd"/],
    [url({ service: 'shop' }), /"shop" isn't a PostgreSQL service/],
    [url({ service: undefined }), /service/],
    [url({ database: 'shob' }), /has no database "shob".*shop/],
    [url({ database: 'constructor' }), /has no database "constructor"/],
    [url({ database: 5 }), /database: expected/],
    [url({ password: undefined }), /password/],
    [url({ password: 'sesame' }), /password: expected/],
    [url({ password: { secret: 'other' } }), /same secret as in .* services.db.params.databases.shop/],
    [url({ format: 'odbc' }), /jdbc/],
    [url({ via: 'proxy' }), /"via"/],
    [url({ options: { sslmode: 'require' } }), /remove the option "sslmode"/],
    [url({ options: { host: 'elsewhere' } }), /remove the option "host"/],
    [url({ options: { name: { secret: 'other' } } }), /options.name: expected/],
    [{ text: [url(), '&a=b'] }, /expected a text in quotes/],
  ];
  for (const [reference, message] of mistakes)
    await t.rejects(checked({ shop: app({ URL: reference }) }), { message }, JSON.stringify(reference));
});

const cache = {
  blueprint: 'redis',
  nodes: ['n2'],
  params: { certificate: { certificate: 'cache' }, password: { secret: 'other' } },
};

t.test('an address with "tls: true" leads to a proxy that encrypts, also within a text', async (t) => {
  const environment = {
    PGHOST: { host: 'db', via: 'proxy', tls: true },
    LINE: { text: ['HOST = ', { address: 'db', via: 'proxy', tls: true }] },
    REDIS_HOST: { host: 'cache', via: 'proxy', tls: true },
  };
  const [shop] = (await checked({ cache, shop: app(environment) })).services;
  t.strictSame(Object.fromEntries(shop?.addresses?.map(({ path, proxy }) => [path[1], proxy?.tls]) ?? []), {
    PGHOST: { serverName: 'db.internal' },
    REDIS_HOST: { serverName: 'redis.internal', isDirect: true },
    LINE: { serverName: 'db.internal' },
  });
});

t.test('"tls" is refused where it would encrypt nothing', async (t) => {
  const mistakes: [object, RegExp][] = [
    [{ host: 'db', tls: true }, /needs "via: proxy"/],
    [{ host: 'db', via: 'proxy', tls: { serverName: 'db.internal' } }, /write "tls: true"/],
    [{ host: 'db', via: 'proxy', tls: true, port: 1 }, /"port" is only for calls/],
    [{ host: 'api', via: 'proxy', tls: true }, /is for PostgreSQL and Redis/],
  ];
  for (const [reference, message] of mistakes)
    await t.rejects(checked({ api: app({}), shop: app({ HOST: reference }) }), { message });
});

t.test('variables with the same names are no reference', async (t) => {
  const environment = { database: 'shop', service: 'db' };
  const [shop] = (await checked({ shop: app(environment) })).services;
  t.same([shop?.params['environment'], shop?.addresses], [environment, undefined]);
});

t.test('its password counts as a secret in a command line, and as no plain text elsewhere', async (t) => {
  const warnings = async (shop: object) => secretWarnings((await checked({ shop })).spec, blueprints);
  t.same(await warnings(app({ DATABASE_URL: url() })), []);
  await t.rejects(warnings(app({}, ['shop', url()])), /command\[1\]: ps would show this secret/);
});
