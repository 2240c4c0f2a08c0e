import type { RolloutDetailView, ServiceSummary } from '@shoal/common';
import t from 'tap';
import { createScene, moreRequests } from './verification-scene.js';
import { caddy } from './verification-subjects.js';

// Changes of a service without an access log, while other things fail.

const scene = await createScene(t, caddy);
const { cluster } = scene;
const { lab, controller } = cluster;
const edge = lab.host('edge');
const slowly = { timeoutMs: 120_000 };
const detach = { flags: ['--detach'] };
await scene.apply({});

/** systemd starts it again. */
async function killController(): Promise<void> {
  await controller.kill(await controller.mainPid('shoal-controller'), 'KILL');
}

async function untilDrained(): Promise<void> {
  const events = async () => (await cluster.ask<RolloutDetailView>('rollout', 'show')).events;
  await lab.waitFor(async () => (await events()).some(({ step }) => step === 'drain'), {
    what: 'the drain',
    ...slowly,
  });
}

t.test('a wrong backendPort on an idle balancer gets a warning, and is rolled back', async (t) => {
  const { code, stderr } = await scene.apply({}, { balancer: { backendPort: 8081 } });
  t.equal(code, 7);
  t.match(stderr, 'lb sends requests to port 8081 of web, but web listens on 8080');
  t.match(stderr, /step rehearsal: GET \/ at .* was answered with 503, 200 before/);
  t.equal((await lab.fetch(`http://${edge.address}/`)).status, 200);
});

t.test('backends that were up must stay up, even if they still answer', async (t) => {
  const { stderr } = await scene.apply({}, { balancer: { checkPath: '/wp-health' } });
  t.match(stderr, /step rehearsal: .*:8080 passed the load balancer's checks before the change/);
});

t.test('under load', async (t) => {
  const clients = scene.startClients();
  t.teardown(() => clients.stop());
  await moreRequests(scene, 400);

  await t.test('the controller is killed during a rehearsal that fails', async (t) => {
    await scene.apply({ rules: [{ status: 500 }] }, detach);
    await untilDrained();
    await killController();
    const { status, undone, nodes } = await scene.ended();
    t.same([status, undone, nodes[0]?.failure?.step], ['failed', true, 'rehearsal']);
  });

  await t.test('and during a rehearsal and a watch that pass', async (t) => {
    await scene.apply({ text: 'second' }, { ...detach, rollout: { watch: '30s' } });
    await untilDrained();
    await killController();
    const { revision, status } = await scene.ended();
    t.equal(status, 'succeeded');
    await killController();
    t.match((await scene.ended(revision, 'watch')).watch?.status, /passed|interrupted/);
    t.equal((await scene.rollout()).revision, revision);
  });

  await t.test('a canary that answers 500 to what no rehearsal asks is not promoted', async (t) => {
    const rollout = { strategy: 'canary', canary: { promote: '30s' }, gate: { observe: '20s' } };
    const { code, stderr } = await scene.apply({ rules: [{ method: 'POST', status: 500 }] }, { rollout });
    t.equal(code, 7);
    t.match(stderr, /failed on web1, service web, step gate: lb on edge saw: .* requests failed/);
  });

  await t.test(
    'a change that goes bad after the controller was killed in its watch is restored once',
    async (t) => {
      await scene.apply({ rules: [{ status: 500, fused: true }] }, { rollout: { watch: '2m' } });
      const { revision } = await scene.rollout();
      await killController();
      await scene.fuse('touch');
      const waited = await cluster.shoal(['rollout', 'watch', '--wait', '--revision', String(revision)], {
        check: false,
        ...slowly,
      });
      t.equal(waited.code, 7, waited.stderr);
      t.match(await scene.ended(), { revision: revision + 1, status: 'succeeded', watch: undefined });
      t.match(
        (await cluster.shoal(['status'], { check: false })).stdout,
        new RegExp(`^cause +Revision ${revision} of \\S+ failed and was rolled back`, 'm'),
      );
      await scene.fuse('rm -f');
    },
  );

  await t.test("HAProxy's log goes on after a restart and a rotation", async (t) => {
    const log = '/var/log/haproxy/access.log';
    const firstLine = async () => (await edge.exec(`head -1 ${log}`)).stdout;
    const before = await firstLine();
    for (const [index, command] of [
      'systemctl restart haproxy',
      `cp ${log} ${log}.1; truncate -s 0 ${log}`,
    ].entries()) {
      await edge.exec(command);
      await moreRequests(scene, 40);
      if (index === 0) t.equal(await firstLine(), before);
      await lab.fetch(`http://${edge.address}/mark-${index}`);
      const stored = async () =>
        (await cluster.shoal(['logs', '--service', 'lb', '--grep', `/mark-${index}`])).stdout;
      const lines = await lab.waitFor(async () => (await stored()) || undefined, {
        what: 'the line',
        ...slowly,
      });
      t.equal(lines.trim().split('\n').length, 1, command);
    }
    t.ok((await cluster.ask<ServiceSummary>('service', 'show', 'lb')).traffic.requests > 0);
  });
});

t.test(
  "without the balancer's node, a change succeeds but is not verified, or fails if that is required",
  async (t) => {
    await edge.powerCut();
    const { code, stdout } = await scene.apply({ text: 'third' }, { flags: ['--wait'] });
    t.equal(code, 0);
    t.match(stdout, /web1 web: not verified: .*edge, which runs lb, (didn't answer|isn't connected)/);
    const strict = await scene.apply({ text: 'fourth' }, { rollout: { gate: { unverified: 'fail' } } });
    t.match(strict, { code: 7, stderr: /step gate: not verified: / });
  },
);
