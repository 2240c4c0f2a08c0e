import t from 'tap';
import { builtinBlueprintsDir, checkSpec, loadBlueprints, parseSpec, parseYaml } from '../../index.js';
import { withLogins } from './logins.js';

// The controller's changes/logins.test.ts follows a login to the nodes.

const builtIn = await loadBlueprints([builtinBlueprintsDir()]);
const specOf = (params: string) => `cluster: c
services:
  sso: { blueprint: oauth2-proxy, nodes: all, params: { ${params} } }
`;

t.test(
  "a spec without the built-in blueprint stays as it is, also with a user's own of that name",
  async (t) => {
    const definition = `name: oauth2-proxy
version: 0.1.0
description: Mine
parameters: { keycloak: { type: string, description: Its URL } }
steps: [{ type: service, id: service }]
process: { unit: mine.service }
`;
    const directory = t.testdir({ mine: { 'blueprint.yaml': definition } });
    const blueprints = await loadBlueprints([builtinBlueprintsDir(), directory]);
    const text = specOf('keycloak: "https://id.example"');
    const spec = parseSpec(text, 'cluster.yaml');
    t.equal(withLogins(spec, blueprints), spec);
    t.same(checkSpec(spec, blueprints, { nodes: [] }, parseYaml(text, 'cluster.yaml')), []);
  },
);

t.test('a standalone host needs its own cookieSecret', (t) => {
  const check = (text: string) => () =>
    checkSpec(parseSpec(text, 'local.yaml'), builtIn, { nodes: [] }, parseYaml(text, 'local.yaml'));
  t.throws(check(specOf('')), { message: /local.yaml:3:\d+: .*standalone; set cookieSecret/ });
  t.doesNotThrow(check(specOf('cookieSecret: sixteen-letters!')));
  t.end();
});
