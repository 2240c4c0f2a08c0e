import { type ManifestService, manifestHash, type ServiceChangeState, serviceHash } from '@shoal/common';
import t, { type Test } from 'tap';
import { convergePaths } from '../context/paths.js';
import { manifestOf } from '../testing/harness.test.support.js';
import { settle, wrongAction } from '../testing/simulation/invariants.test.support.js';
import { dataDir } from '../testing/simulation/machine.test.support.js';
import { app, lb, plain } from '../testing/simulation/services.test.support.js';
import { SimulatedHost } from '../testing/simulation/simulated-host.test.support.js';

class Scene extends SimulatedHost {
  readonly wrong: string[] = [];

  async expect(what: string, condition: () => unknown): Promise<void> {
    if (!(await this.until(() => Boolean(condition()), 60_000)))
      this.wrong.push(`waited in vain for ${what}`);
  }

  check(what: string, isTrue: unknown): void {
    if (!isTrue) this.wrong.push(`not true: ${what}`);
  }

  of(name: string): ServiceChangeState {
    return this.converger.report().changes?.services?.find(({ service }) => service === name) ?? {};
  }

  runs(entry: ManifestService): Promise<void> {
    const { name } = entry;
    return this.expect(
      name,
      () => this.of(name).runningHash === serviceHash(entry) && this.of(name).state === 'IDLE',
    );
  }

  fails(entry: ManifestService): Promise<void> {
    const { name } = entry;
    return this.expect(
      `the failure of ${name}`,
      () => this.of(name).failedHash === serviceHash(entry) && this.of(name).state === 'IDLE',
    );
  }

  did(action: string, times: number): void {
    this.check(
      `${times} times "${action}"`,
      this.actions.filter(({ name }) => name === action).length === times,
    );
  }
}

const [a1, a2, b1, b2] = [plain('a', '1'), plain('a', '2'), plain('b', '1'), plain('b', '2')];
const base = [a1, b1, app('1'), lb('1')];

/** Runs the script on a host with these services. Then nothing hangs any more, and all must end well. */
function scene(script: (host: Scene) => Promise<void>, services = base): (t: Test) => Promise<void> {
  return async (t) => {
    const host = new Scene();
    host.peers = { two: 'a:h,b:h,app:h' };
    host.onAction = (action) => {
      host.wrong.push(...wrongAction(host, action));
      return false;
    };
    await host.play(async () => {
      host.revise(...services);
      host.wrong.push(...(await settle(host)));
      host.trace.length = host.actions.length = 0;
      await script(host);
      host.hanging.clear();
      host.wrong.push(...(await settle(host)), ...host.errors);
    });
    t.strictSame(host.wrong, [], 'nothing is held up or left over', { trace: host.trace });
  };
}

t.test(
  'an attempt goes on while parts come and go beside it',
  scene(async (host) => {
    host.hanging.add('build a 2');
    host.revise(...base.with(0, a2));
    await host.expect('the build', () => host.running.has('build a 2'));
    host.release(b2);
    host.check(
      'acknowledged and busy at once',
      host.converger.report().attempt === 3 && host.of('b').state === 'CONVERGING',
    );
    await host.runs(b2);
    const both = manifestOf(3, a2, b2, app('1'), lb('1'));
    host.offer(both);
    await host.pass(2000);
    host.check(
      'a is busy',
      host.of('a').state === 'CONVERGING' && host.converger.report().state === 'CONVERGING',
    );
    host.hanging.clear();
    await host.runs(a2);
    host.did('build a 2', 1);
    host.did('restart b', 1);
    const { runningHash, evidence = [] } = host.converger.report();
    host.check('the offer runs', runningHash === manifestHash(both));
    host.check(
      'both have evidence',
      ['a', 'b'].every((name) => evidence.some(({ service }) => service === name)),
    );
  }),
);

const ten = [...'abcdefghij'];
t.test(
  'ten parts drain at the same time',
  scene(
    async (host) => {
      host.changePeers({ two: ten.map((name) => `${name}:h`).join() });
      for (const name of ten) {
        host.hanging.add(`drain ${name}`);
        host.release(plain(name, '2'));
      }
      await host.expect('ten drains', () => host.converger.draining().length === 10);
      for (const name of ten.toReversed()) {
        host.hanging.delete(`drain ${name}`);
        await host.runs(plain(name, '2'));
        host.did(`restart ${name}`, 1);
      }
    },
    ten.map((name) => plain(name, '1')),
  ),
);

const broken: Record<string, ManifestService> = {
  'an unhealthy version': plain('a', 'bad'),
  'a template error': plain('a', '2', '{{ params.none | unknown }}'),
  'a missing secret': { ...a2, secrets: [{ path: ['key'], name: 'key', version: '1' }] },
};
for (const [what, entry] of Object.entries(broken))
  t.test(
    `${what} fails only its part, which only a higher attempt repeats`,
    scene(async (host) => {
      host.release(entry);
      host.release(b2);
      await host.fails(entry);
      await host.runs(b2);
      host.trace.length = 0;
      host.release(plain('b', 'bad'));
      await host.fails(plain('b', 'bad'));
      host.check('a is left alone', !host.trace.some((line) => line.includes(' a ')));
      host.check(
        'each has its failure',
        host.of('a').failedRevision === 2 && host.of('b').failedRevision === 4,
      );
      host.release(entry, { revision: 2 });
      await host.expect('the retry', () => host.of('a').failedAttempt === 5);
      host.revise(...base.with(1, b2));
      await host.expect('no failure', () => !host.converger.report().failure);
    }),
  );

