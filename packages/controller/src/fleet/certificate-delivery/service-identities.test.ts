import { X509Certificate } from 'node:crypto';
import { createKeyAndCsr } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { admin, agents, apply, blueprint, ended, reconnectAs, start } from '../../controller.test.support.js';
import { refusal } from '../../people/access/access.test.support.js';
import type { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

const replicated = `${blueprint.replace('name: web', 'name: store').replace('params.body', 'certificates[params.body].peerName')}peers: { certificate: body }\n`;
const spec = `cluster: shoal
create: { certificates: { db: { hosts: [db.internal] } } }
services:
  db: { blueprint: store, nodes: [a, b], params: { body: &db { certificate: db } } }
  web: { blueprint: web, nodes: [a, c], params: { body: *db } }
`;

async function startCluster(t: Test) {
  t.teardown(() => undefined);
  const blueprints = { web: { 'blueprint.yaml': blueprint }, store: { 'blueprint.yaml': replicated } };
  const directory = t.testdir({ blueprints });
  const controller = await start(t, directory);
  const [a, b, c] = (await agents(t, controller, ['a', 'b', 'c'])) as [FakeAgent, FakeAgent, FakeAgent];
  await ended(controller, (await apply(controller, spec)).revision);
  return { directory, controller, a, b, c };
}

const identitiesOf = ({ received }: FakeAgent) => received.flatMap(({ supply }) => supply?.identities ?? []);

t.test("only a replicated service's own nodes get its peer name, and only for it", async (t) => {
  const { controller, a, c } = await startCluster(t);
  const { csrPem } = await createKeyAndCsr();
  const namesOf = async (service?: string) =>
    new X509Certificate(await a.sign('db', csrPem, service)).subjectAltName;
  const shared = 'DNS:db.internal, DNS:a, IP Address:127.20.9.9';
  t.equal(await namesOf(), shared);
  t.equal(await namesOf('db'), `${shared}, DNS:db.peers.shoal.internal`);
  await t.rejects(a.sign('db', csrPem, 'web'), refusal('certificate-not-for-node'));
  await t.rejects(c.sign('db', csrPem, 'db'), refusal('certificate-not-for-node'));
  t.strictSame(
    [identitiesOf(a), identitiesOf(c)],
    [[{ service: 'db', certificates: ['db'], required: true }], []],
    'a new service requires it from its start',
  );

  for (const host of ['DB.peers.shoal.internal', '*.peers.shoal.internal', 'db.peers.shoal.internal.']) {
    const issue = async () => controller.parts.certificates.issue({ name: 'own', hosts: [host] }, admin);
    await t.rejects(issue, refusal('certificate-host-reserved'));
  }
  const reserved = spec.replace('db: { hosts', 'own: { hosts: [db.peers.shoal.internal] }, $&');
  await t.rejects(apply(controller, reserved), refusal('certificate-host-reserved'));
});

t.test('the name is required once no node runs the service without it', async (t) => {
  const { directory, controller, a, b } = await startCluster(t);
  const untilRequired = (required: boolean) =>
    until(`required to be ${required}`, async () => {
      await controller.parts.nodes.repeatOffers();
      return identitiesOf(a).at(-1)?.required === required;
    });
  const notices = ({ parts } = controller) =>
    parts.certificateDelivery.identityNotices().map(({ text }) => text);
  const waiting = ["db accepts other services' certificates as peers until it has its own on b"];

  b.sendReport({ supply: { withoutIdentity: ['db'] } });
  await untilRequired(false);
  t.strictSame(notices(), waiting);
  b.sendReport({ supply: {}, services: [{ service: 'db', process: 'running', health: 'healthy' }] });
  await untilRequired(true);
  t.strictSame(notices(), []);

  await reconnectAs(controller, b, '0.4.0');
  await untilRequired(false);
  await controller.stop();
  const next = await start(t, directory);
  t.strictSame(
    await until('the notice', () => notices(next).length > 0 && notices(next)),
    waiting,
    'while it is offline',
  );
});
