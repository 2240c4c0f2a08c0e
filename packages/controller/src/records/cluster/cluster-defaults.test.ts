import t from 'tap';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { ClusterDefaults } from './cluster-defaults.js';

t.test('an older cluster turns on safer defaults one by one, and controller.yaml wins', async (t) => {
  const store = new MemoryStore();
  await store.transact({ writes: [putJson(keys.cluster, { id: 'c', unconfirmed: 'stop' })] });
  const defaults = new ClusterDefaults(store, { parallelRollouts: 3 });
  await defaults.load();
  const named = (wanted: string) =>
    defaults.list().defaults.flatMap(({ name, state }) => (state === wanted ? name : []));
  t.same([named('on'), named('fixed')], [['apply.unconfirmed'], ['apply.parallelRollouts']]);
  t.same([defaults.get('keepBlueprints'), defaults.get('brokenAnswers')], [false, 'warn']);

  await t.rejects(defaults.enable(['apply.keepBlueprint']), { message: /apply.keepBlueprints/ });
  await defaults.enable(['apply.keepBlueprints', 'apply.parallelRollouts']);
  t.same([defaults.get('keepBlueprints'), defaults.get('parallelRollouts')], [true, 3]);
  t.has((await getJson(store, keys.cluster))?.value, { id: 'c', unconfirmed: 'stop', keepBlueprints: true });
  t.ok(named('off').includes('network.privateAddresses'));
});
