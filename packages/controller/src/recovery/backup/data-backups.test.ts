import { builtinBlueprintsDir, loadBlueprints, parseSpec, withImplied } from '@shoal/common';
import t from 'tap';
import { dataBackupNotices, dataBackups } from './data-backups.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const contentOf = (services: object) => ({
  spec: parseSpec(JSON.stringify({ cluster: 'shoal', services }), 'cluster.yaml'),
  blueprints,
});
const hour = 3_600_000;
const now = 1000 * hour;

t.test('each service with data is listed, and a missing or late backup gives a warning', async (t) => {
  const on = (blueprint: string, params = {}) => ({ blueprint, nodes: 'all', params });
  const repository = { backupRepository: { path: '/mnt' }, backupEvery: '1h' };
  const services = {
    web: on('nginx'),
    bare: on('postgresql', { backupEvery: 'never' }),
    good: on('postgresql', repository),
    late: on('postgresql', repository),
    silent: on('postgresql', repository),
    fresh: on('redis'),
    app: on('container', { volumes: [{ name: 'data', path: '/data' }] }),
    reader: on('container', { volumes: [{ hostPath: '/srv', path: '/srv', readOnly: true }] }),
    hidden: on('postgresql'),
  };
  const running = Object.keys(services).filter((name) => name !== 'hidden');
  const node = { name: 'a', site: 'default', services: running.map((service) => ({ service })) };
  const made = (service: string, at: number) => ({
    node: 'a',
    at: now,
    values: { [`service.${service}.x_last_backup_timestamp_seconds`]: at / 1000 },
  });
  const samples = [
    made('good', hour),
    made('good', now - hour),
    made('late', now - 4 * hour),
    made('fresh', 0),
  ];
  const backups = dataBackups(contentOf(services), [node], samples, now);
  t.same(Object.fromEntries(backups.map(({ service, state, lastAt }) => [service, [state, lastAt]])), {
    bare: ['none', null],
    good: ['ok', now - hour],
    late: ['late', now - 4 * hour],
    silent: ['unknown', null],
    fresh: ['none', null],
    app: ['unmanaged', null],
  });
  t.match(
    dataBackupNotices(backups, now)
      .map(({ text }) => text)
      .sort(),
    [
      /^The last backup of late is 4 h old/,
      /^bare holds data, but has no backup/,
      /^fresh holds data, but has no backup/,
    ],
  );
});

t.test('data is good once a current backup has left its host', async (t) => {
  const offSite = { url: 'https://s3.example/b', accessKeyId: 'id', secretKey: { secret: 'key' } };
  const judge = (blueprint: string, byNode: Record<string, number>[], more = {}, params = {}) => {
    const text = JSON.stringify({
      cluster: 'c',
      services: { s: { blueprint, nodes: 'all', params } },
      ...more,
    });
    const spec = withImplied(parseSpec(text, 'cluster.yaml'), blueprints);
    const nodes = byNode.map((_, at) => ({ name: `n${at}`, site: 'default', services: [{ service: 's' }] }));
    const samples = byNode.map((values, at) => ({
      node: `n${at}`,
      at: now,
      values: Object.fromEntries(Object.entries(values).map(([name, value]) => [`service.s.${name}`, value])),
    }));
    const [found] = dataBackups({ spec, blueprints }, nodes, samples, now);
    return [found?.state, found?.leftHostAt ? (now - found.leftHostAt) / hour : null];
  };
  const ago = (hours: number) => (now - hours * hour) / 1000;
  const dump = (isLocal: number) => ({ r_last_backup_timestamp_seconds: ago(1), r_backup_is_local: isLocal });
  const copied = (hours: number) => ({ off_site_timestamp_seconds: ago(hours) });
  t.same(judge('redis', [dump(1)]), ['local', null]);
  t.same(judge('redis', [dump(1), dump(0)]), ['ok', 1]);
  t.same(
    judge('redis', [{ r_last_backup_timestamp_seconds: ago(1) }]),
    ['local', null],
    "a stored blueprint doesn't report where its backup is",
  );
  t.same(judge('redis', [{ ...dump(1), ...copied(25) }], { offSite }), ['ok', 25]);
  t.same(
    judge('redis', [{ ...dump(1), ...copied(60) }], { offSite }),
    ['late', 60],
    "new local ones don't help",
  );
  t.same(judge('app', [{}]), ['unmanaged', null]);
  const declared = { dataPaths: ['uploads'] };
  t.same(judge('app', [copied(30)], {}, declared), ['local', null]);
  t.same(judge('app', [copied(60)], {}, declared), ['late', null]);
  t.same(judge('app', [{ ...copied(1), off_site_data_is_lost: 1 }], {}, declared), ['failing', null]);
  t.same(judge('app', [copied(1), copied(2)], { offSite }), ['ok', 2]);
  t.same(judge('app', [copied(1), copied(4)], { offSite }), ['late', 4], 'each node has its own files');
  t.same(judge('app', [copied(1), {}], { offSite }), ['unknown', 1]);
  t.same(judge('app', [{ ...copied(1), off_site_is_failing: 1 }], { offSite }), ['failing', 1]);
  t.same(judge('app', [copied(9)], { offSite: { ...offSite, restore: 'newest' } }), ['paused', 9]);
});

t.test("shared folders aren't called a database", async (t) => {
  const content = contentOf({ share: { blueprint: 'files', nodes: 'all' } });
  const node = { name: 'a', site: 'default', services: [{ service: 'share' }] };
  t.has(dataBackups(content, [node], [], now), [{ data: 'directories' }]);
});
