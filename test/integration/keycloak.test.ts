import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  builtinBlueprintsDir,
  loadBlueprints,
  parseSpec,
  parseYaml,
  runBlueprintChecks,
  type ShoalError,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/subjects/identity/alone/identity-keycloak.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const example = readFileSync(join(root, 'examples/identity-cluster/cluster.yaml'), 'utf8');
const nodes = ['node1', 'node2', 'node3'].map((name) => ({ name, site: 'here' }));

function checked(from: string, to: string): Promise<unknown> {
  const text = example.replace(from, () => to);
  return runBlueprintChecks(parseSpec(text, 'c.yaml'), blueprints, nodes, parseYaml(text, 'c.yaml'));
}

t.test('mistakes in the spec are refused', async (t) => {
  const added = (line: string) => checked('      publicUrl:', `      ${line}\n      publicUrl:`);
  await t.resolves(added('settings: { log-level: warn }'));
  await t.rejects(
    added('settings: { db-password: x }'),
    /settings.db-password: the blueprint sets this itself/,
  );
  await t.rejects(added('version: 26.8.0'), /the checksum of 26.8.0 isn't known. Set sha256/);
  await t.rejects(checked('{ certificate: keycloak }', '/etc/id.pem'), /--cluster --host keycloak.internal/);
  await t.rejects(checked('{ signingKey: demo }', 'demo'), /expected \{ signingKey: NAME \}/);
  const realm = (service: string) =>
    `      realms:\n        staff: { directory: { service: ${service}, suffix: o=gluu, password: x } }\n`;
  await t.rejects(checked('      realms:\n', realm('ldap')), /directory.service: unknown service "ldap"/);
  await t.rejects(
    checked('      realms:\n', `      settings: { truststore-paths: /etc/own.pem }\n${realm('db')}`),
    /truststore-paths: the directory of staff needs the cluster's CA/,
  );
});

const exported = readFileSync(join(root, 'test/integration/keycloak-export.json'), 'utf8');
const places = [
  'smtpServer.password',
  'smtpServer.authTokenClientSecret',
  'clients[billing].secret',
  'clients[billing].attributes.client.secret.rotated',
  'clients[billing].attributes.saml.signing.private.key',
  'identityProviders[github].config.clientSecret',
  'users[ann].credentials[0].value',
  'components.storage[ldap].config.bindCredential[0]',
  'components.keys[rsa].config.privateKey[0]',
  'components.keys[rsa].config.keystorePassword[0]',
];
const secrets = [
  { value: '**********', settings: {}, refused: places },
  { value: `\${APP_SECRET}`, settings: { vault: 'file' }, refused: places },
  { value: '$(env:APP_SECRET)', settings: {}, refused: places },
  { value: `\${vault.app}`, settings: {}, refused: places },
  { value: `\${vault.app}`, settings: { vault: 'file' }, refused: [] },
  { value: `a\${real}*one`, settings: {}, refused: [] },
].map((one) => ({ ...one, text: exported.replaceAll('SECRET', () => one.value) }));

t.test('a plan names each masked secret and placeholder of a realm', async (t) => {
  for (const { value, settings, refused, text } of secrets) {
    for (const definition of [JSON.stringify(JSON.parse(text)), JSON.stringify(text)]) {
      const realms = `      settings: ${JSON.stringify(settings)}\n      realms:\n        shop: { definition: ${definition} }\n`;
      const problems = await checked('      realms:\n', realms).then(
        () => [],
        (error: ShoalError) => error.problems,
      );
      const named = problems.map(({ message }) => /shop.definition: (\S+) is /.exec(message)?.[1]);
      t.same(named, refused, value);
    }
  }
});

t.test('a node names them in a definition from a secret', { skip: needs('python3') }, async (t) => {
  const script = `import json, sys, provide; provide.validate(*json.loads(sys.argv[1]), None)`;
  for (const { value, settings, refused, text } of secrets) {
    const wanted = { realms: { shop: { definition: text } }, keys: {} };
    const given = JSON.stringify([{ version: '26.7.4', moreOptions: settings }, wanted]);
    const { status, stderr } = python(['-c', script, given], 'keycloak');
    const named = /remove these: (.*)\n$/.exec(stderr)?.[1]?.split(', ') ?? [];
    t.same([named, status], [refused, Number(refused.length > 0)], value);
  }
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/keycloak-decisions.py')], 'keycloak');
  t.equal(status, 0, stderr);
});

t.test('providers and themes only change with a revision', { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/keycloak-extensions.py')], 'keycloak');
  t.equal(status, 0, stderr);
  const added = (lines: string) => checked('      publicUrl:', `      ${lines}\n      publicUrl:`);
  const upload = (name: string) => `upload: ${name}@sha256:${'0'.repeat(64)}`;
  await t.resolves(added(upload('id.tar.gz')));
  await t.rejects(added(upload('audit.jar')), /upload: expected a folder or an archive/);
  await t.rejects(added(`${upload('id.zip')}\n      extensions: /srv/ext`), /either upload or extensions/);
});
