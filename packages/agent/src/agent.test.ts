import { appendFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { join } from 'node:path';
import { agentRequests, type Manifest } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { manifest, world } from './agent.test.support.js';

t.test('answers requests on the link', async (t) => {
  const { controller, start } = await world(t);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const service = { name: 'web' } as Manifest['services'][number];
  controller.send({
    check: { id: 'q1', manifest: controller.offerOf(manifest({ services: [service] })).manifest ?? null },
    members: { id: 'q2' },
  });
  const find = () => [
    controller.messages.find((m) => m.checkResult?.id === 'q1')?.checkResult,
    controller.messages.find((m) => m.membersResult?.id === 'q2')?.membersResult,
  ];
  await until('the answers', () => find().every((answer) => answer));
  t.match(find()[0], { differences: [{ service: 'web', step: 'config' }], error: '' });
  t.match(JSON.parse((find()[1] as { membersJson: string }).membersJson), [
    { name: 'node-1', state: 'alive', tags: { role: 'agent', tier: 'premium' } },
  ]);
  const before = controller.messages.length;
  controller.send({ reportFullState: true });
  await until('a report', () => controller.messages.length > before);
  t.equal(controller.messages.at(-1)?.report?.full, true);
});

t.test('responds to each request with its id', async (t) => {
  const { controller, start } = await world(t);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  for (const [id, { response, bareId }] of Object.entries(agentRequests)) {
    controller.send({ [id]: bareId ? id : { id } });
    const message = await until(response, () => controller.messages.find((one) => one[response]));
    t.equal(message[response]?.id, id);
  }
});

t.test('drained services become a tag, offers contain their gate, and logs become metrics', async (t) => {
  const { controller, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  let asked = 0;
  const tag = async (): Promise<string | undefined> => {
    asked += 1;
    const id = `q${asked}`;
    controller.send({ members: { id } });
    const answer = () => controller.messages.find((m) => m.membersResult?.id === id)?.membersResult;
    await until('the answer', answer);
    return JSON.parse((answer() as { membersJson: string }).membersJson)[0].tags.drain;
  };
  t.equal(await tag(), undefined);
  controller.send({ drain: { services: ['api', 'web'] } });
  await until('it to be drained', () => converger.drained.length === 2);
  t.equal(await tag(), 'api,web');
  controller.send({ drain: { services: [] } });
  await until('it to be undrained', () => converger.drained.length === 0);
  t.equal(await tag(), undefined);

  controller.send({ offer: { ...controller.offerOf(manifest()), gate: { observeMs: 0, minRequests: 5 } } });
  await until('the offer', () => converger.offers.length === 1);
  t.match(converger.offers[0]?.gate, { observeMs: 0, minRequests: 5 });
  t.equal(converger.offers[0]?.gate?.maxLatencyIncrease, undefined, 'the agent uses its own default');

  const file = join(t.testdirName, 'access.log');
  const traffic = { status: 'status', seconds: 'took' };
  converger.observe([
    { service: 'web', logs: [{ source: 'access', file, parser: 'json', traffic }], metrics: [] },
  ]);
  await appendFile(file, '{"status":200,"took":0.1}\n{"status":502,"took":0.1}\n'.repeat(10));
  await until('a sample', () =>
    controller.samples.some((s) => (s.values['service.web.requests_per_s'] ?? 0) > 0),
  );
  const sample =
    controller.samples.find((s) => (s.values['service.web.requests_per_s'] ?? 0) > 0)?.values ?? {};
  t.equal(sample['service.web.error_rate'], 0.5);
  t.ok(Math.abs((sample['service.web.latency_p95_s'] ?? 0) / 0.1 - 1) < 0.02);
  const counts = () => controller.samples.flatMap((s) => s.traffic.flatMap((slot) => slot.counts));
  await until('all requests', () => counts().reduce((sum, { requests }) => sum + requests, 0) === 20);
  t.match(counts()[0], { by: 'all', name: '' });

  // The configured interval is a second.
  controller.send({ liveTraffic: { everyMs: 250, forMs: 60_000 } });
  const isEarly = (at: number, index: number) => at - (controller.samples[index - 1]?.atMs ?? 0) < 600;
  await until('samples for somebody who is looking', () =>
    controller.samples.some(({ atMs }, index) => isEarly(atMs, index)),
  );
});

t.test('an overloaded controller gets fewer samples with all requests, while the link lasts', async (t) => {
  const { controller, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const file = join(t.testdirName, 'access.log');
  const logs = [{ source: 'access', file, parser: 'json', traffic: { status: 'status' } }] as const;
  converger.observe([{ service: 'web', logs, metrics: [] }]);
  const interval = () => controller.samples.at(-1)?.values['agent.sample_interval_s'];
  controller.send({ pace: { minSampleIntervalMs: 2000 } });
  await until('the announcement', () => interval() === 2);
  await appendFile(file, '{"status":200}\n'.repeat(20));
  const counts = () => controller.samples.flatMap((s) => s.traffic.flatMap((slot) => slot.counts));
  const requests = () => counts().reduce((sum, count) => sum + count.requests, 0);
  await until('all requests', () => requests() >= 20);
  t.equal(requests(), 20);
  controller.down();
  await until('the loss', () => agent.status().cluster?.link !== 'connected');
  await controller.up();
  await until('the configured interval', () => interval() === undefined);
});

t.test('step events arrive in order, also those from an outage', async (t) => {
  const { controller, log, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  controller.down();
  await until('the loss', () => agent.status().cluster?.link !== 'connected');
  const texts = Array.from({ length: 500 }, (_, i) => `line ${i}`);
  for (const text of texts) {
    converger.listener.stepEvent({
      revision: 1,
      hash: 'h',
      service: 's',
      step: 'x',
      kind: 'output',
      text,
      atMs: 1,
    });
  }
  const dials = () => log.filter((line) => line.includes('no link to the controller')).length;
  const before = dials();
  await until('failed attempts', () => dials() > before + 2);
  await controller.up();
  const received = () => controller.messages.flatMap((m) => m.stepEvents.map((e) => e.text));
  await until('the events', () => received().length === texts.length);
  t.strictSame(received(), texts);
  const second = controller.messages.findLastIndex((m) => m.hello !== null);
  t.strictSame(
    controller.messages.slice(second).map((m) => m.sequence),
    controller.messages.slice(second).map((_, i) => i + 1),
  );
});

t.test('a missing message from the controller leads to a new stream', async (t) => {
  const { controller, start } = await world(t);
  const { agent } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  controller.send({ reportFullState: true }, 7);
  await until('a new stream', () => controller.streams === 2 && agent.status().cluster?.link === 'connected');
});

t.test('reconnects later if the controller asks for it', async (t) => {
  const { controller, log, start } = await world(t);
  controller.retryAfterMs = 700;
  const { agent } = await start();
  await until('the refusal', () => log.some((line) => line.includes('too many links')));
  const wait = (
    JSON.parse(log.find((line) => line.includes('too many links')) ?? '{}') as { retryInMs: number }
  ).retryInMs;
  t.ok(wait >= 700, `waits ${wait} ms`);
  controller.retryAfterMs = undefined;
  await until('the link', () => agent.status().cluster?.link === 'connected');
});

t.test('every line is sent exactly once over an outage, a rotation and a restart', async (t) => {
  const { controller, dataDir, start } = await world(t);
  const file = join(t.testdirName, 'access.log');
  const written: string[] = [];
  const write = async (count: number) => {
    const lines = Array.from(
      { length: count },
      (_, i) => `{"n":${written.length + i},"time":"2026-11-21T08:00:00Z"}`,
    );
    written.push(...lines);
    await appendFile(file, `${lines.join('\n')}\n`);
  };
  await writeFile(file, '');
  const services = [
    { service: 'web', metrics: [], logs: [{ source: 'access', file, parser: 'json' as const }] },
  ];
  const { agent, converger } = await start();
  converger.observe(services);
  await until('the link', () => agent.status().cluster?.link === 'connected');
  await write(200);
  await until('the first lines', () => controller.lines.size === written.length);
  controller.down();
  await write(300);
  await rename(file, `${file}.1`);
  await write(300);
  await agent.stop();
  await write(50);
  const again = await start();
  again.converger.observe(services);
  await controller.up();
  await write(50);
  await until('all lines', () => controller.lines.size >= written.length);
  const found = [...controller.lines].sort(([a], [b]) => a - b).map(([, line]) => line);
  t.strictSame([...found].sort(), [...written].sort(), 'none lost, none twice');
  t.match(controller.lineFields.get(1), { n: '0' });
  await until('stats', () => controller.samples.some((s) => 'cpu.used' in s.values));
  t.ok((await stat(join(dataDir, 'spool', 'logs'))).isDirectory());
});

t.test('the local API returns members and status, the metrics server the figures', async (t) => {
  const { start } = await world(t);
  // A socket's path must be short.
  const dataDir = join('/tmp', `shoal-agent-${process.pid}`);
  const { agent } = await start({ dataDir });
  t.teardown(() => rm(dataDir, { recursive: true, force: true }));
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const socketPath = join(dataDir, 'agent.sock');
  t.equal((await stat(socketPath)).mode & 0o777, 0o600);
  const members = JSON.parse(await get({ socketPath, path: '/members' })) as { members: { name: string }[] };
  t.match(members.members, [{ name: 'node-1', state: 'alive' }]);
  t.match(JSON.parse(await get({ socketPath, path: '/status' })), {
    ...{ node: 'node-1', mode: 'clustered', members: { alive: 1 }, pools: { nodes: 1 } },
    lease: { state: 'active', warnings: [] },
  });
  const { trustedTime } = agent.status().lease;
  await until('the time of now', () => agent.status().lease.trustedTime > trustedTime);
  const [host, port] = (agent.metricsAddress ?? '').split(':');
  const text = await get({ host: host ?? '', port: port ?? '', path: '/metrics' });
  t.match(text, /^shoal_agent_link_up 1$/m);
  t.match(text, /^shoal_agent_gossip_members_alive 1$/m);
});

function get(options: { socketPath?: string; host?: string; port?: string; path: string }): Promise<string> {
  return new Promise((resolve, reject) => {
    request({ agent: false, ...options }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => {
        text += chunk.toString();
      });
      response.on('end', () => resolve(text));
    })
      .on('error', reject)
      .end();
  });
}
