import { randomBytes } from 'node:crypto';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackoffLimits } from '@shoal/common';
import { type ControllerMessage, exchangeClaims, signDocument, signStatement } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { manifest, world } from './agent.test.support.js';
import type { FakeController } from './fake-controller.test.support.js';

/** A test that passes with these waits between attempts has needed none. */
const noRetries = { backoff: { first: 3_600_000, longest: 3_600_000 } };

/** Two controllers, of which `a` leads in term 1. */
async function twoControllers(t: Test, options: { backoff?: BackoffLimits } = {}) {
  const { controller: a, ...rest } = await world(t, options);
  const b = await a.another();
  t.teardown(() => b.down());
  const elect = (leader: FakeController, term: number): string => {
    const { address } = leader;
    const place = { holder: address, host: address, addresses: [address], storeId: 'etcd' };
    const followers = [(leader === a ? b : a).address];
    const claim = signStatement(
      { kind: 'controller-claim', term, issuedAt: 1, ...place, followers },
      a.signing.privateKeyPem,
    );
    leader.first = { claim };
    return claim;
  };
  elect(a, 1);
  const announce = (claim: string) =>
    exchangeClaims(
      a.messages[0]?.hello?.gossipAddress ?? '',
      { clusterId: a.clusterId, claim },
      `${rest.host}:0`,
    );
  return { ...rest, a, b, elect, announce };
}

t.test('an agent leaves a silent leader at once, and ignores its late acknowledgments', async (t) => {
  const { a, b, elect, announce, start } = await twoControllers(t, noRetries);
  const file = join(t.testdirName, 'access.log');
  await writeFile(file, '');
  a.lateAcks = [];
  const { agent, converger } = await start();
  converger.observe([{ service: 'web', metrics: [], logs: [{ source: 'access', file, parser: 'json' }] }]);
  await until('the link', () => agent.status().cluster?.link === 'connected');
  await appendFile(file, '{"n":1}\n');
  await until('the line', () => a.lines.size === 1);
  await announce(elect(b, 2));
  for (const ack of a.lateAcks) ack();
  await until('the line at the new leader', () => b.lines.size === 1);
  t.strictSame(b.lines, a.lines);
  t.match(agent.status().cluster, { link: 'connected', controller: b.address });
});

t.test('a follower directs an agent to the leader at once', async (t) => {
  const { a, b, elect, start } = await twoControllers(t, noRetries);
  a.first = { claim: elect(b, 2) };
  a.isFollower = true;
  await start();
  await until('the link', () => b.linked);
  t.equal(a.streams, 1);
});

t.test('a restarted agent remembers the controllers that agent.yaml does not name', async (t) => {
  const { a, b, elect, start } = await twoControllers(t, noRetries);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  await agent.stop();
  a.down();
  elect(b, 2);
  await start();
  await t.resolves(until('the new leader', () => b.linked));
});

t.test('an agent enrolls at the next address of its list', async (t) => {
  const { a, b, start } = await twoControllers(t);
  a.down();
  await start({}, JSON.stringify({ cluster: { controller: [a.address, b.address], token: a.token } }));
  await until('the link', () => b.linked);
  t.equal(b.enrolled.length, 1);
});

t.test('nothing from a former leader takes effect, on its old link or on a new one', async (t) => {
  const { a, b, elect, announce, start, log, dataDir } = await twoControllers(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const key = randomBytes(32);
  const task = { kind: 'task', node: 'another-node' };
  const orders: ControllerMessage = {
    offer: a.offerOf(manifest()),
    drain: { services: ['web'] },
    gossipKeys: [key],
    lease: a.lease({ tier: 'enterprise' }),
    // Any task that gets through is noticed by its refusal.
    taskOrder: { task: signDocument(task, a.signing.privateKeyPem) },
  };
  const effects = async () => [
    converger.offers.length > 0,
    converger.drained.length > 0,
    (await readFile(join(dataDir, 'identity.json'), 'utf8')).includes(key.toString('base64')),
    agent.status().tier === 'enterprise',
    log.join('').includes('task refused'),
  ];
  b.down();
  await announce(elect(b, 2));
  a.send(orders);
  for (const message of [orders, { removed: true }]) {
    a.first = { ...a.first, ...message };
    const { streams } = a;
    await until('more attempts', () => a.streams > streams + 1);
  }
  t.strictSame(await effects(), [false, false, false, false, false]);
  t.match(log.join(''), `was replaced by the one on ${b.address}`);
  t.notMatch(log.join(''), 'take-over');

  b.first = { ...b.first, ...orders };
  await b.up();
  await until('the same orders from the leader', async () => (await effects()).every(Boolean));
});
