import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../../../demo.js';
import { collector, type Engine, prometheus, type Samples, victoriaMetrics } from '../../cluster/engines.js';

// The demo exports to an OpenTelemetry Collector, VictoriaMetrics and Prometheus, which are down for five minutes. It
// runs on loopback.

const outageMs = Number(process.env['SHOAL_LAB_OUTAGE'] ?? 300) * 1000;
const intervalMs = 5000;
const network = await ownNetwork('127.124');
const lines = 'shoal_log_lines_total';
const requests = 'shoal_traffic_requests_total';
const counters = [lines, requests, 'shoal_traffic_request_seconds_count'];
const patient = { intervalMs: 1000, timeoutMs: 120_000 };

/** What the controller's own /metrics showed between two times. */
interface Scrape {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

function sumIn({ text }: Scrape, metric: string): number {
  const series = text.split('\n').filter((line) => line.split(/[ {]/, 1)[0] === metric);
  return series.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
}

/** The samples of a counter that aren't between what Shoal showed just before and just after them. */
function differing(samples: Samples, metric: string, scrapes: readonly Scrape[]): [number, number][] {
  return [...samples].filter(([at, value]) => {
    const before = scrapes.findLast(({ to }) => to < at);
    const after = scrapes.find(({ from }) => from > at + 1000);
    return !(before && after && sumIn(before, metric) <= value && value <= sumIn(after, metric));
  });
}

async function configure(cwd: string, engines: readonly Engine[]): Promise<void> {
  const state = join(cwd, '.shoal-demo');
  const settings = {
    cluster: { name: 'demo' },
    dataDir: join(state, 'controller'),
    http: { listen: `${network}.1:9897` },
    grpc: { listen: `${network}.1:9898` },
    gossip: { listen: `${network}.4:9896` },
    export: engines.map(({ name, destination }) => ({ name, ...destination, interval: `${intervalMs}ms` })),
  };
  await mkdir(state);
  await writeFile(join(state, 'controller.yaml'), JSON.stringify(settings));
}

t.test('three engines hold the same figures as Shoal after an outage', async (t) => {
  const cwd = await temporaryDirectory(t);
  const otel = collector(cwd, `${network}.9:4318`);
  const engines = [otel, victoriaMetrics(cwd, `${network}.9:8428`), prometheus(cwd, `${network}.9:9090`)];
  const all = (action: 'start' | 'stop') => Promise.all(engines.map((engine) => engine[action]()));
  t.teardown(() => all('stop'));
  await Promise.all([all('start'), configure(cwd, engines)]);
  await startDemo(t, cwd, network);
  const token = (await readFile(join(cwd, '.shoal-demo/controller/metrics-token'), 'utf8')).trim();
  const scrapes: Scrape[] = [];
  const scrape = async (): Promise<Scrape> => {
    const from = Date.now();
    const answer = await fetch(`http://${network}.1:9897/metrics`, {
      headers: { authorization: `Bearer ${token}` },
    });
    const found = { from, text: await answer.text(), to: Date.now() };
    scrapes.push(found);
    return found;
  };
  let made = 0;
  const serve = async (ms: number): Promise<void> => {
    for (const end = Date.now() + ms; Date.now() < end; await pause(1000)) {
      for (let i = 0; i < 30; i += 1)
        await (await fetch(`http://${network}.${(i % 3) + 1}:8080/?probe=${++made}`)).text();
      await scrape();
    }
  };

  await serve(3 * intervalMs);
  await all('stop');
  const down = Date.now();
  await serve(outageMs);
  const { stdout } = await shoal(cwd, 'status');
  for (const { name } of engines)
    t.match(stdout.replace(/\s+/g, ' '), `Export of metrics to ${name} has been failing since`);
  const up = Date.now();
  await all('start');
  await serve(intervalMs);

  const probes = () => otel.lines().flatMap((line) => /probe=(\d+)/.exec(line)?.[1] ?? []);
  const last = async (engine: Engine, metric: string) => [...(await engine.samples(metric)).values()].at(-1);
  const final = await until(
    'all engines to show what Shoal shows',
    async () => {
      const own = await scrape();
      for (const engine of engines)
        for (const metric of counters)
          if ((await last(engine, metric)) !== sumIn(own, metric)) return undefined;
      return sumIn(own, requests) >= made && otel.lines().length === sumIn(own, lines) && own;
    },
    patient,
  ).then((own) => own as Scrape);
  t.comment(
    `down for ${Math.round((up - down) / 1000)} s; equal ${Math.round((final.to - up) / 1000)} s later`,
  );
  t.comment(`log lines: Shoal ${sumIn(final, lines)}, collector ${otel.lines().length}`);
  t.same([probes().length, new Set(probes()).size], [made, made], 'the line of each request arrived once');

  const ofOutage = async (engine: Engine, metric: string): Promise<Samples> =>
    new Map([...(await engine.samples(metric))].filter(([at]) => at > down && at < up));
  for (const metric of [...counters, 'shoal_agent_link_up']) {
    const expected = await ofOutage(otel, metric);
    t.ok(
      expected.size >= Math.floor(((up - down) / intervalMs) * 0.95),
      `${metric} was sampled in the outage`,
    );
    if (counters.includes(metric))
      t.same(differing(expected, metric, scrapes), [], `${metric} is as in Shoal`);
    else t.same(new Set(expected.values()), new Set([3]), 'three nodes were connected');
    const figures = counters.includes(metric) ? [`Shoal ${sumIn(final, metric)}`] : [];
    for (const engine of engines) {
      const found = await ofOutage(engine, metric);
      t.same([...found], [...expected], `${engine.name} has the same samples of ${metric}`);
      figures.push(`${engine.name} ${await last(engine, metric)} (${found.size} samples in the outage)`);
    }
    t.comment(`${metric}: ${figures.join(', ')}`);
  }
  for (const metric of ['dropped_total', 'gaps_total', 'failing'])
    t.equal(sumIn(final, `shoal_export_${metric}`), 0, metric);
});
