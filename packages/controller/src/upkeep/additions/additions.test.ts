import { once } from 'node:events';
import { type AddHostResult, type AdditionView, type HostCheckView, ShoalError } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { ann, createScene } from './additions.test.support.js';
import type { HostAccess } from './ssh-tools.js';
import { readHostList, withoutPassword } from './targets.js';
import type { HostTools } from './work.js';

const skip = needs('sshd');
type Fault =
  'offline' | 'full' | 'apt' | 'unhealthy' | 'slow' | 'slow-service' | 'slow-deletion' | 'no-packages';

const fingerprint = `SHA256:${'a'.repeat(43)}`;
const proxy = { url: 'http://proxy.example:3128', user: 'ops', password: 'sesame seed' };
const statuses = ({ hosts }: AdditionView) => hosts.map(({ status, access }) => `${status} ${access}`);

function checkOf(name: string, ready: boolean): HostCheckView {
  const full = {
    topic: 'disk',
    status: 'problem',
    text: 'The disk is full',
    remedy: 'Free some space',
  } as const;
  const findings = ready ? [] : [full];
  return {
    name,
    ready,
    findings,
    site: 'default',
    member: false,
    system: null,
    controller: null,
    address: null,
    adoptable: [],
  };
}

function resultOf(host: string, fault: Fault | undefined): AddHostResult {
  const outcome = fault === 'apt' || fault === 'unhealthy' ? 'failed' : 'added';
  return { host, outcome, step: fault === 'apt' ? 'install' : 'serve', message: fault ?? '', elapsedMs: 1 };
}

function fakeTools(faults: Map<string, Fault>, calls: string[], { signal }: HostAccess): HostTools {
  const reach = (what: string, name: string) => {
    if (faults.get(name) === 'offline') throw new ShoalError('ssh-unreachable', 'No answer');
    calls.push(`${what} ${name}`);
    return faults.get(name);
  };
  return {
    async scan({ name }) {
      reach('scan', name);
      return { type: 'ssh-ed25519', fingerprint, line: name };
    },
    check: async (hosts) =>
      hosts.map(({ target: { name } }) => checkOf(name, reach('check', name) !== 'full')),
    install: (hosts, onEvent) =>
      Promise.all(
        hosts.map(async ({ target: { name: host } }) => {
          const fault = reach('install', host);
          if (fault === 'no-packages') throw new Error('No packages');
          for (let n = 0; n < 150; n += 1)
            onEvent({ type: 'output', host, step: 'install', line: `${n} ${'x'.repeat(999)}` });
          if (fault === 'slow-service')
            onEvent({ type: 'step', host, step: 'join', state: 'done', text: '' });
          if (fault === 'slow' || fault === 'slow-service') await once(signal, 'abort');
          onEvent({ type: 'result', ...resultOf(host, fault) });
          return resultOf(host, fault);
        }),
      ),
    async deleteKey({ target }) {
      if (reach('delete', target.name) === 'slow-deletion') await once(signal, 'abort');
    },
  };
}

/** An addition of the hosts `a` and `b`. */
async function begin(t: Test, given: Record<string, Fault> = {}) {
  const faults = new Map(Object.entries(given));
  const calls: string[] = [];
  const accesses: HostAccess[] = [];
  const scene = await createScene(t, (access) => {
    accesses.push(access);
    return fakeTools(faults, calls, access);
  });
  await scene.additions.create([{ host: 'a' }, { host: 'b' }], ann, proxy);
  await scene.reaches('waiting');
  const install = async () => {
    await scene.confirmAll();
    await scene.additions.install({ id: 1, sudoPassword: 'open sesame' }, ann);
  };
  return { scene, faults, calls, accesses, install };
}

t.test('only hosts with a confirmed key get a login', { skip }, async (t) => {
  const { scene, calls } = await begin(t);
  const confirm = (name: string, shown: string) =>
    scene.additions.check({ id: 1, confirm: [{ name, fingerprint: shown }] }, ann);
  await t.rejects(scene.additions.install({ id: 1 }, ann), {
    name: 'ShoalError',
    reason: 'addition-not-ready',
  });
  await t.rejects(confirm('a', 'SHA256:other'), { name: 'ShoalError', reason: 'addition-fingerprint-wrong' });
  await t.rejects(confirm('c', fingerprint), { name: 'ShoalError', reason: 'addition-unknown' });
  await confirm('a', fingerprint);
  await scene.reaches('waiting');
  await scene.additions.cancel(1);
  t.same(statuses(await scene.reaches('canceled')), ['ready deleted', 'unconfirmed left']);
  t.same(calls, ['scan a', 'scan b', 'scan b', 'check a', 'delete a']);
  await t.rejects(confirm('b', fingerprint), { name: 'ShoalError', reason: 'addition-ended' });

  await scene.additions.create(
    [
      { host: 'c', fingerprint },
      { host: 'd', fingerprint: fingerprint.replace('a', 'b') },
    ],
    ann,
  );
  t.match((await scene.reaches('waiting', 2)).hosts, [
    { status: 'ready' },
    { hostKey: null, problem: { text: /but the list has/ } },
  ]);
});

