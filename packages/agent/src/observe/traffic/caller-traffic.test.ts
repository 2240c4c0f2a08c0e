import { callName, type LogSource } from '@shoal/common';
import t from 'tap';
import { LineSampler } from '../sampling/line-sampler.js';
import { samplingRule } from '../sampling/sampling-rule.js';
import { Traffic } from './traffic.js';

const fields = { status: 'status', seconds: 'duration' };
const calls: LogSource = { source: 'calls', file: '/c', parser: 'json', traffic: fields, isCalls: true };
const access: LogSource = { source: 'access', file: '/a', parser: 'json', traffic: fields };
const start = Date.UTC(2026, 10, 21);

function call(service: string, status: number, upstream: string, ended = '--'): string {
  const request = { method: 'GET', path: '/items/7', status: `${status}`, duration: '12e-3' };
  return JSON.stringify({ ...request, service, upstream, retries: '0', ended });
}

function connection(service: string, upstream: string, ended: string): string {
  return JSON.stringify({ service, upstream, duration: '90000e-3', bytes: '5', ended });
}

function caller(logs: readonly LogSource[] = [calls]) {
  const clock = { now: start };
  const traffic = new Traffic(() => clock.now);
  const follow = () => traffic.follow([{ service: 'shop', logs, metrics: [] }]);
  follow();
  const write = (line: string, times = 1) => {
    for (let count = 0; count < times; count += 1) traffic.line('shop', calls, line);
  };
  const ask = (service: string, ...backends: string[]) => {
    const periods = backends.map((backend) => ({ backend, sinceMsAgo: 60_000, untilMsAgo: -1000 }));
    return traffic.answers({ id: '1', service, periods, paths: true }).windows;
  };
  const rows = () => traffic.unsent.take().flatMap(({ v, c }) => c.map((row) => [v, ...row.slice(0, 4)]));
  return { traffic, clock, follow, write, ask, rows };
}

t.test('calls are answered by link and instance, also those that found no instance', async (t) => {
  const { write, ask } = caller();
  write(call('api', 200, '10.0.0.1:80'), 3);
  write(call('api', 500, '10.0.0.2:80'), 2);
  write(call('api', 503, '-:-', 'SC'));
  write(call('stock', 200, '10.0.0.1:81'));
  t.match(ask(callName('shop', 'api'), '', '10.0.0.1:80', '10.0.0.2:80', '10.0.0.1:81'), [
    { requests: 6, errors: 3, routes: [{ name: 'GET /items/{id}', served: 3, failed: 3 }] },
    { requests: 3, errors: 0 },
    { requests: 2, errors: 2 },
    { requests: 0 },
  ]);
  t.match(ask(callName('shop', 'idle'), ''), [{ requests: 0, ms: 61_000 }], 'no calls is an answer');
  t.equal(ask(callName('blog', 'api'), ''), undefined, 'no such caller here');
});

t.test('a call is no request of its caller', async (t) => {
  const silent = caller();
  silent.write(call('api', 500, '10.0.0.1:80'));
  t.equal(silent.traffic.window('shop', start, start + 1000), undefined);
  t.equal(silent.ask('shop', ''), undefined);
  t.same(silent.traffic.metrics(10_000), {});

  const { traffic, write, rows } = caller([access, calls]);
  traffic.line('shop', access, '{"status":"200","service":"api","upstream":"127.9.8.7:9893"}');
  write(call('api', 200, '10.0.0.1:80'), 2);
  write(call('api', 503, '-:-', 'SC'));
  t.match(traffic.window('shop', start, start + 1000), { requests: 1, errors: 0 });
  t.same(rows(), [
    ['shop', 'all', '', 1, 0],
    ['shop', 'backend', '10.0.0.1:80', 2, 0],
    ['shop', 'call', 'api', 3, 1],
  ]);
});

t.test('TCP connections are no requests, and fail only if they reach no instance', async (t) => {
  const { write, ask, rows } = caller();
  for (const ended of ['--', 'SD', 'cD', 'CC', 'PR', 'sC'])
    write(connection('cache', '10.0.0.1:6379', ended));
  for (const line of ['', 'Proxy stopped', '{"ended":"--"}', '{"status":"200"}']) write(line);
  t.same(rows(), [['shop', 'connection', 'cache', 6, 2]]);
  t.match(ask(callName('shop', 'cache'), ''), [{ requests: 0 }]);
});

t.test('one failing link among busy ones makes samples more frequent', async (t) => {
  const { traffic, write } = caller();
  write(call('api', 200, '10.0.0.1:80'), 1000);
  t.notOk(traffic.isFailing);
  write(call('stock', 503, '-:-', 'SC'), 20);
  t.ok(traffic.isFailing);
});

t.test('the number of links is limited, and idle ones make room', async (t) => {
  const { clock, follow, write, ask, rows } = caller();
  for (let number = 0; number < 300; number += 1) write(call(`s${number}`, 200, '-:-'));
  t.same(rows().slice(200), [['shop', 'call', 'other', 100, 0]]);
  t.match(ask(callName('shop', 's299'), ''), [{ requests: 0 }]);
  clock.now += 2 * 3_600_000;
  follow();
  write(call('s299', 200, '-:-'));
  t.match(ask(callName('shop', 's299'), ''), [{ requests: 1 }]);
});

t.test('sampling drops calls and connections, but none that failed', async (t) => {
  const { traffic } = caller();
  const sampler = new LineSampler(calls, () => samplingRule({ share: '0%' }));
  const lines = [
    call('api', 200, '10.0.0.1:80'),
    call('api', 503, '-:-', 'SC'),
    connection('cache', '10.0.0.1:6379', '--'),
    connection('cache', '-:-', 'SC'),
  ];
  t.same(
    lines.map((line) => sampler.keeps(traffic.line('shop', calls, line))),
    [false, true, false, true],
  );
});
