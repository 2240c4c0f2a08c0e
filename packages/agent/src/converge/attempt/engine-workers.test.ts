import type { ManifestService } from '@shoal/common';
import t, { type Test } from 'tap';

import { settle, wrongAction } from '../testing/simulation/invariants.test.support.js';
import { app, db, lb, packaged, plain } from '../testing/simulation/services.test.support.js';
import { SimulatedHost } from '../testing/simulation/simulated-host.test.support.js';

type Script = (
  host: SimulatedHost,
  expect: (what: string, condition: () => boolean) => Promise<void>,
) => Promise<void>;

/** Runs the script on a host with these services. Then nothing hangs any more, and all must end well. */
async function simulate(t: Test, services: ManifestService[], script: Script): Promise<void> {
  const host = new SimulatedHost();
  const wrong: string[] = [];
  host.onAction = (action) => {
    wrong.push(...wrongAction(host, action));
    return false;
  };
  await host.play(async () => {
    host.revise(...services);
    wrong.push(...(await settle(host)));
    host.trace.length = 0;
    await script(host, async (what, condition) => {
      if (!(await host.until(condition, 15_000))) wrong.push(`waited in vain for ${what}`);
    });
    host.hanging.clear();
    wrong.push(...(await settle(host)), ...host.errors);
  });
  t.strictSame(wrong, [], 'nothing is held up or left over', { trace: host.trace });
}

/** Returns whether the request has succeeded so far. */
function hasSucceeded(request: Promise<unknown>): () => boolean {
  let isDone = false;
  request.then(
    () => {
      isDone = true;
    },
    () => {},
  );
  return () => isDone;
}

const restart = (host: SimulatedHost, service: string) =>
  hasSucceeded(host.converger.commands.run(service, 'restart'));
const confOf = (host: SimulatedHost): string => host.machine.units.get('lb')?.conf ?? '';
const patientDb = (version: string): ManifestService => ({
  ...db(version),
  health: { url: 'http://db:80/', deadline: '10m' },
});

const hangs: Record<string, (host: SimulatedHost) => unknown> = {
  step: (host) => host.hanging.add('restart db'),
  'hand-over': (host) => host.hanging.add('hand-over db'),
  drain: (host) => host.hanging.add('drain db'),
  guard: (host) => host.changePeers({ three: 'db:u,app:h' }),
  gate: (host) => host.hanging.add('health db'),
};

for (const [phase, hang] of Object.entries(hangs)) {
  for (const change of ['revision', 'restart']) {
    t.test(`while a ${change} hangs in a ${phase}, other services change`, (t) =>
      simulate(t, [patientDb('1'), app('1'), lb('1')], async (host, expect) => {
        const { converger, machine } = host;
        hang(host);
        if (change === 'revision') host.revise(patientDb('2'), app('1'), lb('1'));
        const hasEnded =
          change === 'restart' ? restart(host, 'db') : () => converger.report().runningRevision === 2;
        await host.pass(3000);
        host.changePeers({ two: 'db:h' });
        await expect('the pool', () => confOf(host).startsWith('one,three '));
        host.renewCertificate();
        await expect('the certificate', () => confOf(host).includes(host.certificate.version));
        await expect('the restart', restart(host, 'app'));
        machine.disk.writeFile('/srv/app.version', 'edited');
        const isRepaired = hasSucceeded(converger.repair('app'));
        await expect('the repair', () => isRepaired() && machine.filesOf('app').version === '1');
        if (change === 'restart') {
          host.revise(patientDb('1'), app('2'), lb('1'));
          await expect('the revision', () => converger.report().runningRevision === 2);
        }
        await expect('a change that still hangs', () => !hasEnded());
        host.hanging.clear();
        host.changePeers({ three: 'db:h,app:h' });
        await expect('the end of that change', hasEnded);
      }),
    );
  }
}

t.test('four services run steps at once, and neither a pool nor a rollback waits for them', (t) => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  const others = names.map((name) => plain(name, '1'));
  return simulate(t, [...others, app('1'), lb('1')], async (host, expect) => {
    const versionOfApp = () => host.machine.units.get('app')?.version;
    const hanging = () => [...host.running].filter((command) => host.hanging.has(command)).length;
    host.revise(...others, app('bad'), lb('1'));
    await expect('the bad version', () => versionOfApp() === 'bad');
    for (const name of names) host.hanging.add(`restart ${name}`);
    const restarts = names.map((name) => restart(host, name));
    await expect('four restarts before the rollback', () => hanging() === 4 && versionOfApp() === 'bad');
    await expect(
      'the rollback',
      () => versionOfApp() === '1' && host.converger.report().failedRevision === 2,
    );
    host.changePeers({ two: '' });
    await expect('the pool', () => confOf(host).startsWith('one,three '));
    await expect('no further restart', () => hanging() === 4);
    host.hanging.clear();
    await expect('all restarts', () => restarts.every((isDone) => isDone()));
  });
});

t.test("a drain doesn't wait for a service that is behind with another pool", (t) =>
  simulate(t, [db('1'), app('1'), lb('1')], async (host, expect) => {
    host.changePeers({ two: 'db:h,witness:h', three: 'db:h' });
    host.revise(db('2'), app('2'), lb('2'));
    await expect('the revision', () => host.converger.report().runningRevision === 2);
  }),
);

t.test('a restart for members waits for the release of a service that uses it', (t) => {
  const user = (version: string): ManifestService => ({
    ...app(version),
    params: { version, db: { host: 'db' } },
    addresses: [{ path: ['db'], service: 'db', nodes: ['one'] }],
  });
  return simulate(t, [db('1'), user('1')], async (host, expect) => {
    const hasRestarted = () => host.machine.units.get('db')?.conf === 'two';
    host.hanging.add('drain app');
    host.revise(db('1'), user('2'));
    await host.pass(3000);
    host.changePeers({ two: 'db:h,app:h,witness:h' });
    await host.pass(30_000);
    await expect('a database that still waits', () => !hasRestarted());
    host.hanging.clear();
    await expect('its restart', hasRestarted);
  });
});

t.test('services that wait for their drain take no slot', (t) => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  return simulate(t, [...names.map((name) => plain(name, '1')), app('1')], async (host, expect) => {
    host.changePeers({ two: names.map((name) => `${name}:h`).join(), three: 'app:h' });
    for (const name of names) {
      host.hanging.add(`drain ${name}`);
      restart(host, name);
    }
    await expect('all drains', () => host.converger.draining().length === names.length);
    await expect('another restart', restart(host, 'app'));
  });
});

for (const [what, version, command] of [
  ['installation', '2', 'apt cache 2'],
  ['rollback', 'bad', 'apt cache 1'],
] as const) {
  t.test(`a package waits for the ${what} of another`, (t) =>
    simulate(t, [packaged('cache', '1'), packaged('queue', '1')], async (host, expect) => {
      host.hanging.add(command);
      host.revise(packaged('cache', version), packaged('queue', '1'));
      await expect('apt', () => host.running.has(command));
      host.machine.packages.delete('queue');
      const isRepaired = hasSucceeded(host.converger.repair('queue'));
      await host.pass(10_000);
      host.hanging.clear();
      await expect('the repair', isRepaired);
    }),
  );
}
