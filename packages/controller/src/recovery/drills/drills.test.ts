import { builtinBlueprintsDir, loadBlueprints, parseSpec, withImplied } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { logger } from '../../controller.test.support.js';
import { DataCopies, type DataCopiesDeps } from '../../fleet/tasks/data-copies.js';
import { Drills, type DrillsDeps } from './drills.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const hour = 3_600_000;
const password = { secret: 'key' };
const db = {
  blueprint: 'postgresql',
  nodes: ['a'],
  params: { certificate: { certificate: 'db' }, databases: { shop: { password } } },
};
const environment = { URL: { database: 'shop', service: 'db', password } };
const shop = { blueprint: 'app', nodes: ['a'], params: { package: 'shop', port: 8080, environment } };

function contentOf(services: object) {
  return {
    spec: withImplied(parseSpec(JSON.stringify({ cluster: 'shoal', services }), 'cluster.yaml'), blueprints),
    blueprints,
  };
}

async function scene(t: Test) {
  const asked: string[] = [];
  const world = { now: 1000 * hour, isPaused: false, exitCode: 0, application: 'passed' };
  const agent = {
    async action({ action }: { action: string }) {
      asked.push(action);
      return {
        exitCode: world.exitCode,
        output: 'Restored the backup of 2027-03-01T12:00:00Z in 4.0 s',
        error: '',
      };
    },
    async request(_: string, { service, copies }: { service: string; copies: { services: string[] } }) {
      asked.push(`${service} on ${copies.services}`);
      return { result: { outcome: world.application, text: 'seen' } };
    },
  };
  const services = ['db', 'shop'].map((service) => ({ service, primary: true }));
  const nodes = {
    views: () => [{ name: 'a', site: 'default', connected: true, services }],
    ask: () => agent,
  };
  const rollouts = {
    versions: { goodContent: contentOf({ db, shop }), goodOf: () => 1 },
    current: [] as object[],
  };
  const values = () => ({ 'service.db.postgresql_last_backup_timestamp_seconds': world.now / 1000 });
  const deps = {
    ...{ nodes, rollouts, logger, store: new MemoryStore(), config: { drills: { everyMs: 168 * hour } } },
    dataCopies: new DataCopies({ nodes, rollouts } as unknown as DataCopiesDeps),
    backups: { view: () => ({ destination: null }) },
    stats: { latest: () => [{ node: 'a', values: values() }] },
    watcher: { rehearsals: async () => [] },
    timeline: { add: () => {} },
    isPaused: () => world.isPaused,
    now: () => world.now,
  } as unknown as DrillsDeps;
  const start = async () => {
    const drills = new Drills(deps);
    await drills.start();
    t.teardown(() => drills.stop());
    return drills;
  };
  const drills = await start();
  await drills.runIfDue();
  const after = async (hours: number) => {
    world.now += hours * hour;
    await drills.runIfDue();
    return asked.splice(0);
  };
  return { drills, world, rollouts, start, after };
}

t.test("a database's drill starts its applications, each week, and is remembered", async (t) => {
  const { after, start } = await scene(t);
  t.same(await after(1), ['copy', 'shop on db', 'drop-copy']);
  t.same(await after(167), []);
  t.equal((await after(1)).length, 3);
  t.match((await start()).views(), [
    { service: 'db', state: 'idle', verdict: { outcome: 'restored', seconds: 4 } },
  ]);
});

t.test('no drill begins during a rollout, or while the controller is on hold', async (t) => {
  const { after, world, rollouts } = await scene(t);
  rollouts.current = [{ status: 'running' }];
  t.same(await after(1), []);
  [rollouts.current, world.isPaused] = [[], true];
  t.same(await after(1), []);
});

t.test("an application that fails is an alert, but one that isn't tried is none", async (t) => {
  const { drills, world, after } = await scene(t);
  world.application = 'not-tried';
  await after(1);
  t.same(drills.notices(), []);
  world.application = 'failed';
  drills.request({ services: ['db'] });
  await until('the drill', () => drills.views()[0]?.state === 'idle');
  t.match(drills.notices(), [{ code: 'drill-failed', text: "shop doesn't work on the restored data" }]);
});

t.test('the alert about a damaged backup ends with its service', async (t) => {
  const { drills, world, rollouts, after } = await scene(t);
  world.exitCode = 1;
  t.same(await after(1), ['copy', 'drop-copy']);
  t.equal(drills.notices().length, 1);
  rollouts.versions.goodContent = contentOf({});
  await after(1);
  t.same(drills.notices(), []);
  t.throws(() => drills.request({ services: ['db'] }), /No service "db" has backups/);
});
