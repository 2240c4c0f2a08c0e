import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { GatePolicy, ManifestService } from '@shoal/common';
import { manifestHash } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import { change, goodMinute, type Scene, scene } from '../drain/scene.test.support.js';
import type { Applied } from '../model/state.js';
import { serviceHandler } from '../steps/service.js';
import { decideAction, wantedOf } from '../steps/service-action.js';
import { fetchText, manifestOf, notesOf } from '../testing/harness.test.support.js';

/** Offers what runs while another manifest waits at `at`; resolves once it is all as before, and with how long that took, in milliseconds. */
async function takeBack(
  t: Test,
  s: Scene,
  [first, second]: readonly [ManifestService, ManifestService],
  at: () => boolean,
  gate?: GatePolicy,
): Promise<number> {
  await change(s, 1, [first]);
  s.host.events.length = 0;
  s.host.offer(manifestOf(2, second), false, gate);
  await until('it to wait', at);
  const begun = performance.now();
  const old = manifestOf(1, first);
  s.host.offer(old);
  await until('it to be as before', () => {
    const { state, runningHash } = s.host.converger.report();
    return state === 'IDLE' && runningHash === manifestHash(old);
  });
  const tookMs = performance.now() - begun;
  t.match(s.host.converger.report(), { failedHash: '', failure: null, draining: [] });
  t.equal(await fetchText(s.url), 'one');
  const told = s.host.events.filter(({ step }) => step === 'superseded');
  t.match(told, [{ kind: 'output', text: /another revision was requested/ }], 'it says why');
  return tookMs;
}

const patient: ManifestService['drain'] = { quiet: '20ms', settle: '50ms', timeout: '60s' };

t.test('an attempt that drains is given up for another manifest', async (t) => {
  const s = await scene(t, 18451);
  const services = [s.service('one'), s.service('two', {}, patient)] as const;
  await change(s, 1, [services[0]]);
  s.traffic.seen = Number.POSITIVE_INFINITY;
  const tookMs = await takeBack(t, s, services, () => s.host.converger.draining().includes('toy'));
  t.ok(tookMs < 45_000, `${Math.round(tookMs)} ms`);
  t.strictSame(notesOf(s.directory), ['start'], 'nothing was touched');
});

t.test('one that waits for health goes back, drained until the old one is healthy', async (t) => {
  const s = await scene(t, 18452);
  const sick = s.service('two', { healthPath: '/healthz/none' });
  const services = [
    s.service('one'),
    { ...sick, health: sick.health && { ...sick.health, deadline: '60s' } },
  ];
  const waits = (): boolean => s.host.converger.report().state === 'GATING';
  const tookMs = await takeBack(t, s, services as [ManifestService, ManifestService], waits);
  t.ok(tookMs < 45_000, `${Math.round(tookMs)} ms`);
  const undrained = s.told().filter((kind) => kind.startsWith('drain:done'));
  t.equal(undrained.length, 2, 'taken out of the load balancers once, and put back once');
});

t.test('one whose traffic is watched goes back at once, drained again', async (t) => {
  const s = await scene(t, 18453);
  s.traffic.before = goodMinute;
  const watches = (): boolean => s.host.kinds().includes('gate:started');
  const gate = { observeMs: 60_000 };
  const tookMs = await takeBack(t, s, [s.service('one'), s.service('two')], watches, gate);
  t.ok(tookMs < 45_000, `${Math.round(tookMs)} ms`);
});

t.test('what only waits for something ends, what changes something goes on to its end', async (t) => {
  const s = await scene(t, 18454);
  const marker = join(s.directory, 'ran');
  const slow = [
    '{{ nodeBinary }}',
    '-e',
    `setTimeout(() => require('fs').writeFileSync('${marker}', ''), 1500)`,
  ];
  const steps: ManifestService['steps'] = [
    { type: 'exec', id: 'slow', command: slow, undo: ['mv', marker, `${marker}.undone`] },
    { type: 'wait', id: 'port', port: '127.41.0.1:9', timeout: '60s', interval: '30s' },
  ];
  const services = [s.service('one'), s.service('two', { steps })] as const;
  await takeBack(t, s, services, () => s.host.kinds().includes('slow:started'));
  t.ok(existsSync(`${marker}.undone`), 'the command had ended when it was undone');
  t.notOk(s.host.kinds().includes('port:started'), 'nothing more was begun');
  const tookMs = await takeBack(t, s, services, () => s.host.kinds().includes('port:output'));
  t.ok(tookMs < 45_000, `${Math.round(tookMs)} ms`);
});

