import t from 'tap';
import {
  builtinBlueprintsDir,
  checkEmailDomains,
  loadBlueprints,
  parseSpecYaml,
  type Spec,
} from '../../index.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

async function loginAt(issuer: string) {
  const document = await parseSpecYaml(
    `cluster: shoal
services:
  sso: { blueprint: oauth2-proxy, nodes: all, params: { issuer: "${issuer}", emailDomains: [example.com] } }
  lb:
    blueprint: haproxy
    nodes: all
    params:
      backends: { sso: { service: sso, port: 4180 } }
      sites: [{ hosts: [wiki.example], login: { backend: sso } }]`,
    'cluster.yaml',
  );
  return { spec: document.value as Spec, blueprints, document };
}

t.test('a login that already runs is accepted, until it gets another provider', async (t) => {
  const [running, other] = [await loginAt('https://a.example'), await loginAt('https://b.example')];
  t.doesNotThrow(() => checkEmailDomains(running, [running], running.document));
  t.throws(() => checkEmailDomains(other, [running], other.document), /omits email_verified/);
});
