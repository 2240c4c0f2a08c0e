import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints } from '../../index.js';
import { defaultPorts, takenPorts } from './ports.js';

t.test('the default ports are those of the blueprints', async (t) => {
  const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
  for (const [name, ports] of Object.entries(defaultPorts))
    for (const [key, port] of Object.entries(ports))
      t.equal(blueprints.get(name)?.parameters[key]?.default, port, `${name}: ${key}`);
});

t.test('a pinned version has them too, and a small number in an address is no port', async (t) => {
  const params = { listenPort: '81', trustedProxies: ['10.0.0.80'] };
  t.same(takenPorts([{ blueprint: 'haproxy@1.5.0', nodes: 'all', params }]), new Set([443, 9180, 81]));
});
