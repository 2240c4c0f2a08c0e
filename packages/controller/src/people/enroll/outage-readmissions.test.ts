import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type RunningController, startController } from '../../controller.js';
import { admin, agents, fixture, options } from '../../controller.test.support.js';
import { FakeAgent, type FakeIdentity, renew } from '../../serve/link/fake-agent.test.support.js';

const hour = 3_600_000;
const because = (reason: string) => ({ code: 'unauthenticated', reason });

/** Nodes with certificates of an hour, and a controller whose clock can be set ahead. */
async function scene(t: Test, names: readonly string[]) {
  const directory = fixture(t);
  const clock = { aheadMs: 0 };
  const start = () =>
    startController({
      ...options(directory, { certificateTtl: '1h' }),
      now: () => Date.now() + clock.aheadMs,
    });
  let controller: RunningController = await start();
  t.teardown(() => controller.stop());
  const made = await agents(t, controller, names);
  const leave = async (all: readonly FakeAgent[]) => {
    for (const agent of all) agent.close();
    await until('all to be gone', () => controller.parts.nodes.views().every(({ connected }) => !connected));
  };
  await leave(made);
  return {
    clock,
    identities: made.map(({ identity }) => identity) as [FakeIdentity, FakeIdentity, FakeIdentity],
    parts: () => controller.parts,
    renew: (identity: FakeIdentity) => renew(controller.addresses.grpc, identity),
    async connect(identity: FakeIdentity) {
      const agent = new FakeAgent(controller.addresses.grpc, identity);
      t.teardown(() => agent.close());
      await agent.connect();
      await until('its report', () => controller.parts.nodes.view(identity.node).connected);
      await leave([agent]);
    },
    async outage(ms: number) {
      await controller.stop();
      clock.aheadMs += ms;
      controller = await start();
    },
    async expiries() {
      const { notices } = await controller.parts.status.view();
      return notices.filter(({ code }) => code === 'node-certificate-expired');
    },
  };
}

t.test('a certificate that expired during an outage is renewed without an approval', async (t) => {
  const s = await scene(t, ['a', 'b']);
  const [a, b] = s.identities;
  await s.outage(2 * hour);
  t.match(await s.expiries(), [{ text: /node a has expired. Its agent will renew it/ }, {}]);
  await t.rejects(s.connect(a), /certificate expired/, 'it is only good for a renewal');
  await s.renew(a);
  await s.connect(await s.renew(a));
  await t.rejects(
    s.renew(a),
    because('node-certificate-outdated'),
    'once the new key is in use, the old one is spent',
  );
  await s.outage(0);
  await t.resolves(s.renew(b), 'a node can come late, after another restart');
  t.same(await s.expiries(), []);
});

t.test('a certificate that expired while the controller ran needs an approval', async (t) => {
  const s = await scene(t, ['a', 'b', 'c']);
  const [a, b, c] = s.identities;
  t.same(await s.parts().readmissions.approve(), [], 'no approval is kept for later');
  s.clock.aheadMs = 2 * hour;
  await t.rejects(s.renew(a), because('node-readmission-needed'));
  t.match(await s.expiries(), [{ actions: [{ command: 'shoal node readmit a' }] }, {}, {}]);
  t.same(await s.parts().readmissions.approve(['a']), ['a']);
  await s.connect(await s.renew(a));
  await t.rejects(s.renew(b), because('node-readmission-needed'));
  t.same(await s.parts().readmissions.approve(), ['b', 'c']);
  await t.resolves(s.renew(c));
});

t.test('an older key, or that of a removed node, is refused', async (t) => {
  const s = await scene(t, ['a', 'b']);
  const [a, b] = s.identities;
  const newer = await s.renew(a);
  await s.connect(newer);
  await s.parts().nodeChanges.remove('b', admin, { keepGossipKey: true });
  await s.outage(2 * hour);
  await t.rejects(s.renew(a), because('node-certificate-outdated'));
  await t.rejects(s.renew(b), because('client-certificate-revoked'));
  await t.resolves(s.renew(newer));
});
