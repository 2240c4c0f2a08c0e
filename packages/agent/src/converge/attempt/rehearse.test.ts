import { readFileSync, writeFileSync } from 'node:fs';
import type { GatePolicy, ManifestService } from '@shoal/common';
import t from 'tap';
import { change, goodMinute, type Scene, scene } from '../drain/scene.test.support.js';
import { fetchText, toyService } from '../testing/harness.test.support.js';

/** A toy that reloads, has no drain, answers with the status in its body, and notes the requests that it gets. */
function toy({ directory }: Scene, port: number, status: number): ManifestService {
  const service = toyService({ directory, port, address: '127.41.0.1', body: String(status) });
  const program = `${directory}/toy.mjs`;
  const answer = `? 404 : Number(current.body);
  if (!request.url.startsWith('/healthz')) appendFileSync('${directory}/requests',
    [request.method, request.url, request.socket.remoteAddress, Object.keys(request.headers).sort()].join(' ') + '\\n');`;
  writeFileSync(program, readFileSync(program, 'utf8').replace('? 404 : 200;', answer));
  return service;
}

function gate(drains: boolean, more: GatePolicy = {}): GatePolicy {
  const rehearsals = [{ service: 'toy', paths: [{ path: '/shop' }], drains }];
  return { observeMs: 200, changedAnswers: 'stop', rehearsals, ...more };
}

t.test('a bad change is found and undone while load balancers avoid the service', async (t) => {
  const s = await scene(t, 18_611);
  await change(s, 1, [toy(s, 18_611, 200)]);
  const report = await change(s, 2, [toy(s, 18_611, 404)], gate(true));
  t.match(report.failure, {
    step: 'rehearsal',
    message: /^GET \/shop at .* with 404, 200 before/,
    undone: true,
  });
  const events = s.host.events.map(({ step, kind, text }) => `${step} ${kind} ${text}`);
  const at = (pattern: RegExp): number => events.findIndex((event) => pattern.test(event));
  t.ok(at(/^drain done drained/) >= 0 && at(/^drain done drained/) < at(/^config started/));
  t.ok(at(/^config undone/) < at(/accepts requests again/));
  const requests = new Set(readFileSync(`${s.directory}/requests`, 'utf8').trim().split('\n'));
  t.strictSame([...requests], ['GET /shop 127.83.72.1 accept,connection,host,user-agent']);
  t.equal(await fetchText(s.url), '200');
});

t.test('a new load balancer that refuses all connections fails', async (t) => {
  const s = await scene(t, 18_631);
  const deaf = { ...toy(s, 18_631, 200), ports: [{ name: 'http', port: '18631', address: '127.41.0.2' }] };
  const { failure } = await change(s, 1, [{ ...deaf, kind: 'load-balancer' }], gate(false));
  t.match(failure, { step: 'rehearsal', message: 'refuses all connections at http://127.41.0.2:18631' });
  t.equal((await change(s, 2, [deaf], gate(false))).runningRevision, 2, 'another kind is only not verified');
});

t.test('the report names the evidence, and the steps that can not be undone', async (t) => {
  const s = await scene(t, 18_612);
  await change(s, 1, [toy(s, 18_612, 200)]);
  const next = toy(s, 18_612, 201);
  const migration = { type: 'exec', id: 'migrate', command: ['true'] } as const;
  const { evidence } = await change(s, 2, [{ ...next, steps: [migration, ...next.steps] }], gate(false));
  t.match(evidence, [{ service: 'toy', found: ['rehearsal: GET /shop 201'], lastingSteps: ['toy/migrate'] }]);
  const bad = toy(s, 18_612, 500);
  const { failure } = await change(s, 3, [{ ...bad, steps: [migration, ...bad.steps] }], gate(false));
  t.match(failure, { undone: true, lastingSteps: ['toy/migrate'] });
  // The fake has an answer for short periods, and a pause after the rollback splits the minute into two.
  s.traffic.window = () => undefined;
  const blind = await change(s, 4, [toy(s, 18_612, 202)], { observeMs: 200 });
  t.same(blind.evidence?.[0]?.found, []);
  t.same(blind.evidence?.[0]?.gaps, ['no rehearsal', 'it has no access log']);
});

t.test('a service with clients of its own leaves its port only if that is accepted', async (t) => {
  const s = await scene(t, 18_613);
  const at = (port: number): ManifestService => s.service('same', { port });
  await change(s, 1, [at(18_613)]);
  s.traffic.before = goodMinute;
  const refused = await change(s, 2, [at(18_614)], gate(false));
  t.match(refused.failure?.message, /^http:\/\/127.41.0.1:18613 no longer answers, .* --accept \/,/);
  t.equal((await change(s, 3, [at(18_615)], gate(false, { accepted: ['/'] }))).runningRevision, 3);
});

t.test("a rehearsal after a reload ends an idle node's wait, but not a time that was set", async (t) => {
  const s = await scene(t, 18_616);
  const proved = (status: number): ManifestService => {
    const service = toy(s, 18_616, status);
    const health = { url: service.health?.url ?? '', interval: '50ms', provedByTraffic: true };
    return { ...service, health: { ...health, healthyFor: status === 200 ? '0s' : '1h', deadline: '2h' } };
  };
  await change(s, 1, [proved(200)]);
  s.traffic.before = { ...goodMinute, requests: 0 };
  t.equal(
    (await change(s, 2, [proved(201)], gate(false, { observeMs: 3_600_000, adapts: true }))).runningRevision,
    2,
  );
  await change(s, 3, [proved(202)], gate(false, { observeMs: 300 }));
  t.ok(s.host.kinds().includes('gate:done'));
});
