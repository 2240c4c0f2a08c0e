import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { parseSpec } from '../spec/parse-spec.js';
import { hideSecrets, plainSecretValues } from './hide-secrets.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const valuesIn = (text: string) => plainSecretValues(parseSpec(text, 'c.yaml'), blueprints);
const mark = '[secret in plain text]';

t.test('plain secrets are hidden however they are written, and the rest keeps its form', async (t) => {
  const text = `cluster: shoal # the cache has sesame-1
services:
  cache:
    blueprint: redis
    nodes: [a]
    params: { password: &shared sesame-1, secondPassword: "sesame\\x2d2" }
    perNode:
      a:
        password: >-
          sesame
          three
  db:
    blueprint: postgresql
    nodes: [a]
    params:
      databases: { one: { password: *shared }, two: { password: 'x' }, three: { password: { secret: kept } } }
      backupRepository: { s3-key: 987654 }
  lb:
    blueprint: haproxy
    nodes: [a]
    params:
      tlsCertificate: |
        -----BEGIN PRIVATE KEY-----
        c2VzYW1l
        -----END PRIVATE KEY-----
      port: 80
  shop:
    blueprint: app
    nodes: [a]
    params:
      command: [./server, --cache=sesame-1, exit]
      environment: { API_TOKEN: sesame-4, LEVEL: info }
`;
  for (const written of [text, text.replaceAll('\n', '\r\n')]) {
    const hidden = await hideSecrets(written, valuesIn(written));
    t.notMatch(hidden, /sesame|c2VzYW1l|987654/);
    t.match(hidden, `cluster: shoal # the cache has ${mark}\n`);
    t.hasStrict((parseYaml(hidden, 'c.yaml').value as { services: object }).services, {
      cache: { params: { password: mark, secondPassword: mark }, perNode: { a: { password: mark } } },
      db: {
        params: {
          databases: {
            one: { password: mark },
            two: { password: mark },
            three: { password: { secret: 'kept' } },
          },
        },
      },
      lb: { params: { tlsCertificate: mark, port: 80 } },
      shop: {
        params: {
          command: ['./server', `--cache=${mark}`, 'exit'],
          environment: { API_TOKEN: mark, LEVEL: 'info' },
        },
      },
    });
  }
});

t.test('names stay, and a changed secret differs from the earlier one', async (t) => {
  const specOf = (password: string) =>
    `cluster: c\nservices:\n  redis: { blueprint: redis, nodes: all, params: { password: ${password} } }\n`;
  const [before, after] = [specOf('redis'), specOf('sesame')];
  t.equal(await hideSecrets(before, valuesIn(before)), specOf(`"${mark}"`));
  t.equal(
    await hideSecrets(after, valuesIn(after), valuesIn(before)),
    specOf('"[secret in plain text, new]"'),
  );
});
