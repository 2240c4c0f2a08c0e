import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs nftables and CrowdSec: test/lab/subjects/protection/protection-blocklist.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = [{ name: 'a', site: 'here' }];

async function check(params: string): Promise<void> {
  const text = `cluster: c\nservices:\n  guard: { blueprint: blocklist, nodes: [a], params: { ${params} } }\n`;
  await checkedSpec(text, blueprints, { nodes });
}

t.test('mistakes in the spec are refused', async (t) => {
  await t.resolves(check('allow: [192.0.2.0/24, "2001:db8::/32"], banDuration: 4h'));
  await t.rejects(check('ports: [80, 22]'), /22 is the port of SSH/);
  await t.rejects(check('ports: [9896]'), /9896 is a port of Shoal/);
  await t.rejects(check('allow: [192.0.2.300]'), /an IP address or a network/);
  await t.rejects(check('banDuration: 0s'), /a duration from 10s to 7d/);
  await t.rejects(check('scenarios: [../../etc/passwd]'), /a name such as crowdsecurity/);
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/blocklist-decisions.py')], 'blocklist');
  t.equal(status, 0, stderr);
});
