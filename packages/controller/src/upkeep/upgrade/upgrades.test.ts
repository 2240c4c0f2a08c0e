import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  createLogger,
  createSigningKey,
  type HostUpgradeState,
  type MaintenanceRunView,
  orderOf,
  signPackage,
  type UpgradeHost,
  writePackageKeys,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { Member } from '../../base/roster/roster.js';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { packagesOf } from './upgrade.test.support.js';
import { Upgrades, type UpgradesDeps } from './upgrades.js';

const ann = { name: 'ann', door: 'grpc' } as const;

/** A host with staged packages of version 2.0.0, on which controllers can be started. */
function createHost(t: Test) {
  const world: { state?: HostUpgradeState; run?: MaintenanceRunView; obstacle?: string; isSlow?: boolean } =
    {};
  const store = new MemoryStore();
  const directory = t.testdir({ 'index.json': JSON.stringify(packagesOf('2.0.0')) });
  const host: UpgradeHost = {
    state: async () => world.state,
    install: async (id, to) => {
      if (world.obstacle) throw new Error(world.obstacle);
      world.state = { id, to, from: '1.0.0', phase: 'installing', message: '' };
    },
    confirm: async () => undefined,
    rollBack: async () => undefined,
  };
  const start = async (request: object): Promise<MaintenanceRunView> => {
    if (world.obstacle) throw new Error(world.obstacle);
    world.run = {
      ...request,
      id: 1,
      status: world.isSlow ? 'running' : 'succeeded',
      nodes: [],
    } as unknown as MaintenanceRunView;
    return world.run;
  };
  const open = async (version: string, own: Partial<UpgradesDeps> = {}): Promise<Upgrades> => {
    const upgrades = new Upgrades({
      store,
      directory,
      keysFile: join(directory, 'keys.json'),
      check: async () => [],
      host,
      version,
      nodes: { views: () => [{ name: 'web1', agentVersion: '1.0.0', connected: true, facts: {} }] },
      maintenance: {
        requiredGateMs: 300_000,
        register() {},
        checkIdle() {},
        plan: start,
        start,
        abort: async ({ by }) =>
          Object.assign(world.run as MaintenanceRunView, { status: 'aborted', cause: by }),
        current: () => (world.run ? [world.run] : []),
      },
      timeline: { add() {} },
      logger: createLogger({ name: 'test', level: 'silent' }),
      now: Date.now,
      ...own,
    });
    t.teardown(() => upgrades.stop());
    await upgrades.open();
    return upgrades;
  };
  return { world, store, open, directory };
}

t.test(
  'the new controller continues the upgrade, and waits for a rollout that began meanwhile',
  async (t) => {
    const { world, open } = createHost(t);
    const old = await open('1.0.0');
    await t.rejects(old.start({ version: '3.0.0' }, ann), /have version 2.0.0, not 3.0.0/);
    const started = await old.start({ version: '2.0.0', batch: '3' }, ann);
    await t.rejects(old.start({ version: '2.0.0' }, ann), { code: 'conflict' });
    t.match(old.notices([]), [{ code: 'upgrade-in-progress' }]);
    await old.stop();
    world.state = { ...started, phase: 'upgraded' };
    world.obstacle = 'a rollout';
    const next = await open('2.0.0');
    await until('the wait', async () => (await next.versions()).upgrade?.message === 'Waiting: a rollout');
    world.obstacle = '';
    await until('the end', async () => (await next.versions()).upgrade?.status === 'succeeded');
    t.hasStrict(world.run, { batch: 3, params: { id: started.id, version: '2.0.0' } });
    t.match(next.notices([{ name: 'web1', agentVersion: '1.0.0' }]), [
      { code: 'versions-differ', text: 'web1 (1.0.0)' },
    ]);
  },
);

t.test(
  "the new version's checks stop an upgrade that risks data, until it is accepted by name",
  async (t) => {
    const { world, open } = createHost(t);
    const step = { services: ['lb'], text: 'Old logs are deleted', stops: true };
    const steps = [
      { ...step, name: 'old-logs' },
      { ...step, name: 'advice', stops: false },
    ];
    const upgrades = await open('1.0.0', {
      check: async (file) => (file.includes('/shoal_2.0.0_') ? steps : []),
    });
    t.same([(await upgrades.plan(true)).steps, (await upgrades.plan()).steps], [steps, undefined]);
    await t.rejects(upgrades.start({ version: '2.0.0', accept: ['advice'] }, ann), {
      reason: 'upgrade-unconfirmed',
      message: /lb: Old logs are deleted/,
      hint: /add: --accept old-logs$/,
    });
    t.equal(world.state, undefined);
    t.match(await upgrades.start({ version: '2.0.0', accept: ['old-logs'] }, ann), { status: 'controller' });
  },
);

t.test("if the script can't be started, the upgrade fails at once and can be repeated", async (t) => {
  const { world, open } = createHost(t);
  const upgrades = await open('1.0.0');
  world.obstacle = 'no socket';
  await t.rejects(upgrades.start({ version: '2.0.0' }, ann), /no socket/);
  t.match(upgrades.notices([]), [{ code: 'upgrade-failed' }]);
  world.obstacle = '';
  t.match(await upgrades.start({ version: '2.0.0' }, ann), { status: 'controller' });
});

