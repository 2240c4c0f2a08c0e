import t from 'tap';
import { parseSpec } from './parse-spec.js';
import { namedNodes, renameNodes } from './rename-nodes.js';

const spec = (name: string) => `# web is in rack 4
cluster: web
x-base: &base { blueprint: nginx, nodes: &all [ ${name},   web-2 ] }
services:
  web:
    <<: *base
    params: { body: web }
    perNode:
      ${name}: { body: web }   # the large one
  api: { blueprint: nginx, nodes: *all, needs: [web] }
  db: { blueprint: nginx, nodes: { site: web } }
rollout:
  strategy: canary
  canary:
    nodes:
    - '${name}'
`;
const rename = (text: string, to: string) => renameNodes(text, new Map([['web', to]]));

t.test('only references to the node change', async (t) => {
  t.equal(await rename(spec('web'), 'shop'), spec('shop'));
  t.equal(await rename(`\uFEFF${spec('web').replaceAll('\n', '\r\n')}`, 'shop'), spec('shop'));
});

t.test('a name that looks like another type stays text', async (t) => {
  for (const name of ['007', 'true', 'null', '1.10', '1e3'])
    t.strictSame(
      [...namedNodes(parseSpec(await rename(spec('web'), name), 'cluster.yaml'))],
      [name, 'web-2'],
    );
});

t.test('an anchor that is also a parameter is refused', async (t) => {
  const shared = spec('web').replace('params: { body: web }', 'params: { hosts: *all }');
  await t.rejects(rename(shared, 'shop'), { name: 'ShoalError', reason: 'node-rename-blocked' });
});
