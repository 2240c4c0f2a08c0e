import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import t, { type Test } from 'tap';
import { lineOf, origin, settingsOf, signal } from '../export.test.support.js';
import { pointsOf, snapshotOf } from '../snapshot.js';
import { remoteWrite } from './remote-write.js';
import { syslogLogs } from './syslog.js';

const host = `${await ownNetwork('127.125')}.1`;

function run(t: Test, program: string, args: string[]): void {
  const child = spawn(program, args, { stdio: 'ignore' });
  const ended = once(child, 'exit');
  t.teardown(() => child.kill('SIGKILL') && ended);
}

t.test(
  'Prometheus stores what a scrape would give, and notices ended series',
  { skip: needs('prometheus') },
  async (t) => {
    const dir = t.testdir({ config: '{}' });
    const address = `${host}:9090`;
    const flags = [
      `--config.file=${dir}/config`,
      `--storage.tsdb.path=${dir}/data`,
      `--web.listen-address=${address}`,
    ];
    run(t, '/usr/bin/prometheus', [...flags, '--web.enable-remote-write-receiver']);
    await until('Prometheus', async () => (await fetch(`http://${address}/-/ready`)).ok, {
      retryErrors: true,
    });
    const send = remoteWrite(
      settingsOf({ remoteWrite: `http://${address}/api/v1/write`, labels: { env: 'test' } }),
      origin,
    );
    const stored = async (at: number): Promise<string[]> => {
      const answer = await fetch(
        `http://${address}/api/v1/query?time=${at / 1000}&query={env="test",cluster="shoal"}`,
      );
      const { data } = (await answer.json()) as {
        data: { result: { metric: Record<string, string>; value: unknown[] }[] };
      };
      const words = ({ metric: { __name__, instance, le, path }, value }: (typeof data.result)[0]) => [
        __name__,
        instance,
        le ?? path ?? '-',
        value[1],
      ];
      return data.result.map((series) => words(series).join(' ')).sort();
    };
    const registry = new Registry();
    const common = { help: 'help', registers: [registry] };
    new Counter({ ...common, name: 'hits_total', labelNames: ['path'] }).inc({ path: '/ü"' }, 2 ** 40);
    const gauge = new Gauge({ ...common, name: 'shoal_agent_link_up', labelNames: ['node'] });
    gauge.set({ node: 'a' }, 1);
    const histogram = new Histogram({ ...common, name: 'took', buckets: [0.5, 2] });
    for (const seconds of [0.25, 1, 8]) histogram.observe(seconds);
    const at = Date.now();
    const first = snapshotOf(await registry.getMetricsAsJSON(), { at, since: 0 });
    gauge.reset();
    const second = snapshotOf(await registry.getMetricsAsJSON(), { at: at + 1000, since: 0 }, first);
    for (const snapshot of [first, first, second]) t.same(await send(pointsOf(snapshot), signal), {});
    const lasting = [
      'hits_total c1 /ü" 1099511627776',
      'took_bucket c1 +Inf 3',
      'took_bucket c1 0.5 1',
      'took_bucket c1 2 2',
      'took_count c1 - 3',
      'took_sum c1 - 9.25',
    ];
    t.same(await stored(at + 500), [...lasting, 'shoal_agent_link_up a - 1'].sort());
    t.same(await stored(at + 1500), lasting);
    t.match(await send(pointsOf(first), signal), { dropped: 3, reason: /400: out of order/ });
  },
);

t.test(
  'rsyslog gets each line as one message, whatever it contains',
  { skip: needs('rsyslog') },
  async (t) => {
    const received = join(t.testdirName, 'received');
    const fields =
      '%syslogfacility-text%.%syslogseverity-text% %timereported:::date-rfc3339% %hostname% %app-name% %msgid%';
    const dir = t.testdir({
      config: `global(net.enableDNS="off" localHostname="logs")
      module(load="imtcp") input(type="imtcp" address="${host}" port="5514")
      template(name="fields" type="string" string="${fields} %msg%\\n")
      if $inputname == "imtcp" then action(type="omfile" file="${received}" template="fields")\n`,
    });
    run(t, '/usr/sbin/rsyslogd', ['-n', '-iNONE', '-f', join(dir, 'config')]);
    const lines = [
      lineOf(1, { line: 'Grüße 🐟\n<0>1 second', fields: { level: 'ERROR' }, source: 'a b' }),
      lineOf(2, { line: '理'.repeat(65_536) }),
      lineOf(3),
    ];
    const send = syslogLogs(settingsOf({ syslog: `tcp://${host}:5514` }));
    await until('rsyslog', () => send(lines, signal), { retryErrors: true });
    const read = () => readFileSync(received, 'utf8').split('\n').slice(0, -1);
    await until('three messages', () => read().length >= 3, { retryErrors: true });
    t.match(read(), [
      'local0.err 1970-01-01T00:00:01.001Z a web a_b Grüße 🐟#012<0>1 second',
      /^local0.info \S+ a web access 理{2600,2700}$/,
      'local0.info 1970-01-01T00:00:01.003Z a web access line 3',
    ]);
  },
);