t.test("an upgrade from a backup isn't continued, but one after the restore is", async (t) => {
  const { world, store, open } = createHost(t);
  const old = await open('1.0.0');
  const started = await old.start({ version: '2.0.0' }, ann);
  await old.stop();
  world.state = { ...started, phase: 'upgraded' };
  await store.transact({ writes: [putJson(keys.restored, {})] });
  const restored = await open('1.0.0');
  await until('the end', async () => (await restored.versions()).upgrade?.endedAt !== null);
  t.match((await restored.versions()).upgrade, { status: 'aborted', message: /restored/, run: null });
  const again = await restored.start({ version: '2.0.0' }, ann);
  await restored.stop();
  world.state = { ...again, phase: 'upgraded' };
  const next = await open('2.0.0');
  await until('the success', async () => (await next.versions()).upgrade?.status === 'succeeded');
});

t.test("hosts don't roll back while the spec's gate is still watching them", async (t) => {
  const { world, open } = createHost(t);
  await (await open('2.0.0')).start({ version: '2.0.0' }, ann);
  await until('the run', () => world.run !== undefined);
  t.equal(world.run?.params['seconds'], '420');
});

t.test("the controller's upgrade can still be undone after a second attempt for the agents", async (t) => {
  const { world, open } = createHost(t);
  const old = await open('1.0.0');
  const started = await old.start({ version: '2.0.0' }, ann);
  await old.stop();
  world.state = { ...started, phase: 'upgraded' };
  const next = await open('2.0.0');
  const hasEnded = async () => (await next.versions()).upgrade?.endedAt !== null;
  await until('the first attempt', hasEnded);
  await next.start({ version: '2.0.0' }, ann);
  await until('the second attempt', hasEnded);
  t.same((await next.versions()).undo, { version: '1.0.0', losesChangesSince: null });
  t.has(await next.undo({}, ann), { id: started.id, status: 'rolling-back', endedAt: null });
  await t.rejects(next.undo({}, ann), { code: 'conflict' });
});

/** Controllers on etcd with these versions. The first one leads. */
function rosterOf(...versions: string[]) {
  const members = versions.map((version, index) => ({ name: `c${index + 1}`, host: 'h', version }) as Member);
  return { self: members[0] as Member, members: () => members };
}

t.test('on etcd, no controller upgrades itself, and agents wait for all of them', async (t) => {
  const { world, open } = createHost(t);
  const old = await open('1.0.0', { roster: rosterOf('1.0.0', '2.0.0') });
  await t.rejects(old.start({ version: '2.0.0' }, ann), { message: /first: c1 \(1.0.0\)$/, hint: /apt/ });
  const mixed = await open('2.0.0', { roster: rosterOf('2.0.0', '1.0.0') });
  await t.rejects(mixed.plan(), { message: /first: c2 \(1.0.0\)$/ });
  t.strictSame(world, {});
});

for (const [when, obstacle] of [
  ['during', ''],
  ['before', 'a rollout'],
] as const) {
  t.test(`a new leader ${when} the agents' part continues only if it has the packages`, async (t) => {
    const { world, open } = createHost(t);
    Object.assign(world, { isSlow: true, obstacle });
    const roster = rosterOf('2.0.0', '2.0.0');
    const first = await open('2.0.0', { roster });
    await first.start({ version: '2.0.0' }, ann);
    await until('the run', () => obstacle !== '' || world.run !== undefined);
    await first.stop();
    const second = await open('2.0.0', { roster });
    await second.stop();
    t.match((await second.versions()).upgrade, { status: 'agents' });
    t.not(world.run?.status, 'aborted');
    const third = await open('2.0.0', { roster, directory: `${t.testdirName}/empty` });
    await until('the end', async () => (await third.versions()).upgrade?.status === 'aborted');
    t.match((await third.versions()).upgrade?.message, /new leader c1, which lacks the packages/);
  });
}

t.test('once a key is trusted, only its packages are installed, and agents are given the key', async (t) => {
  const { world, open, directory } = createHost(t);
  const upgrades = await open('1.0.0');
  t.match((await upgrades.plan()).warnings, [/No key is trusted/]);
  const { privateKeyPem, publicKeyPem } = createSigningKey();
  await writePackageKeys(join(directory, 'keys.json'), [publicKeyPem]);
  await t.rejects(upgrades.start({ version: '2.0.0' }, ann), /shoal_2.0.0_amd64.deb isn't signed/);
  t.equal(world.state, undefined);
  const signed = packagesOf('2.0.0').map((one) => ({ ...one, signature: signPackage(one, [privateKeyPem]) }));
  await writeFile(join(directory, 'index.json'), JSON.stringify(signed));
  t.equal((await upgrades.plan()).warnings, undefined);
  t.match(orderOf(world.run?.params ?? {}), { keys: [publicKeyPem], packages: signed });
  await upgrades.start({ version: '2.0.0' }, ann);
  t.equal(world.state?.phase, 'installing');
});
