import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { GatePolicy, ManifestService, TrafficWindow } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { noteOf, readNote } from '../../supervise/launch.js';
import { change, goodMinute, type Scene, scene } from '../drain/scene.test.support.js';
import { toyService } from '../testing/harness.test.support.js';

const plenty: TrafficWindow = { ms: 300, requests: 600, errors: 0, latency: [] };
const adapting: GatePolicy = { observeMs: 1000, adapts: true };
const off: GatePolicy = { observeMs: 0 };

/** A busy toy that runs, and `next`, which changes it by a reload. */
async function busyToy(t: Test, port: number) {
  const s = await scene(t, port);
  const next = (health: Partial<ManifestService['health']> = {}, body = 'two'): ManifestService => {
    const toy = toyService({ directory: s.directory, port, body, address: '127.41.0.1' });
    return { ...toy, health: { url: '', ...toy.health, ...health } };
  };
  await change(s, 1, [next({}, 'one')], off);
  s.traffic.before = goodMinute;
  s.traffic.exact = plenty;
  return { s, next };
}

function restarting(service: ManifestService): ManifestService {
  return { ...service, process: { ...service.process, environment: { CHANGED: 'yes' } } };
}

function verdict({ host }: Scene): string | undefined {
  return host.events.findLast(({ step, kind }) => step === 'gate' && kind === 'done')?.text;
}

t.test('good requests end the observation, but not at once', async (t) => {
  const { s, next } = await busyToy(t, 18541);
  t.match(await change(s, 2, [next()], { observeMs: 15_000, adapts: true }), { runningRevision: 2 });
  const { since = 0, until = 0 } = s.traffic.asked.at(-1) ?? {};
  t.ok(until - since >= 4400, 'three tenths of the time were judged');
  t.equal(verdict(s), '600 requests in 300ms, 0 % failed (0 % of 6000 before)');
  t.equal(s.traffic.open.size, 0, 'the log is read at its usual pace again');
});

t.test('an observation time that somebody has set is kept', async (t) => {
  const { s, next } = await busyToy(t, 18542);
  await change(s, 2, [next({ provedByTraffic: true })], { observeMs: 1000 });
  t.match(verdict(s), /^no requests in/);
});

t.test('a restarted process, and a service without a health check, are watched to the end', async (t) => {
  const { s, next } = await busyToy(t, 18545);
  await change(s, 2, [restarting(next())], adapting);
  t.match(verdict(s), /^no requests in/);
  await change(s, 3, [{ ...restarting(next({}, 'three')), health: null }], adapting);
  t.match(verdict(s), /^no requests in/);
});

t.test('a process that was down counts as restarted', async (t) => {
  const { s, next } = await busyToy(t, 18549);
  // Without its file, it ends at each start.
  rmSync(join(s.directory, 'toy.json'));
  process.kill(readNote(noteOf(join(s.host.dataDir, 'run'), 'toy'))?.pid ?? Number.NaN, 'SIGKILL');
  await until('its end', () =>
    fetch(s.url).then(
      () => false,
      () => true,
    ),
  );
  t.match(await change(s, 2, [next()], adapting), { evidence: [{ restarted: true }] });
});

t.test('many requests are no proof if they fail', async (t) => {
  const { s, next } = await busyToy(t, 18543);
  s.traffic.after = { ms: 0, requests: 1000, errors: 400, latency: [] };
  s.traffic.exact = { ...s.traffic.after, ms: 300 };
  const report = await change(s, 2, [next({ provedByTraffic: true })], adapting);
  t.match(report.failure, { step: 'gate', undone: true });
  t.equal(s.traffic.open.size, 0);
});

t.test(
  'good requests take the place of healthyFor only after a reload, and if the blueprint allows it',
  async (t) => {
    const { s, next } = await busyToy(t, 18544);
    const proved = next({ healthyFor: '1h', deadline: '2h', provedByTraffic: true });
    t.match(await change(s, 2, [proved], off), { state: 'IDLE', runningRevision: 2 });

    const never = { healthyFor: '1h', deadline: '1s' };
    const late = { failure: { step: 'health', message: /^not healthy within 1s/ } };
    const plain = next({}, 'three');
    await change(s, 3, [plain], off);
    t.match(await change(s, 4, [next(never, 'four')], off), late, 'not allowed');
    const allowed = next({ ...never, provedByTraffic: true }, 'five');
    t.match(await change(s, 5, [restarting(allowed)], off), late, 'restarted');
    s.traffic.exact = { ...plenty, errors: 3 };
    t.match(await change(s, 6, [allowed], off), late, 'not good enough');
  },
);