t.test(
  'an offer replaces only the attempt whose service it changes',
  scene(async (host) => {
    host.hanging.add('drain a').add('drain b');
    host.release(a2);
    host.release(b2);
    await host.expect('both drains', () => host.converger.draining().length === 2);
    host.release(plain('a', '3'));
    host.hanging.delete('drain a');
    await host.runs(plain('a', '3'));
    host.hanging.clear();
    await host.runs(b2);
    host.did('build a 2', 0);
    host.did('drain b', 1);
  }),
);

t.test(
  'after a crash, each open part is resumed',
  scene(async (host) => {
    host.hanging.add('restart a').add('restart b');
    host.release(plain('a', 'bad'));
    host.release(b2);
    await host.expect('both restarts', () => host.running.has('restart a') && host.running.has('restart b'));
    host.kill();
    host.hanging.clear();
    await host.runs(b2);
    await host.fails(plain('a', 'bad'));
    host.did('unbuild a bad', 1);
  }),
);

const claims: Record<string, (name: string) => Partial<ManifestService>> = {
  conflicts: (name) => ({
    steps: [...plain(name, '2').steps].toSpliced(1, 0, {
      type: 'file',
      id: 'shared',
      path: '/srv/shared',
      content: name,
    }),
  }),
  ports: () => ({ ports: [{ name: 'http', protocol: 'tcp', port: '18999' }] }),
};
for (const [step, claim] of Object.entries(claims))
  t.test(
    `the check of ${step} refuses the later of two parts`,
    scene(async (host) => {
      const [first, second] = [
        { ...b2, ...claim('b') },
        { ...a2, ...claim('a') },
      ];
      host.hanging.add('build b 2');
      host.release(first);
      await host.expect('the build', () => host.running.has('build b 2'));
      host.release(second);
      await host.expect('the refusal', () => host.of('a').failure?.step === step);
      host.hanging.clear();
      await host.runs(first);
      host.release(second);
      await host.expect(
        'the same once the first runs',
        () => host.of('a').failedAttempt === 4 && host.of('a').failure?.step === step,
      );
    }),
  );

/** Offers these services to a node that catches up, while each of `released` has a rollout. */
function catchUp(host: Scene, services: ManifestService[], ...released: string[]): void {
  const attempt = host.manifests.length + 1;
  const rest = { revision: 2, attempt: 2, gate: { observeMs: 500 } };
  const parts = released.map((name) => ({ ...rest, services: [name], revision: 3, attempt }));
  host.offer(manifestOf(3, ...services), [rest, ...parts]);
}

/** The services of the builds and first health checks so far. */
const steps = ({ actions }: Scene): string =>
  actions.flatMap(({ name }) => /^(?:build|health) (\w)/.exec(name)?.[1] ?? []).join('');

const [c1, d1] = [plain('c', '1'), plain('d', '1')];
for (const released of [['a'], ['b'], ['d'], ['c', 'a']])
  t.test(
    `a node that joins during the release of ${released.join(' and ')} installs its services in order`,
    scene(async (host) => {
      const services = [a1, b1, c1, d1];
      host.hanging.add('build a 1');
      catchUp(host, services);
      await host.expect('the first build', () => host.running.has('build a 1'));
      const next = services.map((one) => (released.includes(one.name) ? plain(one.name, '2') : one));
      host.actions.length = 0;
      catchUp(host, next, ...released);
      host.hanging.clear();
      for (const service of next) await host.runs(service);
      host.check(`one after another: ${steps(host)}`, steps(host) === 'aabbccdd');
    }, []),
  );

t.test(
  'a node that joins installs the services of several good revisions in order',
  scene(async (host) => {
    const rest = { revision: 3, attempt: 2, gate: { observeMs: 500 } };
    host.offer(manifestOf(3, a1, b1, c1, d1), [{ ...rest, revision: 2, services: ['b', 'd'] }, rest]);
    for (const service of [a1, b1, c1, d1]) await host.runs(service);
    host.check(`one after another: ${steps(host)}`, steps(host) === 'aabbccdd');
  }, []),
);

t.test(
  'a release is tried although an earlier service of a joining node fails',
  scene(async (host) => {
    catchUp(host, [plain('a', 'bad'), b2, c1], 'b');
    await host.fails(plain('a', 'bad'));
    await host.runs(b2);
    await host.runs(c1);
    host.did('build a bad', 1);
  }, []),
);

