import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/subjects/protection/alone/protection-address.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['a', 'b'].map((name) => ({ name, site: 'here' }));

async function check(params: string): Promise<void> {
  const text = `cluster: c\nservices:\n  edge: { blueprint: keepalived, nodes: [a, b], params: { ${params} } }\n`;
  await checkedSpec(text, blueprints, { nodes });
}

t.test('mistakes in the spec are refused', async (t) => {
  await t.resolves(check('service: edge, addresses: [192.0.2.10, "2001:db8::10"]'));
  await t.rejects(check('service: edge, addresses: [192.0.2.10/24]'), /without a prefix length/);
  await t.rejects(check('service: edge, addresses: [192.0.2.256]'), /an IP address/);
  await t.rejects(check('service: edge, addresses: [192.0.2.10], interface: "a b"'), /an interface's name/);
  await t.rejects(check('service: egde, addresses: [192.0.2.10]'), /did you mean "edge"/);
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/keepalived-judge.py')], 'keepalived');
  t.equal(status, 0, stderr);
});
