import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { DamagedNode } from './damaged-node.js';

// A real agent is killed, its files are damaged, and it starts again. Its services must not notice.

t.setTimeout(3_000_000);
const n1 = await DamagedNode.create(t);
const patiently = { timeout: 400_000 };

/** Each has a copy. */
const mirrored = [
  'converge/state.json',
  'converge/secrets.json',
  'secrets.key',
  'converge/certificates',
  'members.json',
  'node-list.json',
  'lease.json',
  'converge/drift.json',
  'bans.json',
  'task.json',
  'identity.json',
  'run/app.pid',
];
const single = /^(checkpoint\.(mark|copy)|spool\/.*\.segment|run\/.*\.position)$/;
/** The agent writes these again, or they are the services' own. */
const derived = /^(lock$|certificates\/|services\/|run\/.*\.out$)|\.tmp$/;

const earlier = new Map<string, string>();
const damages: Record<string, (name: string) => string> = {
  empty: () => '',
  'cut short': (name) => n1.read(name).slice(0, 15),
  outdated: (name) => (earlier.get(name) ?? n1.read(name)).replace(/("serial": ?)\d+/, '$11'),
};

const files = (): string[] =>
  readdirSync(n1.path(''), { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(n1.path(name), { throwIfNoEntry: false })?.isFile(),
  );
const pooled = (nodes: string) =>
  until(
    `the pool ${nodes}`,
    () => ['.', '../n2'].every((node) => n1.read(`${node}/services/pool/nodes`) === nodes),
    { retryErrors: true },
  );
const announced = async (): Promise<void> => {
  const { runningRevision } = (await n1.status()).report;
  const tags = () => JSON.parse(n1.read('members.json')).members[0].tags;
  await until('its saved tags', () => tags().rev === `${runningRevision}` && tags().drain === 'idle');
};

function lose(name: string): void {
  n1.write(`${name}.copy`, n1.read(name).slice(0, 30));
  n1.write(name, '');
}

/** Restarts the agent with damaged files, and checks that it reports each of `names`. */
async function restart(t: Test, names: readonly string[], damage: () => void): Promise<void> {
  await n1.kill();
  for (const name of files()) if (/\.(damaged|lost)$/.test(name)) rmSync(n1.path(name));
  damage();
  await n1.start();
  const { damagedFiles = [] } = await n1.status();
  t.same(
    names.filter((name) => !damagedFiles.join().includes(`${n1.path(name)} was damaged`)),
    [],
    'reported',
  );
}

/** The agent saves the members two seconds after it has met them. By then it has rendered its services. */
async function rejoined(): Promise<void> {
  const before = n1.read('members.json');
  await until('n1 in the gossip', () => n1.read('members.json') !== before);
}

async function survives(
  t: Test,
  hasController: boolean,
  names: readonly string[],
  damage: () => void,
): Promise<void> {
  if (!hasController) await n1.stopController();
  const [before, { lease }] = [await n1.traces(), await n1.status()];
  await restart(t, names, damage);
  await rejoined();
  if (!hasController) {
    t.same(await n1.traces(), before, 'nothing changes without the controller');
    t.equal(
      (await n1.status()).lease.expiresAt,
      existsSync(n1.path('lease.json.lost')) ? null : lease.expiresAt,
    );
    await n1.startController();
  }
  await n1.recovered();
  t.match((await n1.controller?.parts.status.view())?.warnings.join(), /On node n1, \S+ was damaged/);
  t.same(await n1.traces(), before, 'nothing changes in the recovery');
}

await t.test('every file of a node in use is in the table', { ...patiently, bail: true }, async (t) => {
  n1.write('../password', 'correct horse 7731');
  for (const name of ['old', 'new']) await n1.shoal('secret', 'set', name, '--file', 'password');
  await n1.shoal('certificate', 'add', 'own', '--cluster', '--host', 'app.internal');
  await n1.shoal('ban', 'add', '192.0.2.7');
  await n1.apply({ secret: 'old' });
  for (const name of files()) if (mirrored.includes(name)) earlier.set(name, n1.read(name));
  await n1.agents.start(2, n1.token);
  await pooled('n1 n2 ');
  n1.write('services/pool/tls', 'drift');
  await until('the drift', () => existsSync(n1.path('converge/drift.json')));
  await n1.shoal('certificate', 'renew', 'own');
  await n1.apply({ secret: 'new' });
  await n1.shoal('service', 'restart', 'app', 'n1');
  await n1.shoal('service', 'stop', 'idle', 'n1');
  await n1.recovered();
  await pooled('n1 n2 ');
  await announced();
  await until('a checkpoint', () => existsSync(n1.path('checkpoint.mark')));
  t.same(
    files()
      .filter((name) => !single.test(name) && !derived.test(name))
      .sort(),
    mirrored.flatMap((name) => [name, `${name}.copy`]).sort(),
  );
});

for (const hasController of [false, true]) {
  const when = `${hasController ? 'with' : 'without'} the controller`;
  for (const [kind, damage] of Object.entries(damages)) {
    await t.test(`each file is ${kind}, ${when}`, patiently, async (t) => {
      // The key never changes. Only the controller can tell that a checkpoint's copy is incomplete.
      const restored = mirrored.filter((name) => kind !== 'outdated' || name !== 'secrets.key');
      const others = files().filter(
        (name) => single.test(name) && (kind === 'empty' || name !== 'checkpoint.copy'),
      );
      const names = kind === 'outdated' ? restored : [...restored, ...others];
      const bad = new Map([...names, 'lock'].map((name) => [name, damage(name)]));
      await survives(t, hasController, names, () => {
        for (const [name, text] of bad) n1.write(name, text);
      });
      t.same(
        restored.filter((name) => n1.read(`${name}.damaged`) !== bad.get(name)),
        [],
        'set aside',
      );
    });
  }
  for (const name of mirrored.slice(0, mirrored.indexOf('converge/drift.json')))
    await t.test(`${name} is lost with its copy, ${when}`, patiently, (t) =>
      survives(t, hasController, [name], () => lose(name)),
    );
}

await t.test('drift, bans and the last maintenance task are lost with their copies', patiently, async (t) => {
  const names = ['converge/drift.json', 'bans.json', 'task.json'];
  await survives(t, false, names, () => names.forEach(lose));
  await until('the ban', async () =>
    (await n1.shoal('ban', 'ls', '--local', n1.path(''))).includes('192.0.2.7'),
  );
  t.match(await n1.shoal('status', '--local', n1.path('')), /warning +\S+bans.json was damaged/);
});

await t.test('the state and its copy are both from an earlier revision', patiently, async (t) => {
  const name = 'converge/state.json';
  await announced();
  await survives(t, false, [name], () => {
    for (const file of [name, `${name}.copy`]) n1.write(file, earlier.get(name) ?? '');
  });
});

await t.test('without its node list, a node admits no new member to a pool', patiently, async (t) => {
  await n1.kill();
  await n1.agents.start(3, n1.token);
  await until('n3 in the pool of n2', () => n1.read('../n2/services/pool/nodes').includes('n3'));
  await n1.stopController();
  await restart(t, ['node-list.json'], () => lose('node-list.json'));
  await rejoined();
  t.match(await n1.status(), { members: { alive: 3 }, pools: { nodes: 2 } });
  t.equal(n1.read('services/pool/nodes'), 'n1 n2 ');
  await n1.startController();
  await pooled('n1 n2 n3 ');
});

const [begin, journal] = [
  'converge/side-attempts/app.part/attempt.json',
  'converge/side-attempts/app.part/journal',
];
for (const [kind, names, damage] of [
  ['an empty journal', [begin, journal], (name: string) => n1.write(name, '')],
  [
    'a journal that is cut short',
    [begin, journal],
    (name: string) => n1.write(name, n1.read(name).slice(0, -9)),
  ],
  ['a lost journal', [begin], lose],
  ['a lost state', ['converge/state.json'], lose],
] as const) {
  await t.test(
    `a change that is interrupted ends with one restart, despite ${kind}`,
    patiently,
    async (t) => {
      const [app, idle] = ['app', 'idle'].map((name) => n1.read(`services/${name}/starts`));
      n1.write('services/app/hold', '');
      const applied = n1.apply(kind);
      await until('the step', () => n1.read(`${journal}.copy`).includes('"kind":"command"'), {
        retryErrors: true,
      });
      await restart(t, names, () => {
        names.forEach(damage);
        rmSync(n1.path('services/app/hold'));
      });
      await applied;
      await n1.recovered();
      await announced();
      t.match(n1.read('services/app/starts'), new RegExp(`^${app}\\d+ $`));
      t.equal(n1.read('services/idle/starts'), idle);
    },
  );
}

await t.test(
  'a bad revision that meets a lost state is rolled back, and the service runs',
  patiently,
  async (t) => {
    await n1.kill();
    await n1.apply('broken', '--no-wait');
    await restart(t, ['converge/state.json'], () => lose('converge/state.json'));
    await until('the failure', () => n1.controller?.parts.rollouts.current.at(-1)?.status === 'failed', {
      intervalMs: 200,
    });
    t.match(await n1.traces(), { answers: [200] });
    await n1.apply('mended');
    await n1.recovered();
    await pooled('n1 n2 n3 ');
  },
);

await t.test(
  'a node that has lost its identity keeps serving, and says how to enroll it again',
  patiently,
  async (t) => {
    const [before, starts] = [await n1.traces(), n1.read('services/app/starts')];
    await restart(t, ['identity.json'], () => lose('identity.json'));
    await until(
      'n2 to miss it',
      async () =>
        (await n1.agents.members('n2')).some(({ name, state }) => name === 'n1' && state === 'dead'),
      { intervalMs: 200 },
    );
    t.match(await n1.shoal('status', '--local', n1.path('')), /lost its identity.*shoal node rm n1/);
    t.same(await n1.traces(), before);
    await n1.shoal('node', 'rm', 'n1');
    await n1.kill();
    n1.token = (await n1.shoal('token', 'create')).trim();
    await n1.start();
    await n1.recovered();
    t.equal(n1.read('services/app/starts'), starts);
  },
);

await t.test('a removed node keeps none of its private keys', patiently, async (t) => {
  await restart(t, ['identity.json'], () => n1.write('identity.json', n1.read('identity.json').slice(0, -9)));
  await n1.recovered();
  t.match(n1.read('identity.json.damaged'), 'PRIVATE KEY');
  await n1.shoal('node', 'rm', 'n1');
  await until('the removal', () => !existsSync(n1.path('identity.json')));
  t.same(
    files().filter((name) => /identity|enrolling/.test(name)),
    [],
  );
});