t.test('a host is added after a failed check and a failed installation', { skip }, async (t) => {
  const { scene, faults, calls, install } = await begin(t, { b: 'full' });
  await install();
  t.same(statuses(await scene.reaches('waiting')), ['added deleted', 'blocked needed']);
  for (const [fault, text] of [
    ['apt', 'apt'],
    ['no-packages', 'No packages'],
  ] as const) {
    faults.set('b', fault);
    await install();
    t.match((await scene.reaches('waiting')).hosts[1], { status: 'failed', problem: { text } });
  }
  faults.set('b', 'unhealthy');
  await scene.additions.install({ id: 1 }, ann);
  t.match((await scene.reaches('finished')).hosts[1], {
    status: 'added',
    access: 'deleted',
    problem: { text: 'unhealthy' },
  });
  t.same(
    calls.filter((call) => call.endsWith(' a')),
    ['scan a', 'check a', 'install a', 'delete a'],
  );
  t.same(
    [...scene.events.slice(0, 2), scene.events.at(-1)],
    ['ann started adding a', "Addition 1 couldn't add b", 'Addition 1 finished: 2 of 2 added'],
  );
  t.match(await scene.stored(), /"sealedKey":null.*addition\.end/s);
});

t.test('a restart continues the work and its bounded output, without stored secrets', { skip }, async (t) => {
  const { scene, faults, calls, accesses, install } = await begin(t, { b: 'slow' });
  await install();
  await until('a to be added', () => scene.additions.get(1).added === 1);
  t.match(scene.additions.get(1).hosts[1]?.progress, { step: 'install', text: /^149 / });
  await t.rejects(scene.additions.install({ id: 1 }, ann), { name: 'ShoalError', reason: 'addition-busy' });
  const before = accesses.at(-1);
  t.match([before?.sudoPassword, before?.privateKey()], ['open sesame', /PRIVATE KEY/]);
  t.notMatch(await scene.stored(), /sesame|PRIVATE KEY/);
  t.notMatch(JSON.stringify(scene.additions.get(1)), /sesame|PRIVATE KEY|sealed/);
  faults.clear();
  await scene.restart();
  await scene.reaches('finished');
  t.same(calls.slice(4), ['install a', 'install b', 'install b', 'delete a', 'delete b']);
  t.equal(accesses.filter(({ sudoPassword }) => sudoPassword !== undefined).length, 1);
  t.same(accesses.at(-1)?.proxy(), proxy);
  t.notMatch(await scene.stored(), /sealedProxy/);
  const lines = await scene.additions.output(1, 'b');
  t.match([lines.length, lines[0]?.text.length, lines[0]?.text], [200, 300, /^100 /]);
});

t.test('a host loses the key when it has joined, and never needs it again', { skip }, async (t) => {
  const { scene, faults, calls, install } = await begin(t, { a: 'slow-service', b: 'slow' });
  await install();
  await until('the deletion', () => scene.additions.get(1).hosts[0]?.access === 'deleted');
  t.same(statuses(scene.additions.get(1)), ['installing deleted', 'installing needed']);
  faults.set('b', 'no-packages');
  await scene.restart();
  t.same(statuses(await scene.reaches('waiting')), ['added deleted', 'failed needed']);
  t.same(
    calls.filter((call) => call.startsWith('delete')),
    ['delete a'],
  );
});

t.test('canceling stops installations, and keeps what has joined', { skip }, async (t) => {
  const { scene, install } = await begin(t, { a: 'slow-service', b: 'slow' });
  await install();
  await until('a to join', () => scene.additions.get(1).hosts[0]?.progress?.step === 'join');
  await scene.additions.cancel(1);
  t.same(statuses(await scene.reaches('canceled')), ['added deleted', 'failed deleted']);
  t.match(await scene.additions.cancel(1), { state: 'canceled', allowCommand: null });
});

t.test('a key that is deleted during a cancellation counts as deleted', { skip }, async (t) => {
  const { scene, calls, install } = await begin(t, { a: 'slow-deletion', b: 'full' });
  await install();
  await until('the deletion', () => calls.includes('delete a'));
  await scene.additions.cancel(1);
  t.same(statuses(await scene.reaches('canceled')), ['added deleted', 'blocked deleted']);
});

