import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { parseSpec } from '../spec/parse-spec.js';
import { checkSpec } from './check-spec.js';

t.test('a standalone host creates nothing, and accepts secrets that exist', async (t) => {
  const check = (create: string) => {
    const text = `cluster: local\nservices: {}\ncreate: { ${create} }`;
    const secrets = { names: ['there'], howToSet: () => 'add it to the file' };
    const blueprints = { get: () => undefined, list: () => [] };
    return checkSpec(
      parseSpec(text, 's.yaml'),
      blueprints,
      { nodes: [], secrets },
      parseYaml(text, 's.yaml'),
    );
  };
  t.same(check('secrets: [there]'), []);
  t.throws(() => check('secrets: [there, new]'), {
    message: /^s.yaml:3:28: creating secret "new" needs a controller.*; add it to the file/,
  });
  t.throws(() => check('certificates: { db: { hosts: [] } }'), {
    message: /^s.yaml:3:27: creating certificate "db" needs a controller/,
  });
});