t.test('a third manifest is converged to once the second one is taken back', async (t) => {
  const s = await scene(t, 18455);
  await change(s, 1, [s.service('one')]);
  s.host.offer(manifestOf(2, s.service('two', { healthPath: '/healthz/none' })));
  await until('it to wait', () => s.host.converger.report().state === 'GATING');
  // Whether there is any traffic to compare with would depend on how long the rollback took.
  const report = await change(s, 3, [s.service('three')], { observeMs: 0 });
  t.match(report, { runningRevision: 3, failedHash: '' });
  t.equal(await fetchText(s.url), 'three');
});

t.test('an offer that would not be acted upon interrupts nothing', async (t) => {
  const s = await scene(t, 18456);
  await change(s, 1, [s.service('one')]);
  const bad = manifestOf(2, s.service('bad'));
  await s.host.converge(bad);
  s.traffic.before = goodMinute;
  const good = manifestOf(3, s.service('three'));
  s.host.offer(good, false, { observeMs: 1500 });
  await until('it to be watched', () => s.host.kinds().includes('gate:started'));
  s.host.offer(bad);
  await until('the gate to be passed', () => s.host.kinds().includes('gate:done'));
  t.notOk(s.host.kinds().includes('superseded:output'));
});

t.test('a download that never ends is left', async (t) => {
  const s = await scene(t, 18457);
  const mirror = createServer((_, response) => response.write('x'));
  mirror.listen(18458, '127.41.0.1');
  t.teardown(() => mirror.close().closeAllConnections());
  const path = join(s.directory, 'file');
  const url = 'http://127.41.0.1:18458/';
  const steps: ManifestService['steps'] = [
    { type: 'download', id: 'slow', url, sha256: '0'.repeat(64), path, timeout: '60s' },
  ];
  const services = [s.service('one'), s.service('two', { steps })] as const;
  const tookMs = await takeBack(t, s, services, () => s.host.kinds().includes('slow:started'));
  t.ok(tookMs < 45_000, `${Math.round(tookMs)} ms`);
  t.strictSame(
    readdirSync(s.directory).filter((name) => name.includes('file')),
    [],
  );
});

t.test('a program that never gets ready is left, and started anew with the old files', async (t) => {
  const superseded = new AbortController();
  const saved: Applied[] = [];
  const supervisor = {
    kind: 'systemd',
    status: async () => ({ state: 'running' }),
    restart: () => new Promise(() => superseded.abort()),
  };
  const service = { name: 'toy', process: { unit: 'toy.service' } as ProcessSpec, steps: [] };
  const context = {
    service,
    supervisor,
    superseded: superseded.signal,
    saveApplied: async (a: Applied) => saved.push(a),
  };
  const step = { type: 'service', id: 'run' };
  await t.rejects(
    serviceHandler.apply(step as never, { ...context, applied: { definition: 'old', files: {} } } as never),
    {
      name: 'Superseded',
    },
  );
  const { action } = decideAction(true, saved[0], wantedOf(service.process, {}, 'systemd'));
  t.equal(action, 'restart');
});

/** A reload during which another manifest is requested. Returns what the process needs to get its old file back. */
async function afterSupersededReload(finishes: boolean): Promise<string> {
  const superseded = new AbortController();
  const process = { unit: 'toy.service' } as ProcessSpec;
  const old = wantedOf(process, { '/toy.conf': { digest: 'old', notify: 'reload' } }, 'systemd');
  const saved: Applied[] = [];
  const reload = (): Promise<void> =>
    new Promise((resolve) => {
      superseded.abort();
      if (finishes) setImmediate(resolve);
    });
  const context = {
    service: {
      name: 'toy',
      process,
      steps: [{ type: 'file', path: '/toy.conf', content: 'new', notify: 'reload' }],
    },
    supervisor: { kind: 'systemd', status: async () => ({ state: 'running' }), reload },
    clock: { sleep: (ms: number, signal?: AbortSignal) => systemClock.sleep(finishes ? ms : 0, signal) },
    superseded: superseded.signal,
    applied: old,
    saveApplied: async (applied: Applied) => saved.push(applied),
  };
  await serviceHandler.apply({ type: 'service', id: 'run' } as never, context as never).catch(() => {});
  return decideAction(true, saved[0], old).action;
}

t.test('a reload in progress is finished, so that its rollback needs no restart', async (t) => {
  t.equal(await afterSupersededReload(true), 'reload');
  t.equal(await afterSupersededReload(false), 'restart', 'unless it hangs');
});
