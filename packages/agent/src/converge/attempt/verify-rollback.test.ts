import { readFileSync, writeFileSync } from 'node:fs';
import type { ManifestService } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { change, type Scene, scene } from '../drain/scene.test.support.js';
import { manifestOf, toyService } from '../testing/harness.test.support.js';

/** A toy without a drain. `breaks`: its change makes every version answer 500 below this path. */
function toy({ directory, url }: Scene, body: string, breaks = '', deadline = '4s'): ManifestService {
  const [program, broken] = [`${directory}/toy.mjs`, `${directory}/broken`];
  const command = ['sh', '-c', `printf ${breaks || 'nothing'} > ${broken}`];
  const steps = [{ type: 'exec', id: 'damage', command, undo: ['true'] }] as const;
  const service = toyService({
    directory,
    port: Number(new URL(url).port),
    address: '127.41.0.1',
    body,
    steps,
  });
  const fault = `if (request.url.startsWith(readFileSync('${broken}', 'utf8') || '-')) return response.writeHead(500).end();`;
  writeFileSync(program, readFileSync(program, 'utf8').replace('(request, response) => {', `$& ${fault}`));
  return { ...service, health: { url: '', ...service.health, deadline } };
}

/** The process needs more time to start than to reload. */
const start = (s: Scene) => change(s, 1, [toy(s, 'one', '', '1m')]);
const hasEvent = (s: Scene, kind: string) => until(kind, () => s.host.kinds().includes(kind));

t.test('an old version that stays unhealthy is reported, with or without a drain', async (t) => {
  const s = await scene(t, 18_671);
  await start(s);
  for (const [index, more] of [
    {},
    { drain: { on: 'change', quiet: '20ms', settle: '50ms' } } as const,
  ].entries()) {
    await change(s, 2 * index + 1, [{ ...toy(s, 'one'), ...more }]);
    const { failure } = await change(s, 2 * index + 2, [{ ...toy(s, 'two', '/', '300ms'), ...more }]);
    t.match(failure, { undone: true, rollbackFailure: { service: 'toy', message: /within 4s: .* 500/ } });
  }
});

t.test('so is one that is healthy, but fails a request that it had served', async (t) => {
  const s = await scene(t, 18_672);
  await start(s);
  const gate = { observeMs: 200, rehearsals: [{ service: 'toy', paths: [{ path: '/shop' }] }] };
  const { failure } = await change(s, 2, [toy(s, 'two', '/shop', '1m')], gate);
  t.match(failure?.rollbackFailure?.message, /^GET \/shop at .* with 500, 200 before$/);
});

t.test('so is one whose change was aborted', async (t) => {
  const s = await scene(t, 18_673);
  await start(s);
  const old = toy(s, 'one');
  await change(s, 1, [old]);
  s.host.events.length = 0;
  s.host.offer(manifestOf(2, toy(s, 'two', '/', '1h')));
  await hasEvent(s, 'run:done');
  s.host.offer(manifestOf(1, old));
  await until('the rollback', () => s.host.converger.report().state === 'IDLE');
  t.match(s.host.converger.report().failure, { step: 'superseded', rollbackFailure: { service: 'toy' } });
});

t.test('a rollback lasts until the old version works, or until a repair arrives', async (t) => {
  const s = await scene(t, 18_674);
  await change(s, 1, [toy(s, 'one', '', '1h')]);
  const failing = change(s, 2, [toy(s, 'two', '/', '300ms')]);
  await hasEvent(s, 'health:output');
  t.equal(s.host.converger.report().state, 'UNDOING');
  writeFileSync(`${s.directory}/broken`, '');
  const { failure } = await failing;
  t.same([failure?.undone, failure?.rollbackFailure], [true, undefined]);

  s.host.events.length = 0;
  s.host.offer(manifestOf(3, toy(s, 'three', '/', '300ms')));
  await hasEvent(s, 'service:undone');
  t.equal((await change(s, 4, [toy(s, 'four', '', '1m')])).runningRevision, 4);
});
