import { mkdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  createKeyAndCsr,
  createLogger,
  encodeJoinToken,
  gossipKeyFingerprint,
  ShoalError,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { world } from './agent.test.support.js';
import { FakeController } from './fake-controller.test.support.js';
import { enrollUntilDone } from './trust/enroll/enroll.js';

t.test('enrolls once, connects, and keeps its identity for the next start', async (t) => {
  const { controller, dataDir, log, start } = await world(t);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const hello = controller.messages[0];
  t.equal(hello?.sequence, 1);
  t.match(hello?.hello, { agentVersion: /\d/, site: 'default', gossipAddress: /^127\.50\.\d+\.\d+:\d+$/ });
  t.equal(hello?.report?.full, true);
  t.equal(hello?.hello?.leaseSerial, agent.status().lease.serial, 'the next lease needs a higher one');
  t.equal(agent.status().tier, 'premium', 'the first lease came with the identity');
  t.equal((await stat(join(dataDir, 'identity.json'))).mode & 0o777, 0o600);
  t.equal((await stat(dataDir)).mode & 0o777, 0o700);
  await agent.stop();
  const again = await start();
  await until('the link again', () => again.agent.status().cluster?.link === 'connected');
  t.equal(controller.enrolled.length, 1);
  t.equal(log.join('').includes(controller.secret) || log.join('').includes(controller.token), false);
});

t.test('sends no secret to a controller with another CA, and logs the reason', async (t) => {
  const { controller, log, start } = await world(t);
  const other = await FakeController.start({ host: '127.50.2.1' });
  t.teardown(() => other.down());
  await start({ 'cluster.token': other.token });
  await until('the refusal', () => log.join('').includes('certificate from another CA'));
  t.equal(controller.enrolled.length, 0);
});

t.test('a rejected enrollment is logged with a hint and not repeated immediately', async (t) => {
  const { controller, log, start } = await world(t);
  controller.refuse = new ShoalError('already_exists', 'another node is named node-1', {
    hint: 'shoal node rm node-1',
  });
  const { agent } = await start();
  await until('the log', () => log.join('').includes('shoal node rm node-1'));
  t.equal(agent.status().mode, 'enrolling');
  t.equal(controller.enrolled.length, 1);
  t.strictSame(agent.status().problems, [
    'joining the cluster: another node is named node-1 (shoal node rm node-1)',
  ]);
});

t.test('a full license is logged once with a hint, and enrolling is retried until it has room', async (t) => {
  const controller = await FakeController.start({ host: '127.50.2.2' });
  t.teardown(() => controller.down());
  controller.refuse = new ShoalError('resource_exhausted', 'the free tier allows 10 nodes, 10 are enrolled', {
    hint: 'shoal license install FILE',
  });
  const log: string[] = [];
  const key = await createKeyAndCsr();
  const enrolling = enrollUntilDone({
    node: { name: 'node-1', site: 'default' },
    cluster: { controller: controller.address, token: controller.token },
    logger: createLogger({ name: 'agent', level: 'info', destination: { write: (line) => log.push(line) } }),
    signal: new AbortController().signal,
    key: async () => key,
    keep: async () => undefined,
    refusedMs: 10,
  });
  await until('some tries', () => controller.enrolled.length >= 3);
  t.equal(log.length, 1);
  t.match(JSON.parse(log[0] ?? ''), {
    reason: 'the free tier allows 10 nodes, 10 are enrolled',
    hint: 'shoal license install FILE',
  });
  controller.refuse = undefined;
  t.equal((await enrolling).identity.node, 'node-1');
});

t.test('repeats the same request, also after a restart, until it has an identity', async (t) => {
  const { controller, dataDir, start } = await world(t);
  controller.refuse = new ShoalError('unavailable', 'the answer is lost');
  const first = await start();
  await until('two tries', () => controller.enrolled.length >= 2);
  t.match(first.agent.status().problems, [/^joining the cluster: .*the answer is lost/]);
  await first.agent.stop();
  controller.refuse = undefined;
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  t.strictSame(agent.status().problems, [], 'the problem is solved');
  t.equal(new Set(controller.enrolled.map(({ csrPem }) => csrPem)).size, 1);
  await t.rejects(stat(join(dataDir, 'enrolling.json')), { code: 'ENOENT' });
});

t.test('requests no identity that it could not save', async (t) => {
  const { controller, dataDir, log, start } = await world(t);
  await mkdir(join(dataDir, 'enrolling.json'), { recursive: true });
  const { agent } = await start();
  await until('the failure', () => log.join('').includes('rejected the enrollment'));
  t.match(log.join(''), 'EISDIR');
  t.equal(controller.enrolled.length, 0);
  t.equal(agent.status().mode, 'enrolling');
});

t.test('waits for a controller that has not started yet', async (t) => {
  const { controller, log, start } = await world(t);
  controller.down();
  const { agent } = await start();
  await until('a try', () => log.join('').includes('cannot be reached; retrying'));
  await controller.up();
  await until('the link', () => agent.status().cluster?.link === 'connected');
});

t.test('the certificate is renewed while the agent runs', async (t) => {
  const { controller, dataDir, start } = await world(t, { certificateDays: 4 / 86_400 });
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const first = agent.status().cluster?.certificateExpiresAt ?? 0;
  await until('the renewal', () => (agent.status().cluster?.certificateExpiresAt ?? 0) > first);
  t.ok(controller.renewals > 0);
  await until('the renewed identity on disk', async () => {
    const stored = JSON.parse(await readFile(join(dataDir, 'identity.json'), 'utf8')) as {
      expiresAt: number;
    };
    return stored.expiresAt > first;
  });
  await until('the link by the new one', () => controller.streams > 1 && controller.linked);
});

t.test('gossip keys are on disk before they are reported, and a restart keeps them', async (t) => {
  const [old, fresh] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  const [oldName, freshName] = [old, fresh].map(gossipKeyFingerprint) as [string, string];
  const { controller, dataDir, log, start } = await world(t, { gossipKeys: [old] });
  const { agent } = await start();
  const reported = () => controller.messages.findLast((m) => m.report !== null)?.report?.gossipKeys;
  const stored = async () =>
    (JSON.parse(await readFile(join(dataDir, 'identity.json'), 'utf8')) as { gossipKeys: string[] })
      .gossipKeys;
  await until('the first report', () => reported()?.primary === oldName);
  t.same(reported()?.held, [oldName]);
  for (const keys of [[old, fresh], [fresh, old], [fresh]]) {
    controller.send({ gossipKeys: keys });
    const names = keys.map(gossipKeyFingerprint);
    await until('the report', () => JSON.stringify(reported()?.held) === JSON.stringify(names));
    t.equal(reported()?.primary, names[0]);
    t.same(
      await stored(),
      keys.map((key) => key.toString('base64')),
    );
  }
  await agent.stop();
  const before = controller.messages.length;
  await start();
  await until('the hello', () => controller.messages.length > before);
  t.match(controller.messages[before], {
    hello: {},
    report: { gossipKeys: { primary: freshName, held: [freshName] } },
  });
  for (const key of [old, fresh])
    for (const encoding of ['hex', 'base64'] as const) t.notOk(log.join('').includes(key.toString(encoding)));
});

t.test('a removed node deletes its identity and cannot return with the same token', async (t) => {
  const { controller, dataDir, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  controller.send({ removed: true });
  await until('the end', () => agent.status().mode === 'removed' && !controller.linked);
  await until('the identity', () =>
    stat(join(dataDir, 'identity.json')).then(
      () => false,
      () => true,
    ),
  );
  await until('the gossip', () => agent.status().tier === 'free');
  t.equal(converger.stopped, false, 'services keep running');
  await agent.stop();
  const again = await start();
  await until('the mode', () => again.agent.status().mode === 'removed');
  t.equal(controller.enrolled.length, 1);
});

t.test('a standalone node keeps its identity for a return to the same cluster', async (t) => {
  const { controller, dataDir, log, start } = await world(t);
  const inCluster = (token: string) =>
    `cluster: { controller: "${controller.address}"${token === '' ? '' : `, token: "${token}"`} }\n`;
  const standalone = async () => {
    const { agent } = await start({}, '{}\n');
    t.equal(agent.status().mode, 'standalone');
    await agent.stop();
  };
  const first = await start({}, inCluster(controller.token));
  await until('the link', () => first.agent.status().cluster?.link === 'connected');
  const identity = await readFile(join(dataDir, 'identity.json'), 'utf8');
  await first.agent.stop();
  await standalone();
  const aside = join(dataDir, 'identity.json.left');
  t.equal((await stat(aside)).mode & 0o777, 0o600);

  const elsewhere = await FakeController.start({ host: '127.50.2.3' });
  t.teardown(() => elsewhere.down());
  const foreign = { clusterId: 'c-other', caFingerprint: elsewhere.ca.fingerprint, id: 't2', secret: 'x' };
  const other = await start({}, inCluster(encodeJoinToken(foreign)));
  await until('the refusal', () => log.join('').includes('certificate from another CA'));
  t.equal(other.agent.status().mode, 'enrolling', 'it is not used in another cluster');
  await other.agent.stop();
  await standalone();

  const again = await start({}, inCluster(''));
  await until('the link', () => again.agent.status().cluster?.link === 'connected');
  t.equal(await readFile(join(dataDir, 'identity.json'), 'utf8'), identity);
  await t.rejects(stat(aside), { code: 'ENOENT' });
  await again.agent.stop();
  await standalone();

  controller.removes = true;
  const third = await start({}, inCluster(controller.token));
  await until('the end', () => third.agent.status().mode === 'removed' && !controller.linked);
  t.match(log.join(''), 'restart the agent to enroll again');
  t.equal(controller.enrolled.length, 1);
  await third.agent.stop();
  controller.removes = false;
  const anew = await start({}, inCluster(controller.token));
  await until('the link', () => anew.agent.status().cluster?.link === 'connected');
  t.equal(controller.enrolled.length, 2, 'a node that was removed meanwhile enrolls again');
});

t.test('a removed node leaves its cluster even if that cannot be recorded', async (t) => {
  const { controller, dataDir, log, start } = await world(t);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  await mkdir(join(dataDir, 'removed.json', 'in-the-way'), { recursive: true });
  controller.send({ removed: true });
  await until('the end', () => agent.status().mode === 'removed' && !controller.linked);
  await until('the gossip', () => agent.status().tier === 'free');
  t.ok(
    log.some((line) => line.includes('removed.json')),
    'the failure is logged',
  );
});

t.test('a second agent on the same data directory does not start', async (t) => {
  const { start } = await world(t);
  await start();
  await t.rejects(start(), { code: 'failed_precondition' });
});
