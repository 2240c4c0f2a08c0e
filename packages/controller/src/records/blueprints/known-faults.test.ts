import { builtinBlueprintsDir, createBlueprintSet, loadBlueprints, parseSpec } from '@shoal/common';
import t from 'tap';
import { faultNotices } from './known-faults.js';

const shipped = await loadBlueprints([builtinBlueprintsDir()]);

/** Only name and version decide, so the newest content stands in for that of other versions. */
function noticesOf(blueprint: string) {
  const [name, pinned] = blueprint.split('@');
  const named = shipped.list().filter((one) => one.name === name);
  const blueprints = createBlueprintSet(named.map((one) => ({ ...one, version: pinned ?? one.version })));
  const services = { web: { blueprint, nodes: 'all' } };
  return faultNotices({ spec: parseSpec(JSON.stringify({ cluster: 'c', services }), 'c.yaml'), blueprints });
}

t.test('only blueprint versions with a known fault give a notice', async (t) => {
  t.match(noticesOf('nginx@1.4.0'), [{ text: /^web uses nginx@1.4.0, .*logrotate.* Remove @1.4.0 / }]);
  t.match(noticesOf('keycloak@1.0.0'), [{ text: /new groups.*device flow.*mail server/ }]);
  t.match(noticesOf('krakend@1.4.0'), [{ text: /0 or below 1.*per `every`.*max_rate: 0/ }]);
  t.match(noticesOf('postgresql@1.1.0'), [{ text: /lose confirmed writes/ }]);
  t.notMatch(noticesOf('nginx@1.0.0')[0]?.text ?? '', 'logrotate');
  t.same(
    shipped.list().flatMap(({ name }) => noticesOf(name)),
    [],
    'the newest versions have none',
  );
});
