import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { ClusterDefaults } from './cluster-defaults.js';

const notOn = async (defaults: ClusterDefaults): Promise<string[]> =>
  (await defaults.list()).defaults.flatMap(({ name, state, value }) =>
    state === 'on' ? [] : `${name} ${state} ${value}`,
  );

t.test('what an operator has set overrides a default', async (t) => {
  const configured = { parallelRollouts: 3 };
  const defaults = new ClusterDefaults({
    store: new MemoryStore(),
    configured,
    specified: async () => false,
  });
  await defaults.load();
  t.has(defaults.apply, { parallelRollouts: 3, keepBlueprints: true, brokenAnswers: 'stop' });
  t.same(await notOn(defaults), ['apply.parallelRollouts fixed 3', 'network.privateAddresses fixed false']);
});

t.test('private addresses that a migration has left off are turned on by their name', async (t) => {
  const deps = { store: new MemoryStore(), configured: {}, specified: async () => undefined };
  await deps.store.transact({ writes: [putJson(keys.privateAddressesOff, true)] });
  const defaults = new ClusterDefaults(deps);
  await defaults.load();
  await t.rejects(defaults.enable(['apply.keepBlueprint']), { message: /apply.keepBlueprints/ });
  await defaults.enable(['apply.keepBlueprints']);
  t.same(await notOn(defaults), ['network.privateAddresses off false']);
  await defaults.enable(['network.privateAddresses']);
  t.equal(defaults.privateAddresses, true);
  const next = new ClusterDefaults(deps);
  await next.load();
  t.same(await notOn(next), [], 'for the next leader too');
});