const onPort = (service: ManifestService, port: number): ManifestService => ({
  ...service,
  params: { ...service.params, port },
  ports: [{ name: 'http', port: '{{ params.port }}' }],
});
for (const [how, rest] of Object.entries({ removes: [], moves: [onPort(a2, 18998)] }))
  t.test(
    `a node that returns ${how} a service before a release takes its port`,
    scene(
      async (host) => {
        const added = onPort(b2, 18999);
        catchUp(host, [added, ...rest], 'b');
        await host.runs(added);
      },
      [onPort(a1, 18999)],
    ),
  );

const usingA = (service: ManifestService): ManifestService => ({ ...service, tunnels: ['a'] });
t.test(
  'a node that returns only holds back the release that uses a changing service',
  scene(
    async (host) => {
      const c2 = plain('c', '2');
      host.hanging.add('build a 2');
      catchUp(host, [a2, d1, usingA(b2), c2], 'b', 'c');
      await host.runs(c2);
      await host.pass(5000);
      host.did('build b 2', 0);
      host.check('b is reported as changing', host.of('b').state === 'CONVERGING');
      host.hanging.clear();
      await host.runs(usingA(b2));
    },
    [a1, usingA(b1), c1],
  ),
);

t.test(
  'new services that share an unchanged one are released side by side',
  scene(
    async (host) => {
      host.hanging.add('build b 1');
      catchUp(host, [a1, usingA(b1), usingA(c1)], 'b', 'c');
      await host.runs(usingA(c1));
    },
    [a1],
  ),
);

const refused = app('bad', '2');
const refusals: Record<string, (host: Scene) => Promise<void>> = {
  'as a part': async (host) => {
    host.release(refused);
    await host.fails(refused);
  },
  'and not rolled back': async (host) => {
    host.release(refused);
    await host.fails(refused);
    host.release(app('1'), { revision: 1, gate: { keepOut: ['app'] } });
    await host.fails(app('1'));
  },
  'by version 0.3': async (host) => {
    host.revise(...base.with(2, refused));
    await host.fails(refused);
    await settle(host);
    const path = convergePaths(dataDir).state;
    const state = JSON.parse(host.machine.disk.text(path) ?? '');
    state.failed.services = state.running.since = undefined;
    host.machine.disk.writeFile(path, JSON.stringify(state));
    host.kill();
    await settle(host);
  },
};
for (const [how, refuse] of Object.entries(refusals))
  t.test(
    `a version that was refused ${how} stays as it is beside other releases`,
    scene(async (host) => {
      await refuse(host);
      const standing = () =>
        JSON.stringify([host.of('app'), host.converger.inForce().kept?.refused, host.converger.draining()]);
      const before = standing();
      host.check('it is drained', host.converger.draining().includes('app'));
      host.trace.length = 0;
      host.release(b2);
      host.release(plain('a', 'bad'));
      await host.runs(b2);
      await host.fails(plain('a', 'bad'));
      host.check('the other failure is undone', host.of('a').failure?.undone);
      host.release(a2);
      await host.runs(a2);
      host.check(
        'nothing has changed',
        standing() === before && !host.trace.some((line) => / app\b/.test(line)),
      );
      host.release(app('3', '2'));
      await host.runs(app('3', '2'));
      host.check(
        'a good version ends it',
        !host.converger.inForce().kept && !host.converger.report().failure,
      );
    }),
  );

t.test(
  "a refused version checks its port on other nodes, also after the agent's restart",
  scene(
    async (host) => {
      const isChecked = () => host.checked[0]['app']?.includes(80);
      host.release(refused);
      await host.fails(refused);
      // In a cluster, the node's own tag `ref` changes.
      host.changePeers({});
      await host.expect('the port', isChecked);
      host.checked = [{}];
      host.kill();
      await host.expect('the port again', isChecked);
      host.release(app('3', '2'));
      await host.expect('the end of the checks', () => !isChecked());
    },
    [app('1')],
  ),
);

t.test(
  'a second copy is stopped if its journal is lost',
  scene(async (host) => {
    const isRunning = () => host.machine.units.get('app-copy')?.state === 'active';
    host.changePeers({ two: 'a:h,b:h' });
    host.hanging.add('health app-copy');
    host.release(app('2'));
    await host.expect('the copy', isRunning);
    host.kill();
    host.machine.disk.rm(convergePaths(dataDir).workers, { recursive: true, force: true });
    // Its steps were applied again.
    host.machine.disk.writeFile('/srv/app.version', '1');
    host.release(app('1'));
    await host.expect('the end of the copy', () => !isRunning());
  }),
);

t.test(
  'the drift of another service is neither repaired nor forgotten',
  scene(async (host) => {
    const hasDrift = () => host.converger.report().drifts?.found?.some(({ service }) => service === 'b');
    host.machine.disk.writeFile('/srv/b.conf', 'edited');
    await host.expect('the drift', hasDrift);
    host.offer(manifestOf(2, ...base.with(0, a2)));
    await host.runs(a2);
    host.check('b is untouched', hasDrift() && host.machine.filesOf('b').conf === 'edited');
    void host.converger.repair('b');
    await host.expect('the repair', () => !hasDrift());
  }),
);
