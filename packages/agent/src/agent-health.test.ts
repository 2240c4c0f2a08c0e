import { rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { Agent } from './agent.js';
import type { Converger } from './converge/converger.js';
import { createConverger } from './converge/create-converger.js';
import { readAgentConfig } from './host/config.js';

const host = `${await ownNetwork('127.50')}.1`;
const outside = `${host}:9894`;

/** Answers with its argument, and fails while the file `sick` exists. */
const program = `
const [, , sick, body] = process.argv;
require('node:http').createServer((request, response) => {
  response.writeHead(require('node:fs').existsSync(sick) ? 500 : 200).end(body);
}).listen(8080, '${host}');`;

const blueprint = `name: web
version: 1.0.0
description: answers with the agent's health address
parameters: {}
steps: [{ id: run, type: service }]
process:
  command: ["{{ nodeBinary }}", "${t.testdirName}/web.cjs", "${t.testdirName}/sick", "{{ service.healthAddress }}"]
health: { url: "http://${host}:8080/", interval: 50ms, healthyFor: 50ms }
`;

t.teardown(() => running?.agent.stop());
const directory = t.testdir({
  blueprints: { web: { 'blueprint.yaml': blueprint } },
  'web.cjs': program,
  'agent.yaml': `health: { listen: "${outside}" }\n`,
  'local.yaml': 'cluster: local\nservices: {}\n',
});

async function start(flags: object = {}): Promise<{ agent: Agent; converger: Converger | undefined }> {
  let converger: Converger | undefined;
  const config = await readAgentConfig({
    configFile: join(directory, 'agent.yaml'),
    flags: {
      dataDir: join(directory, 'data'),
      supervisor: 'process',
      blueprints: [join(directory, 'blueprints')],
      'standalone.spec': join(directory, 'local.yaml'),
      'standalone.secrets': join(directory, 'secrets.yaml'),
      'gossip.listen': `${host}:0`,
      'metrics.listen': `${host}:9899`,
      ...flags,
    },
  });
  const agent = await Agent.start(config, {
    logger: createLogger({ name: 'agent', level: 'silent' }),
    createConverger: (options) => {
      converger = createConverger(options);
      return converger;
    },
  });
  return { agent, converger };
}

let running: Awaited<ReturnType<typeof start>> | undefined = await start();

/** Status and health, such as `200 ok`. */
async function ask(path: string, method = 'GET', address = outside): Promise<string> {
  const response = await fetch(`http://${address}${path}`, { method, headers: { connection: 'close' } });
  await response.arrayBuffer();
  return `${response.status} ${response.headers.get('shoal-health')}`;
}

function becomes(expected: string): Promise<unknown> {
  return until(expected, async () => (await ask('/health/web')) === expected);
}

t.test('a node gets requests once its service is healthy, without any controller', async (t) => {
  t.equal(await ask('/health'), '503 unknown');
  await writeFile(
    join(directory, 'local.yaml'),
    'cluster: local\nservices: { web: { blueprint: web, nodes: all } }',
  );
  await becomes('200 ok');
  t.equal(await ask('/health'), '200 ok');
  t.equal(await ask('/health/other'), '503 unknown');
  const local = await (await fetch(`http://${host}:8080/`)).text();
  t.equal(local, `${host}:9899`, 'templates get the metrics port');
  t.equal(await ask('/health/web', 'GET', local), '200 ok');
});

t.test('it understands the requests of common load balancers, and serves nothing else', async (t) => {
  for (const method of ['HEAD', 'OPTIONS']) t.equal(await ask('/health/web/?from=lb', method), '200 ok');
  for (const version of ['1.0', '1.1']) {
    const socket = connect({ host, port: 9894 });
    socket.write(`GET /health HTTP/${version}\r\nConnection: Close\r\n\r\n`);
    t.match(
      await text(socket),
      /^HTTP\/1\.1 200 OK\r\nShoal-Health: ok\r\n.*\r\n\r\nok\n$/s,
      `no Host in ${version}`,
    );
  }
  t.equal(await ask('/health', 'POST'), '405 unknown');
  for (const path of ['/', '/metrics', '/status', '/health/web/more'])
    t.equal(await ask(path), '404 unknown');
});

t.test('an unhealthy service answers 503 until it recovers', async (t) => {
  await writeFile(join(directory, 'sick'), '');
  await becomes('503 unhealthy');
  t.equal(await ask('/health'), '503 unhealthy');
  await rm(join(directory, 'sick'));
  await becomes('200 ok');
});

t.test('a drain answers 503, also from the first moment after a restart', async (t) => {
  await running?.converger?.drain(['other']);
  t.equal(await ask('/health/web'), '200 ok', 'the drain of another service');
  await running?.converger?.drain(['*']);
  t.equal(await ask('/health'), '503 draining');
  await running?.agent.stop();
  running = undefined;
  const first = until('an answer', () => ask('/health/web').catch(() => undefined));
  running = await start();
  t.equal(await first, '503 draining');
  await running.converger?.drain([]);
  await becomes('200 ok');
});

t.test('a health port that is in use is reported', async (t) => {
  await t.rejects(start({ dataDir: join(directory, 'second'), 'metrics.listen': 'off' }), {
    reason: 'agent-health-address-unavailable',
    message: `can't serve health on ${outside}: the address is already in use`,
  });
});
