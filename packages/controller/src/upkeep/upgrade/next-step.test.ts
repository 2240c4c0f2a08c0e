import type { HostUpgradeState, MaintenanceNodeView, UpgradeView } from '@shoal/common';
import t from 'tap';
import { nextStep, type UpgradeFacts, type UpgradeStep } from './next-step.js';
import { upgradeView } from './upgrade.test.support.js';

function step(view: Partial<UpgradeView>, facts: Partial<UpgradeFacts>, connected = 3): UpgradeStep {
  return nextStep(
    {
      view: { ...upgradeView, ...view },
      door: 'grpc',
      batch: '1',
      seconds: 120,
      packages: [],
      connected,
      keys: [],
      storeFormat: 1,
    },
    {
      version: '2.0.0',
      storeFormat: 1,
      ageMs: 0,
      waitedMs: 15_000,
      connected,
      host: undefined,
      run: undefined,
      ...facts,
    },
  );
}

const on = (phase: HostUpgradeState['phase']): HostUpgradeState => ({
  ...upgradeView,
  phase,
  message: 'it broke',
});
const failedRun = { id: 4, status: 'failed', cause: 'web1: broken', nodes: [] } as const;

t.test(
  'only a new controller confirms, after it has run for a while and an agent has connected',
  async (t) => {
    const host = on('trial');
    t.equal(step({}, { host }), 'confirm');
    t.equal(step({}, { host, version: '1.0.0' }), 'wait');
    t.equal(step({}, { host, waitedMs: 9000 }), 'wait');
    t.equal(step({}, { host, connected: 0 }), 'wait');
    t.equal(step({}, { host }, 0), 'confirm', 'a cluster without agents');
  },
);

t.test("the result on the controller's host decides whether agents follow", async (t) => {
  t.match(step({}, { host: on('upgraded') }), { status: 'agents' });
  t.match(step({}, { host: on('refused') }), {
    status: 'failed',
    message: 'it broke. Nothing was installed',
  });
  t.match(step({}, { host: on('rolled-back') }), { status: 'failed', message: 'returned to version 1.0.0' });
  t.equal(step({}, {}), 'wait');
  t.match(step({}, { waitedMs: 60_000 }), { status: 'failed', message: "didn't start" });
});

t.test('agents get a minute to reconnect, and their run starts once', async (t) => {
  const status = 'agents';
  t.equal(step({ status }, {}), 'start-agents');
  t.equal(step({ status }, { connected: 2 }), 'wait');
  t.equal(step({ status }, { connected: 2, waitedMs: 60_000 }), 'start-agents');
  t.match(step({ status }, { run: { ...failedRun, status: 'running' } }), { run: 4 });
  t.match(step({ status, run: 4 }, {}), { status: 'aborted' });
  t.match(step({ status }, { ageMs: 86_400_000 }), { status: 'aborted' }, 'as from an old backup');
});

t.test('the controller rolls back after the agents, unless that would lose data', async (t) => {
  const view = { status: 'agents', run: 4 } as const;
  t.equal(step(view, { run: { ...failedRun, status: 'undoing' } }), 'wait');
  t.match(step(view, { run: failedRun }), { status: 'rolling-back' });
  t.match(step(view, { run: failedRun, storeFormat: 2 }), {
    status: 'failed',
    message: 'keeps version 2.0.0',
  });
  t.match(step({ ...view, from: '2.0.0' }, { run: failedRun }), { status: 'failed' });
  t.match(step(view, { run: { ...failedRun, status: 'aborted' } }), { status: 'aborted' });
});

t.test('a rollback is reported only once the host has done it', async (t) => {
  const status = 'rolling-back';
  t.equal(step({ status }, { host: on('upgraded') }), 'roll-back');
  t.equal(step({ status }, { host: on('rolling-back'), waitedMs: 600_000 }), 'wait');
  t.match(step({ status }, { host: on('rolled-back') }), { status: 'failed', message: 'returned to' });
  t.match(step({ status }, { host: on('upgraded'), waitedMs: 60_000 }), { message: "didn't roll back" });
});

t.test('a success names the nodes that were skipped', async (t) => {
  const nodes = [
    { node: 'web1', status: 'done' },
    { node: 'web2', status: 'skipped' },
  ] as MaintenanceNodeView[];
  const run = { id: 4, status: 'succeeded', cause: '', nodes } as const;
  t.same(step({ status: 'agents', run: 4 }, { run }), {
    status: 'succeeded',
    message: 'Skipped, and not upgraded: web2',
  });
});
