import { writeFileSync } from 'node:fs';
import type { GatePolicy, ManifestService, Rehearsal } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { change, type Scene, scene } from '../drain/scene.test.support.js';

const port = 18_641;
const http = (handler: string): string =>
  `require('http').createServer((request, response) => { ${handler} })`;
const answers = (status: number): string => http(`response.writeHead(${status}).end()`);
const broken = http(`console.log('Error: no such table: items'); response.writeHead(503).end()`);
const notHttp = `require('net').createServer((socket) => socket.on('error', () => {}).end('-ERR\\r\\n'))`;

/** A service like those of the blueprint `app`, whose health is its open port. */
function application(s: Scene, server: string, health: object = {}): ManifestService {
  const toy = s.service('');
  return {
    ...toy,
    process: { command: ['{{ nodeBinary }}', '-e', `${server}.listen(${port}, '127.41.0.1')`] },
    ports: [{ name: 'http', port: String(port) }],
    health: {
      url: `tcp://127.41.0.1:${port}`,
      interval: '50ms',
      healthyFor: '50ms',
      deadline: '6s',
      ...health,
    },
  };
}

function gate(rehearsal: Rehearsal = {}): GatePolicy {
  return { observeMs: 50, rehearsals: [{ service: 'toy', paths: [{ path: '/' }], ...rehearsal }] };
}

t.test('a new service that serves nothing fails with its own output', async (t) => {
  const s = await scene(t, port);
  const { failure } = await change(s, 1, [application(s, broken)], gate());
  t.match(failure, {
    step: 'rehearsal',
    message: /^the new service served no request .* answered with 503\. .*healthPath.*no such table: items$/,
    output: 'no such table',
    undone: true,
  });
});

t.test('so does a container without a load balancer', async (t) => {
  const s = await scene(t, port);
  const container = { ...application(s, broken), kind: 'container-application', ports: [] } as const;
  t.match((await change(s, 1, [container], gate())).failure?.message, 'GET / was answered with 503');
});

t.test('so does one that gives its load balancer no answer', async (t) => {
  const s = await scene(t, port);
  const { failure } = await change(s, 1, [application(s, notHttp)], gate({ backendPorts: [`http:${port}`] }));
  t.match(failure?.message, 'GET / got no answer');
});

t.test('one answer is enough', async (t) => {
  const onlyOk = http(`response.writeHead(request.url === '/ok' ? 200 : 500).end()`);
  const cases: Record<string, [server: string, health?: object, rehearsal?: Rehearsal]> = {
    'a 401': [answers(401)],
    'a 404': [answers(404)],
    'from its health path': [onlyOk, { url: `http://127.41.0.1:${port}/ok` }],
    'from another rehearsed path': [onlyOk, {}, { paths: [{ path: '/' }, { path: '/ok' }] }],
    'none, in another protocol': [notHttp],
    'none, while its database is to come': [broken, {}, { paths: [{ path: '/', pending: true }] }],
  };
  for (const [name, [server, health, rehearsal]] of Object.entries(cases))
    await t.test(name, async (t) => {
      const s = await scene(t, port);
      t.equal((await change(s, 1, [application(s, server, health)], gate(rehearsal))).runningRevision, 1);
    });
});

t.test('a slow starter has until its start times out', async (t) => {
  const s = await scene(t, port);
  const warm = `${s.directory}/warm`;
  const server = http(`response.writeHead(require('fs').existsSync('${warm}') ? 200 : 503).end()`);
  const changed = change(s, 1, [application(s, server, { deadline: '1h' })], gate());
  await until('the wait', () => s.host.events.some(({ text }) => text?.startsWith('nothing is served yet')));
  writeFileSync(warm, '');
  t.match(await changed, { runningRevision: 1, evidence: [{ found: ['rehearsal: GET / 200'] }] });
});

t.test('a release that a stopped service got must serve when it is started', async (t) => {
  const s = await scene(t, port, []);
  await change(s, 1, [application(s, answers(200))], gate());
  await s.host.converger.commands.run('toy', 'stop');
  const { evidence } = await change(s, 2, [application(s, broken)], gate());
  t.match(evidence, [{ traffic: 'stopped', found: { length: 0 } }]);
  await t.rejects(
    s.host.converger.commands.run('toy', 'start'),
    /served no request.*Revision 2 .*shoal undo toy/,
  );
});

t.test('a service that was broken before only has to be no worse', async (t) => {
  const s = await scene(t, port);
  await change(s, 1, [application(s, answers(500))]);
  t.equal((await change(s, 2, [application(s, broken)], gate())).runningRevision, 2);
});
