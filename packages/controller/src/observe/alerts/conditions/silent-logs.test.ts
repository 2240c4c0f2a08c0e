import t from 'tap';
import { figures, traffic } from '../facts.test.support.js';
import { type QuietLog, silentLogs, trackLogs } from './silent-logs.js';

type Round = Parameters<typeof trackLogs>[1];

/** The alerts after rounds 20 s apart. `metrics`: of the service web on web1, that many seconds after the first round. */
function texts(
  metrics: (seconds: number) => Record<string, number>,
  more: Partial<Round> = {},
  rounds = 4,
): string[] {
  let logs: readonly QuietLog[] = [];
  for (let now = 0; now < rounds * 20_000; now += 20_000) {
    const entries = Object.entries(metrics(now / 1000)).map(([name, value]) => [
      `service.web.${name}`,
      value,
    ]);
    const samples = [{ node: 'web1', at: now, values: Object.fromEntries(entries) }];
    logs = trackLogs(logs, { now, samples, traffic: [], backends: [], balancers: new Map(), ...more }, 20);
  }
  return silentLogs(logs).map(({ text }) => text);
}

const silent = ['Service web answers requests on web1, but its access log shows none'];
const quiet = () => ({ requests_per_s: 0 });
const nginx = (perSecond: number) => (seconds: number) => ({
  ...quiet(),
  requests_total: perSecond * seconds,
});
const haproxy = (perSecond: number) => (seconds: number) => ({
  ...quiet(),
  haproxy_backend_http_requests_total: perSecond * seconds,
  haproxy_frontend_http_requests_total: (perSecond + 30) * seconds,
});
const passed = (requests: number, errors = 0) => ({
  backends: [{ node: 'web1', address: '10.0.0.1:80', services: ['web'], traffic: figures(requests, errors) }],
});

t.test('a service that counts requests which its log lacks is reported', async (t) => {
  t.strictSame(texts(haproxy(3)), silent);
  t.strictSame(texts(nginx(10)), silent);
  t.strictSame(
    texts((seconds) => nginx(10)(seconds < 20 ? 900 : seconds)),
    silent,
    'also after a restart',
  );
  t.strictSame(
    texts((seconds) => nginx(seconds < 60 ? 10 : 0)(seconds)),
    [],
    'until its requests end',
  );
});

t.test('so is one whose load balancers get answers', async (t) => {
  t.strictSame(texts(quiet, passed(20)), silent);
  t.strictSame(texts(quiet, passed(20), 1), [], 'its log may only be late');
  t.strictSame(texts(quiet, passed(500, 500)), [], 'requests that fail may never have arrived');
});

t.test('health checks are not requests', async (t) => {
  t.strictSame(texts(haproxy(0)), []);
  t.strictSame(texts(nginx(2)), []);
  t.strictSame(texts(nginx(10), { balancers: new Map([['web', 20]]) }), [], 'of twenty load balancers');
});

t.test(
  'a log that counts, a service without one, and a node that sends nothing are not reported',
  async (t) => {
    t.strictSame(
      texts((seconds) => ({ ...nginx(50)(seconds), requests_per_s: 1 })),
      [],
    );
    t.strictSame(texts(nginx(50), { traffic: [traffic('web1 web', 1)] }), []);
    t.strictSame(
      texts((seconds) => ({ requests_total: 50 * seconds }), passed(500)),
      [],
    );
    const samples = [{ node: 'web1', at: 0, values: { 'service.web.requests_per_s': 0 } }];
    t.strictSame(texts(quiet, { samples, ...passed(500) }), []);
  },
);
