import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadBlueprints, parseSpec, parseYaml, runBlueprintChecks } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/identity-keycloak.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([join(root, 'blueprints')]);
const example = readFileSync(join(root, 'examples/identity-cluster/cluster.yaml'), 'utf8');
const nodes = ['node1', 'node2', 'node3'].map((name) => ({ name, site: 'here' }));

function checked(from: string, to: string): Promise<unknown> {
  const text = example.replace(from, to);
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
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/keycloak-decisions.py')], 'keycloak');
  t.equal(status, 0, stderr);
});
