import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { RunningController } from '../controller.js';
import { agents, fixture, start } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { bulkAnswer, documentsOf, startServer } from './export/export.test.support.js';

/** Accepts OTLP and the bulk API, unless it is down. */
async function startEngine(t: Test) {
  const engine = { isDown: false, lines: [] as { id: string; message?: unknown }[], metrics: [] as string[] };
  const { url } = await startServer(t, (response, request) => {
    if (engine.isDown) return response.writeHead(503).end('starting');
    if (request.url === '/v1/metrics') return response.end(void engine.metrics.push(request.body.toString()));
    const documents = documentsOf(request);
    engine.lines.push(...documents);
    return response.end(bulkAnswer(documents.map(() => 201)));
  });
  const destinations = [
    { name: 'search', elasticsearch: url },
    { name: 'otel', otlp: url, send: ['metrics' as const], interval: '1s' },
  ];
  return Object.assign(engine, { config: { export: destinations } });
}

async function metricsOf({ config, addresses }: RunningController): Promise<string> {
  const authorization = `Bearer ${readFileSync(join(config.dataDir, 'metrics-token'), 'utf8').trim()}`;
  return (await fetch(`http://${addresses.http}/metrics`, { headers: { authorization } })).text();
}

t.test('a failing destination is reported, and gets the rest after a restart', async (t) => {
  const [directory, engine] = [fixture(t), await startEngine(t)];
  const first = await start(t, directory, engine.config);
  const [agent] = (await agents(t, first, ['a'])) as [FakeAgent];
  await agent.shipLogs('s', [1]);
  await until(
    'a line and the node',
    () => engine.lines.length > 0 && engine.metrics.at(-1)?.includes('shoal_agent_link_up'),
  );
  engine.isDown = true;
  await agent.shipLogs('s', [2]);
  const notice = await until('a notice', async () =>
    (await first.parts.status.view()).notices.find(({ text }) => text.includes('to search')),
  );
  t.match(notice, {
    code: 'export-failing',
    text: /^Export of logs to search has been failing since .*503: starting$/,
  });
  const metrics = await metricsOf(first);
  t.match(metrics, 'shoal_export_sent_total{destination="search",data="logs"} 1\n');
  t.match(metrics, 'shoal_export_failing{destination="search",data="logs"} 1\n');
  await first.stop();
  engine.isDown = false;
  await start(t, directory, engine.config);
  await until('the second line', () => engine.lines.length > 1);
  t.same(
    engine.lines.map(({ message }) => message),
    ['line 1', 'line 2'],
  );
});

t.test(
  'a former leader sends its backlog, and a line that two leaders got has one id',
  { skip: needs('etcd') },
  async (t) => {
    const engine = await startEngine(t);
    const cluster = await startControllers(t, { count: 2, config: engine.config });
    const first = await cluster.leader();
    const [agent] = (await agents(t, first, ['a'])) as [FakeAgent];
    engine.isDown = true;
    await agent.shipLogs('s', [1, 2]);
    const again = new FakeAgent((await cluster.changeLeader('c2')).addresses.grpc, agent.identity);
    t.teardown(() => again.close());
    await again.shipLogs('s', [2, 3]);
    t.match(await metricsOf(first), 'shoal_export_sent_total{destination="search",data="logs"} 0\n');
    engine.isDown = false;
    await until('all lines', () => engine.lines.length === 4);
    t.same([...new Map(engine.lines.map(({ id, message }) => [id, message])).values()].sort(), [
      'line 1',
      'line 2',
      'line 3',
    ]);
    await until("a follower's metrics", () =>
      engine.metrics.some(
        (text) => text.includes('shoal_controller_is_leader') && !text.includes('shoal_nodes'),
      ),
    );
  },
);
