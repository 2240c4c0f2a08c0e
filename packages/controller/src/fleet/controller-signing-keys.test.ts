import { type KeySetContent, keySetForNode, openWithKey } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, ended, fixture, options } from '../controller.test.support.js';
import { refusal } from '../people/access/access.test.support.js';
import { Scene } from '../recovery/scene.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';

let aheadMs = 0;
const controller = await startController({ ...options(fixture(t)), now: () => Date.now() + aheadMs });
t.teardown(() => controller.stop());
const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
const { specChanges, signingKeys, timeline } = controller.parts;

/** The declarations are on line 2. Each service runs on the node with its name, and is on a line of its own. */
function specOf(
  declared: string,
  services: Readonly<Record<string, string>> = {},
): { spec: string; file: string } {
  const lines = Object.entries(services).map(
    ([name, body]) => `  ${name}: { blueprint: web, nodes: [${name}], params: { body: ${body} } },`,
  );
  return {
    spec: ['cluster: shoal', `signingKeys: { ${declared} }`, 'services: {', ...lines, '  }'].join('\n'),
    file: 'cluster.yaml',
  };
}

async function apply(text: ReturnType<typeof specOf>, actor = admin): Promise<void> {
  await ended(
    controller,
    (await specChanges.apply({ ...text, reason: '', confirmed: true }, actor)).revision,
  );
}

const [signs, validates] = ['{ signingKey: login }', '{ signingKey: login, public: true }'];

t.test('mistakes in a spec are refused with their position, and create nothing', async (t) => {
  const mistakes: [string, RegExp][] = [
    ['logon: {}', /:4:\d+: unknown signing key "login"; declare it in the spec/],
    ['login: { rotateEvery: 5m }', /:2:\d+: .*hours or days/],
    ['login: { algorithm: HS256 }', /:2:\d+: .*RS256/],
    ['login: { cacheTime: soon }', /:2:\d+: .*a length of time/],
    ['login: { rotateEvery: 1h, tokenLifetime: 7d }', /:2:\d+: .*more than 24 keys/],
  ];
  for (const [declared, message] of mistakes)
    await t.rejects(apply(specOf(declared, { a: signs })), { message });
  t.strictSame(signingKeys.list(), []);
});

t.test('a set is stored with its revision, also if only the set is missing', async (t) => {
  const scene = await Scene.create(t);
  const { rollouts, keySetStore } = scene.parts;
  const { spec } = specOf('login: { algorithm: ES256 }');
  const commits = t.capture(rollouts, 'commit', () => Promise.reject(new Error('refused')));
  await t.rejects(scene.apply(spec), { message: 'refused' });
  commits.restore();
  await keySetStore.load();
  t.strictSame(keySetStore.list(), []);
  await scene.apply(spec);
  await keySetStore.remove('login');
  await scene.apply(spec);
  t.match(keySetStore.get('login'), { serial: 1 });
  const { latest } = rollouts.versions;
  await scene.apply(spec);
  t.equal(rollouts.versions.latest, latest, 'now nothing is missing');
});

t.test('only nodes that sign get private keys', async (t) => {
  await apply(specOf('login: {}', { a: signs, b: validates }));
  const { clusterId } = await controller.parts.status.view();
  const privateKeysOf = ({ received, identity: { node, keyPem } }: FakeAgent): string[] =>
    received
      .flatMap(({ supply }) => supply?.keySets ?? [])
      .map(({ name, version, sealed }) =>
        openWithKey(sealed, keyPem, keySetForNode(clusterId, node, name, version), ''),
      )
      .flatMap((text) => (JSON.parse(text) as KeySetContent).keys.map(({ privateKey }) => privateKey));
  t.match(privateKeysOf(a), [/BEGIN PRIVATE KEY/]);
  t.strictSame(privateKeysOf(b), ['']);
});

t.test('a scope gets neither private keys nor a say in the settings', async (t) => {
  const scoped = { ...admin, name: 'bea', scope: { services: ['b'] } };
  await t.rejects(apply(specOf('login: {}', { a: signs, b: signs }), scoped), {
    message: /private keys of signing key login/,
  });
  await t.rejects(apply(specOf('login: { cacheTime: 1s }', { a: signs, b: validates }), scoped), {
    message: /the cluster's signing keys/,
  });
});

t.test('the schedule starts a rotation, and an offline node that holds it up is named', async (t) => {
  await apply(specOf('login: { rotateEvery: 1h }', { a: signs, b: validates }));
  aheadMs = 3_600_000;
  b.disconnect();
  await until('the new key', () => signingKeys.get('login').keys.length === 2);
  t.match(signingKeys.get('login'), {
    keys: [{}, { state: 'next', createdBy: 'controller' }],
    waitsFor: ['a', 'b'],
  });
  t.match(await signingKeys.rotate({ name: 'login' }, admin), { keys: { length: 2 } }, 'a request joins it');
  await until('the notice', async () =>
    (await controller.parts.status.view()).notices.some(({ text }) =>
      /login waits for b: b is offline/.test(text),
    ),
  );
  await until('the event', async () =>
    /controller published the new key/.test(JSON.stringify(await timeline.list({}, 100))),
  );
});

t.test('a restored controller takes over the keys that were created after its backup', async (t) => {
  const scene = await Scene.create(t);
  await scene.apply(specOf('login: {}').spec);
  await t.rejects(scene.parts.signingKeys.remove('login', admin), refusal('signing-key-in-use'));
  await scene.backUp();
  await scene.connect('a', 'b');
  const { jwks } = await scene.parts.signingKeys.rotate({ name: 'login', now: true }, admin);
  await scene.checkpointed();
  await scene.restore();
  await scene.parts.signingKeys.rotate({ name: 'login' }, admin);
  await scene.connect('a', 'b');
  t.same((await scene.parts.recovery.view()).newer?.changes, ['Signing key login was rotated']);
  await scene.parts.recovery.decide('apply', admin);
  t.equal(scene.parts.signingKeys.get('login').jwks, jwks);
});
