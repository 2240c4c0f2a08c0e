import { test } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { readServiceStats, serviceStatsText } from './service-stats.js';

const at = Date.now();
const values = {
  'cpu.used': 0.5,
  'service.id.logins_total': 30,
  'service.id.new_total': 1,
  'service.id.sessions': 7,
  'service.id.requests_per_s': 3,
  'service.id.server.10.0.0.1:80.up': 1,
  'service.id-2.sessions': 9,
  'service.box.container.cpu_cores': 0.123,
  'service.box.container.memory_bytes': 20 * 2 ** 20,
  'service.box.container.memory_limit_bytes': 2 ** 30,
  'service.box.container.processes': 7,
  'service.box.container.oom_kills_total': 2,
  'service.box.sessions': 4,
};
// An old burst, 2 per second, a restart, and 3 per second.
const logins = [
  [-200, 0],
  [-100, 900],
  [-70, 900],
  [-30, 980],
  [-10, 0],
  [0, 30],
] as const;
const answers: Readonly<Record<string, unknown>> = {
  'stat.latest': { nodes: [{ node: 'a', at, values }] },
  'stat.query': {
    series: [
      {
        node: 'a',
        metric: 'service.id.logins_total',
        points: logins.map(([s, value]) => [at + s * 1000, value]),
      },
    ],
  },
};
const client = { call: async (name: string) => answers[name] } as Pick<ControllerClient, 'call'>;

test("a service's own metrics are shown, counters with the rate of the last minute", async (t) => {
  t.match(
    serviceStatsText(await readServiceStats(client, 'id', {})),
    /^METRIC.*\nlogins_total +a +30 +2\.5\/s .*\nnew_total +a +1 +- .*\nsessions +a +7 {6}.*\n$/,
  );
  t.match(serviceStatsText(await readServiceStats(client, 'web', {})), 'no metrics');
});

test('containers have a table of their own, with units and limits', async (t) => {
  t.match(
    serviceStatsText(await readServiceStats(client, 'box', {})),
    /^NODE +CPU CORES.*\na +0\.12 +- +20\.0 MiB of 1\.0 GiB +7 +2 .*\n\nMETRIC.*\nsessions +a +4 .*\n$/,
  );
});
