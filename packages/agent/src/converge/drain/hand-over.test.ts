import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { fetchText, manifestOf } from '../testing/harness.test.support.js';
import { change, goodMinute, other, scene } from './scene.test.support.js';

t.test('a service hands over before a restart and before its removal, and can refuse', async (t) => {
  const s = await scene(t, 18431);
  const script = `cd "$0"; if [ -s refusal ]; then cat refusal; exit 1; fi; echo "$SHOAL_CHANGE $1" >> calls`;
  const handOver = ['sh', '-c', script, s.directory, '{{ service.name }}'];
  const service = (body: string) => s.service(body, {}, { quiet: '0s', settle: '0s', handOver });
  await change(s, 1, [service('one')]);
  await change(s, 2, [service('two')]);
  t.same(
    s.host.kinds().filter((kind) => /^(hand-over|drain|config):started/.test(kind)),
    ['hand-over:started', 'drain:started', 'config:started'],
  );

  writeFileSync(`${s.directory}/refusal`, 'no replica is up to date\n');
  for (const [revision, services, what] of [
    [3, [service('three')], 'restart'],
    [4, [], 'removal'],
  ] as const) {
    const { failure } = await change(s, revision, [...services]);
    t.equal(failure?.message, `the ${what} was refused: no replica is up to date`);
    t.equal(await fetchText(s.url), 'two');
  }

  writeFileSync(`${s.directory}/refusal`, '');
  s.host.offer(manifestOf(5), true);
  await until('the removal', () => s.host.converger.report().runningRevision === 5);
  t.equal(readFileSync(`${s.directory}/calls`, 'utf8'), 'restart toy\nremoval toy\n');
});

t.test('a new service hands over before a rollback removes it', async (t) => {
  const s = await scene(t, 18432);
  const handOver = ['sh', '-c', 'echo "$SHOAL_CHANGE" >> "$0/calls"', s.directory];
  const health = { url: 'http://127.41.0.1:18433/', deadline: '300ms' };
  const { failure } = await change(s, 1, [{ ...s.service('one', {}, { handOver }), health }]);
  t.match(failure, { step: 'health', undone: true });
  t.equal(readFileSync(`${s.directory}/calls`, 'utf8'), 'removal\n');
});

t.test('a rollback waits for the quorum and hands over, unless the new version is unhealthy', async (t) => {
  const s = await scene(t, 18436, [other(), { ...other(), name: 'three' }]);
  const handOver = ['sh', '-c', '! [ -e "$0/refusal" ]', s.directory];
  const service = (body: string) => ({
    ...s.service(body, {}, { quiet: '0s', settle: '0s', handOver }),
    peers: ['one', 'three', 'two'],
    quorum: 'majority' as const,
  });
  const guards = () => s.host.kinds().filter((kind) => /^(hand-over|availability):[dw]|:failed/.test(kind));
  await change(s, 1, [service('one')]);
  s.traffic.before = goodMinute;
  const changing = change(s, 2, [service('two')], { observeMs: 300_000 });
  await until('the gate', () => s.told().includes('gate:started'));
  const { members } = s.host;
  s.host.members = members.slice(0, 2);
  s.traffic.after = { ...goodMinute, errors: 6000 };
  await until('the wait', () => s.host.kinds().includes('availability:started'));
  t.equal(await fetchText(s.url), 'two');
  writeFileSync(`${s.directory}/refusal`, '');
  s.host.members = members;
  t.match((await changing).failure, { step: 'gate', undone: true });
  t.same(guards(), ['hand-over:done', 'gate:failed', 'availability:done', 'hand-over:warning']);
  t.equal(await fetchText(s.url), 'one');

  rmSync(`${s.directory}/refusal`);
  await change(s, 3, [
    { ...service('three'), health: { url: 'http://127.41.0.1:18433/', deadline: '300ms' } },
  ]);
  t.same(guards(), ['hand-over:done', 'health:failed']);
  t.equal(await fetchText(s.url), 'one');
});

t.test('a guard hands over before the guarded service is restarted or removed', async (t) => {
  const s = await scene(t, 18434);
  const handOver = ['sh', '-c', 'echo "$SHOAL_CHANGE" >> "$0/calls"', s.directory];
  const guard = s.service(
    'guard',
    { name: 'guard', port: 18435 },
    { settle: '7ms', handOver, guards: 'toy' },
  );
  const guarded = (body: string) => {
    const { drain: _, ...service } = s.service(body);
    return service;
  };
  const { services } = await change(s, 1, [guarded('one'), guard]);
  t.match(services, [{ service: 'toy', outerDrainMs: 7 }]);
  await change(s, 2, [guarded('two'), guard]);
  t.same(
    s.host.kinds().filter((kind) => /^(hand-over|config):started/.test(kind)),
    ['hand-over:started', 'config:started', 'hand-over:started'],
  );
  await change(s, 3, [guard]);
  t.equal(readFileSync(`${s.directory}/calls`, 'utf8'), 'restart\nrestart\nremoval\n');
});