t.test('an addition expires, and reports where its key is left', { skip }, async (t) => {
  const { scene, faults } = await begin(t);
  scene.now = (await scene.confirmAll()).expiresAt;
  faults.set('b', 'offline');
  t.match((await scene.reaches('expired')).hosts, [
    { access: 'deleted' },
    { access: 'left', accessProblem: 'No answer' },
  ]);
  t.same(scene.events, ['Addition 1 expired: 0 of 2 added; its key may be left on b']);
  t.match(await scene.stored(), /"sealedKey":null/);
});

t.test('a restored addition is canceled, once the controller may act', { skip }, async (t) => {
  const { scene, accesses, calls, install } = await begin(t, { a: 'slow', b: 'slow' });
  await install();
  await until('the installation', () => calls.includes('install b'));
  await scene.store.transact({ writes: [putJson(keys.restored, {})] });
  scene.isPaused = true;
  accesses.length = 0;
  await scene.restart();
  t.equal(accesses.length, 0);
  scene.isPaused = false;
  await scene.reaches('canceled');
  t.same(calls.slice(6), ['delete a', 'delete b']);
});

t.test('5 additions can be open, and 20 are kept', { skip }, async (t) => {
  const { scene, install } = await begin(t);
  const create = (host: string) => scene.additions.create([{ host }], ann);
  await t.rejects(create('a'), { message: 'a is already part of addition 1' });
  await install();
  await scene.reaches('finished');
  for (let id = 2; id <= 22; id += 1) {
    await create(`h${id}`);
    await scene.reaches('waiting', id);
    if (id <= 5 || id === 22) continue;
    await scene.additions.cancel(id);
    await scene.reaches('canceled', id);
  }
  await t.rejects(create('more'), { name: 'ShoalError', reason: 'addition-limit' });
  t.same(
    scene.additions
      .list()
      .slice(15)
      .map(({ id }) => id),
    [7, 5, 4, 3, 2],
  );
  t.notMatch(await scene.stored(), /addition-output/);
});

t.test('invalid hosts and a missing client are refused', async (t) => {
  const { additions } = await createScene(t, (access) => fakeTools(new Map(), [], access));
  for (const bad of [
    { host: '-v' },
    { host: 'b', user: 'two words' },
    { host: 'b', name: 'a' },
    { host: 'b', name: 'b/c' },
  ])
    await t.rejects(additions.create([{ host: 'a' }, bad], ann), {
      code: 'invalid_input',
      message: /^Host 2: /,
    });
  t.intercept(process, 'env', { value: { PATH: t.testdir() } });
  await t.rejects(additions.create([{ host: 'a' }], ann), {
    message: /OpenSSH client/,
    hint: /openssh-client/,
  });
  t.same(additions.list(), []);
});

t.test('a password in an address is kept out of the audit log', async (t) => {
  const typed = { name: 'ops:p@ss@a', host: 'ssh://ops:pass@a:22', user: 'ops:pass', port: 22 };
  t.same(withoutPassword(typed), {
    name: 'ops:...@a',
    host: 'ssh://ops:...@a:22',
    user: 'ops:...',
    port: 22,
  });
});

t.test('lists are decoded and limited', async (t) => {
  const sheet = Buffer.from(
    '\ufeffNew servers;;\r\nName;Address;User;Rack\r\nweb-4;web-4.test;ops;7\r\n',
    'utf16le',
  );
  t.same(await readHostList(sheet), {
    hosts: [{ name: 'web-4', host: 'web-4.test', user: 'ops' }],
    warnings: ['The list: ignored columns: Rack'],
  });
  const many = Array.from({ length: 101 }, (_, n) => `web-${n}\n`).join('');
  await t.rejects(readHostList(Buffer.from(many)), /has 101 hosts/);
  await t.rejects(readHostList(Buffer.alloc(300_000, 'a')), /larger than 256 KiB/);
  await t.rejects(readHostList(Buffer.of(0x50, 0x4b, 3, 4, 0, 0xff), 'hosts.xlsx'), /hosts\.xlsx/);
});

t.test('a wrong proxy is refused, without repeating its password', { skip }, async (t) => {
  const { scene } = await begin(t);
  for (const wrong of [
    { url: 'http://ops:sesame@proxy' },
    { url: 'proxy' },
    { password: '' },
    { except: ['a b'] },
  ])
    await t.rejects(scene.additions.create([{ host: 'c' }], ann, { ...proxy, ...wrong }), {
      name: 'ShoalError',
      message: /^(?!.*sesame).*proxy/,
    });
});
