import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/subjects/directory/directory-openldap.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = [{ name: 'a', site: 'here' }];
const known = [{ name: 'ldap', source: 'cluster', hosts: ['openldap.internal'], notAfter: null }] as const;

async function check(blueprint: string, params: string): Promise<void> {
  const service = `{ blueprint: ${blueprint}, nodes: [a], params: { certificate: { certificate: ldap }, ${params} } }`;
  const text = `cluster: c\nservices:\n  ldap: ${service}\n`;
  await checkedSpec(text, blueprints, { nodes, certificates: { known, now: 0, running: [] } });
}

t.test('mistakes in the spec are refused', async (t) => {
  const server = (params: string) => check('openldap', `adminPassword: x, ${params}`);
  await server('suffix: o=gluu, cleaner: { attribute: exp, filter: (del=TRUE) }');
  await t.rejects(server('suffix: example.org'), /a name such as dc=example,dc=org/);
  await t.rejects(server('suffix: o=gluu, cleaner: { every: 1h }'), /needs attribute/);
  await t.rejects(server('suffix: o=gluu, passwordPolicy: { lockFor: 1h }'), /needs maxFailures/);
  for (const name of ['modifyTimestamp', 'createtimestamp']) {
    await t.rejects(server(`suffix: o=gluu, cleaner: { attribute: ${name} }`), /would delete all entries/);
  }
  await t.rejects(server('suffix: o=gluu, indexes: { entryCSN: eq }'), /sets this index itself/);
  await t.rejects(server('suffix: o=gluu, access: [by users read]'), /a rule such as/);
  await t.rejects(check('openldap-client', 'service: ldpa'), /did you mean "ldap"/);
});

t.test("the blueprint's program decides and parses correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/openldap-decisions.py')], 'openldap');
  t.equal(status, 0, stderr);
});
