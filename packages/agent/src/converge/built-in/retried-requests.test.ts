import { once } from 'node:events';
import { createServer } from 'node:http';
import { bucketOf } from '@shoal/common/latency-buckets';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { AnswerLog } from '../../observe/traffic/answer-log.js';
import { RequestGroups } from '../../observe/traffic/request-groups.js';
import { SlotCounts } from '../../observe/traffic/slot-counts.js';
import { ask, Backend } from '../testing/backend.test.support.js';
import { member, startHost } from '../testing/harness.test.support.js';
import {
  balancers,
  dataDirectory,
  fewer,
  loggedRequests,
  manifest,
  programs,
  serving,
} from './balancers.test.support.js';
import { Edge } from './routing/edge.test.support.js';

for (const [index, balancer] of balancers.entries()) {
  t.test(
    `the wait for a hanging backend of ${balancer} isn't counted for a healthy one`,
    { skip: needs(...programs[balancer]) },
    async (t) => {
      const network = `127.41.${71 + index}`;
      const [hanging, healthy, own] = [`${network}.1`, `${network}.2`, `${network}.9`];
      const [silent, backend] = [createServer().listen(18400, hanging), new Backend(healthy)];
      await Promise.all([once(silent, 'listening'), backend.start()]);
      t.teardown(() => Promise.all([silent.close().closeAllConnections(), backend.die()]));
      const members = [member('lb', own), serving('a', hanging), serving('b', healthy)];
      const host = await startHost(t, { dataDir: dataDirectory(t), address: own, members });
      const params = { listenOn: 'node', listenPort: 8080, readTimeout: '3s', ...fewer[balancer] };
      await host.converge(manifest(balancer, 1, params));
      t.match(await Promise.all([1, 2].map(() => ask(`http://${own}:8080/`))), [
        { status: 200 },
        { status: 200 },
      ]);
      const requests = () => loggedRequests(balancer, host);
      await until('both log lines', () => requests().length === 2);

      const [groups, slot, log, now] = [
        new RequestGroups(String),
        new SlotCounts(),
        new AnswerLog(String),
        Date.now(),
      ];
      for (const request of requests()) {
        groups.count(request, slot);
        log.add(request, now);
      }
      const names = ['', `${hanging}:18400`, `${healthy}:18400`];
      // HAProxy only logs the last backend.
      const expected = [true, balancer === 'nginx-lb', false];
      const slow = bucketOf(2.9);
      const charted = names.map((name) => slot.rows().find((row) => row[1] === name)?.[5] ?? []);
      t.same(
        charted.map((buckets) => buckets.some((bucket) => bucket >= slow)),
        expected,
        'in charts and alerts',
      );
      const windows = log.windows(
        names.map((backend) => ({ backend, since: 0, until: now + 1000 })),
        now,
      );
      t.same(
        windows.map(({ latency }) => Array.from(latency).slice(slow).some(Boolean)),
        expected,
        'in the gate',
      );
      t.match(windows, [{ requests: 2, errors: 0 }, {}, { requests: 2, errors: 0 }]);
    },
  );
}

t.test(
  'haproxy retries the timeouts that end before a lost host is noticed',
  { skip: needs(...programs.haproxy) },
  async (t) => {
    const [address, own] = ['127.41.71.3', '127.41.71.8'];
    const begun: string[] = [];
    const silent = createServer(({ url = '' }) => begun.push(url)).listen(18400, address);
    await once(silent, 'listening');
    t.teardown(() => silent.close().closeAllConnections());
    const edge = await Edge.start(t, 'haproxy', own, [serving('a', address)]);
    const usual = { service: 'gateway', port: 18400 };
    const routes = [
      { path: '/usual', backend: 'usual' },
      { path: '/short-route', backend: 'usual', readTimeout: '4s' },
      { path: '/short-backend', backend: 'short' },
      { path: '/long-route', backend: 'short', readTimeout: '4500ms' },
    ];
    const runsWith = async (params: object): Promise<number[]> => {
      const backends = { usual, short: { ...usual, readTimeout: '1s' } };
      await edge.apply({
        tries: 2,
        readTimeout: '4500ms',
        backends,
        sites: [{ hosts: [own], routes }],
        ...params,
      });
      const mark = `/${begun.length}`;
      for (const { status } of await Promise.all(
        routes.map(({ path }) => fetch(`http://${own}:8080${path}${mark}`)),
      ))
        t.equal(status, 504);
      return routes.map(({ path }) => begun.filter((url) => url === path + mark).length);
    };
    t.same(await runsWith({}), [1, 2, 2, 1]);
    t.same(await runsWith({ lostTimeout: '5s' }), [2, 2, 2, 2]);
    t.same(await runsWith({ retryOnTimeout: true }), [2, 2, 2, 2]);
  },
);
