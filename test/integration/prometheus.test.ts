import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, test } from 'tap';
import { ended, prepareDemo, startDemo, temporaryDirectory } from '../demo.js';

const root = join(import.meta.dirname, '../../..');
const network = '127.88.0';
const prometheusAddress = `${network}.1:9090`;
const spec = `cluster: demo
services:
  web:
    blueprint: nginx
    nodes: all
    params: { listenPort: 8080, listenOn: node, upstreams: ["${network}.9:8080"] }
`;

const skip = needs('prometheus', 'nginx');

/** A backend that answers `/404` with that status, and so on. */
async function startBackend(t: Test): Promise<void> {
  const server = createServer(({ url = '' }, response) =>
    response.writeHead(Number(url.slice(1)) || 200).end(),
  );
  await once(server.listen(8080, `${network}.9`), 'listening');
  t.teardown(() => server.close().closeAllConnections());
}

/** Runs Prometheus with the configuration that Shoal ships. Only the address, the token and the pace differ. */
async function startPrometheus(t: Test, cwd: string, tokenFile: string): Promise<void> {
  const config = (await readFile(join(root, 'deploy/prometheus/prometheus.yml'), 'utf8'))
    .replaceAll('127.0.0.1', `${network}.1`)
    .replaceAll('/etc/prometheus/shoal-metrics-token', tokenFile);
  await writeFile(join(cwd, 'prometheus.yml'), `global: { scrape_interval: 2s }\n${config}`);
  await copyFile(join(root, 'deploy/prometheus/shoal-alerts.yml'), join(cwd, 'shoal-alerts.yml'));
  const flags = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=tsdb',
    `--web.listen-address=${prometheusAddress}`,
  ];
  const prometheus = spawn('prometheus', flags, { cwd, stdio: 'ignore' });
  const gone = ended(prometheus);
  t.teardown(async () => {
    prometheus.kill('SIGKILL');
    await gone;
  });
}

interface Result {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [at: number, value: string];
}

async function query(expression: string): Promise<Result[]> {
  const args = ['query', 'instant', '--format=json', `http://${prometheusAddress}`, expression];
  return JSON.parse((await promisify(execFile)('promtool', args)).stdout) as Result[];
}

/** Waits until the expression has a number as its result. */
function data(expression: string): Promise<Result[]> {
  const attempt = async (): Promise<Result[] | undefined> => {
    const results = await query(expression);
    return results.some(({ value }) => Number.isFinite(Number(value[1]))) ? results : undefined;
  };
  return until(`data for ${expression}`, attempt, { intervalMs: 500, retryErrors: true });
}

interface Dashboard {
  readonly templating: { readonly list: readonly { type: string; query: string }[] };
  readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
}

/** The queries of a dashboard's variables and panels, as Grafana would send them with one node selected. */
function queriesOf({ templating, panels }: Dashboard): string[] {
  const values: Record<string, string> = {
    __rate_interval: '5m',
    service: 'web',
    site: 'demo',
    node: 'node-2',
  };
  const ofVariables = templating.list
    .filter(({ type }) => type === 'query')
    .map(({ query }) => query.replace(/^label_values\((.+), (\w+)\)$/, 'count by ($2) ($1)'));
  return [...ofVariables, ...panels.flatMap(({ targets }) => targets.map(({ expr }) => expr))].map((text) =>
    text.replace(/\$([a-z_]+)/g, (whole, name: string) => values[name] ?? whole),
  );
}

test('Prometheus scrapes a cluster through its controller', { skip, timeout: 400_000 }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const state = await prepareDemo(cwd, { network, blueprints: '', spec });
  await startBackend(t);
  await startDemo(t, cwd, network);
  await startPrometheus(t, cwd, join(state, 'controller/metrics-token'));
  let rounds = 0;
  let isSending = true;
  const sending = (async () => {
    for (; isSending; rounds += 1) {
      for (const node of [1, 2, 3])
        for (const status of [200, 404, 500])
          await (await fetch(`http://${network}.${node}:8080/${status}`)).text();
      await pause(200);
    }
  })();
  const stopSending = (): Promise<void> => {
    isSending = false;
    return sending;
  };
  t.teardown(stopSending);

  await t.test('it finds every node', async (t) => {
    await data('count(up{job="shoal-agent"} == 1) == 3');
    const found = await data('shoal_agent_link_up == 1');
    t.same(
      found.map(({ metric: { instance, node, site } }) => `${instance} ${node} ${site}`).sort(),
      [1, 2, 3].map((n) => `node-${n} node-${n} demo`),
    );
  });

  for (const file of await readdir(join(root, 'deploy/grafana'))) {
    await t.test(`every query of ${file} has data`, async (t) => {
      const dashboard = JSON.parse(await readFile(join(root, 'deploy/grafana', file), 'utf8')) as Dashboard;
      for (const expression of queriesOf(dashboard)) t.ok(await data(expression), expression);
    });
  }

  await t.test("a node's metrics are the same as on its agent", async (t) => {
    const own = (await (await fetch(`http://${network}.2:9899/metrics`)).text()).split('\n');
    const changing = 'shoal_agent_(sample.*|resident_memory_bytes|lease_expiry_seconds)';
    const steady = await data(
      `{instance="node-2", __name__=~"shoal_agent_.+", __name__!~"${changing}"} or shoal_agent_sample{instance="node-2", metric="memory.total_bytes"}`,
    );
    for (const { metric, value } of steady) {
      const labels = metric['metric'] === undefined ? '' : `{metric="${metric['metric']}"}`;
      const line = `${metric['__name__']}${labels} ${value[1]}`;
      t.ok(own.includes(line), line);
    }
  });

  await t.test('it has counted each request once', async (t) => {
    await stopSending();
    for (const name of ['shoal_traffic_requests_total', 'shoal_traffic_backend_requests_total'])
      t.ok(
        await data(`count(${name}{status=~"4xx|5xx"} == ${rounds}) == 6`),
        `${name}: ${rounds} for each node`,
      );
  });
});
