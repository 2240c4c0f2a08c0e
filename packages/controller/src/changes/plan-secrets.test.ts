import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import t from 'tap';
import { planSecrets } from './plan-secrets.js';

t.test("a new value for a database's password is only warned about if it is in use", async (t) => {
  const databases = { shop: { password: { secret: 'a' }, secondPassword: { secret: 'b' } } };
  const services = {
    db: { blueprint: 'postgresql', nodes: ['n1'], params: { databases } },
    shop: { blueprint: 'app', nodes: ['n1'], params: { environment: { PASSWORD: { secret: 'a' } } } },
  };
  const [spec, blueprints] = [{ cluster: 'c', services }, await loadBlueprints([builtinBlueprintsDir()])];
  const warnings = async (before: Record<string, string>) =>
    (await planSecrets(spec, blueprints, { newest: () => '2' }, before, new Set())).warnings;
  t.match(await warnings({ a: '1', b: '2' }), [/from shop to db will fail/]);
  t.same(await warnings({ a: '2', b: '1' }), []);
});
