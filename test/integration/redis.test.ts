import { join } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/subjects/directory/directory-redis.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['a', 'b'].map((name) => ({ name, site: 'here' }));
const known = [{ name: 'cache', source: 'cluster', hosts: ['redis.internal'], notAfter: null }] as const;
const certificate = 'certificate: { certificate: cache }';

async function check(blueprint: string, params: string): Promise<void> {
  const text = `cluster: c\nservices:\n  cache: { blueprint: ${blueprint}, nodes: [a, b], params: { ${params} } }\n`;
  await checkedSpec(text, blueprints, { nodes, certificates: { known, now: 0, running: [] } });
}

t.test('mistakes in the spec are refused', async (t) => {
  const redis = (more: string) => check('redis', `${certificate}, password: x, ${more}`);
  await t.resolves(redis('settings: { maxmemory-policy: volatile-lru }'));
  await t.rejects(redis('settings: { maxmemory: 1gb }'), /use the parameter maxMemory/);
  await t.rejects(redis('settings: { replicaof: a 1 }'), /the blueprint sets this itself/);
  await t.rejects(redis('settings: { hz: "1\\nport 1" }'), /one line of text/);
  await t.rejects(redis('maxMemory: 1 GB'), /a size such as 512mb/);
  await t.rejects(check('redis', 'certificate: /etc/a.pem, password: x'), /--cluster --host redis.internal/);
  await t.rejects(check('redis-client', `${certificate}, service: cahce`), /did you mean "cache"/);
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/redis-judge.py')], 'redis');
  t.equal(status, 0, stderr);
});

t.test('nodes replace their password without refusing each other', { skip: needs('python3') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/peer-password.py')], 'redis');
  t.equal(status, 0, stderr);
});

t.test('in simulated elections, an emptied node never leads', { skip: needs('python3') }, async (t) => {
  const simulation = join(root, 'test/integration/redis-elections.py');
  const { status, stdout, stderr } = python([simulation, '1', '20'], 'redis');
  t.equal(status, 0, stderr);
  t.comment(stdout.trim());
});
