import t from 'tap';
import {
  builtinBlueprintsDir,
  compileManifest,
  loadBlueprints,
  parseSpec,
  withImplied,
} from '../../index.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const offSite = {
  url: 'https://s3.example:8443/bucket/shop/',
  accessKeyId: 'id',
  secretKey: { secret: 'bucket' },
};
const app = (node: string, params = {}) => ({
  blueprint: 'app',
  nodes: [node],
  params: { package: 'pk', ...params },
});
const database = (params = {}) => ({ blueprint: 'postgresql', nodes: ['a'], params });
const completed = (services: object, more = {}) =>
  withImplied(
    parseSpec(JSON.stringify({ cluster: 'c', services, offSite: { ...offSite, ...more } }), 'x'),
    blueprints,
  );

t.test(
  'a node gets the keys of its own services, and the program only if one of them needs it',
  async (t) => {
    const spec = completed({
      shop: app('a'),
      wiki: app('b'),
      api: app('c', { offSite: { enabled: false } }),
    });
    const secrets = { bucket: '1', 'shop.backup-key': '1', 'wiki.backup-key': '1' };
    const on = (name: string) =>
      compileManifest({ spec, blueprints, clusterId: 'c', node: { name, site: 's' }, revision: 1, secrets });
    t.same(spec.create?.secrets, ['shop.backup-key', 'wiki.backup-key']);
    t.same(
      on('a')
        .services[0]?.secrets?.map(({ name }) => name)
        .sort(),
      ['bucket', 'shop.backup-key'],
    );
    t.match(JSON.stringify(on('a')), 'restic');
    t.notMatch(JSON.stringify(on('c')), /restic|bucket/);
  },
);

t.test('services without data of their own, or with their own repository, stay as they are', async (t) => {
  const spec = completed({
    web: { blueprint: 'nginx', nodes: 'all' },
    moving: { blueprint: 'app', count: 2 },
    reader: {
      blueprint: 'container',
      nodes: 'all',
      params: { volumes: [{ hostPath: '/a', path: '/a', readOnly: true }] },
    },
    db: database({ backupRepository: { path: '/mnt' } }),
  });
  t.same(spec.create?.secrets, []);
});

t.test("a copy of a database reads the original's folder with its key, and writes to its own", async (t) => {
  const { services } = completed(
    { db: database(), copy: database({ restore: { service: 'db' } }) },
    { restore: 'newest' },
  );
  t.same(services['db']?.params?.['restore'], { service: 'db' });
  t.has(services['copy']?.params, {
    backupRepository: {
      path: '/shop/databases/copy',
      's3-bucket': 'bucket',
      'cipher-pass': { secret: 'copy.backup-key' },
    },
    restore: { repository: { path: '/shop/databases/db', 'cipher-pass': { secret: 'db.backup-key' } } },
  });
});

t.test(
  'without offSite, only services that declare data get a guard and backups on their host',
  async (t) => {
    const stepsOf = (params: object, more = {}) => {
      const text = JSON.stringify({ cluster: 'c', services: { shop: { ...app('a', params), ...more } } });
      const spec = withImplied(parseSpec(text, 'x'), blueprints);
      const node = { name: 'a', site: 's' };
      const [service] = compileManifest({ spec, blueprints, clusterId: 'c', node, revision: 1 }).services;
      return service?.steps.map(({ id }) => id).filter((id) => /^(data-guard|off-site-restic)$/.test(id));
    };
    const [dataPaths, both] = [['uploads'], ['data-guard', 'off-site-restic']];
    t.same(stepsOf({ dataPaths }), both);
    t.same(stepsOf({ dataPaths }, { perNode: { a: { offSite: { restore: 'never' } } } }), both);
    t.same(stepsOf({ writablePaths: ['/srv/files'] }), both);
    t.same(stepsOf({ dataPaths, localBackups: false }), ['data-guard']);
    t.same(stepsOf({ dataPaths, localData: 'cache' }), []);
    t.same(stepsOf({ writablePaths: ['/run/shop'] }), []);
    t.same(stepsOf({}), []);
  },
);
