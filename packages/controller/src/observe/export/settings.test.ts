import t from 'tap';
import { readControllerConfig } from '../../config.js';
import type { ExportFile } from './settings.js';

const read = (...files: object[]) =>
  readControllerConfig({ config: { export: files.map((file) => ({ name: 'a', ...file }) as ExportFile) } });
const otlp = 'http://127.0.0.1:4318';

t.test('a destination gets all that its protocol can carry', async (t) => {
  t.match((await read({ otlp }, { name: 'b', syslog: 'udp://127.0.0.1' })).export, [
    { kind: 'otlp', url: otlp, send: ['logs', 'metrics'], intervalMs: 30_000, spoolBytes: 256 * 2 ** 20 },
    { kind: 'syslog', send: ['logs'] },
  ]);
});

t.test('settings that cannot work are refused', async (t) => {
  const cases: [object[], RegExp][] = [
    [[{}], /exactly one of otlp/],
    [[{ otlp, remoteWrite: otlp }], /exactly one of otlp/],
    [[{ otlp }, { otlp }], /export\[1\].name: a is used twice/],
    [[{ otlp, name: '../a' }], /1 to 63/],
    [[{ otlp: 'http://a:99999' }], /export\[0\].otlp: the address is invalid/],
    [[{ otlp: 'http://ann:hunter2@a' }], /^(?!.*hunter2).*no user or password/s],
    [[{ remoteWrite: otlp, send: ['logs'] }], /remoteWrite can't receive logs/],
    [[{ remoteWrite: otlp, services: ['web'] }], /services has no effect/],
    [[{ otlp, tokenFile: '/a', user: 'ann', passwordFile: '/b' }], /found tokenFile and user/],
    [[{ otlp, caFile: '/a' }], /need an address with https/],
    [[{ syslog: 'tcp://a', caFile: '/a' }], /export\[0\]: certificates need a url with tls/],
    [[{ otlp, interval: '10ms' }], /at least 1s/],
    [[{ otlp, spool: 100 }], /at least 1MiB/],
    [[{ otlp, labels: { __name__: 'a' } }], /labels/],
  ];
  for (const [files, message] of cases) await t.rejects(read(...files), message);
});
