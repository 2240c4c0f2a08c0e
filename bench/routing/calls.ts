import { execFile } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { balancerVersions } from '../balancers/versions.js';
import type { BenchOptions } from '../shared/arguments.js';
import { exactProcessorSeconds, sampleProcess } from '../shared/processes.js';
import { type Figure, type Measurement, median } from '../shared/report.js';
import { backends, type Definition, proxyByHand, Server, shoalProxy } from './call-servers.js';
import { chooseCores } from './contender.js';
import { interleaved } from './rounds.js';

const run = promisify(execFile);
const connections = 32;

/** What each kind of call adds to wrk's script. */
const kinds = {
  GET: '',
  POST: `wrk.method = "POST"; wrk.body = string.rep("x", 200)`,
  'GET on a new connection': 'wrk.headers["Connection"] = "close"',
};

/** What a call through the local proxy costs, beside a hand-written HAProxy. */
export async function compareCalls({
  trials = 12,
  seconds = 1,
  progress,
}: BenchOptions): Promise<Measurement> {
  const cores = chooseCores();
  const started: Server[] = [];
  const start = async (definition: Definition, core = cores.balancer): Promise<Server> => {
    const server = new Server(definition, core);
    started.push(server);
    await server.ready();
    return server;
  };
  const figures: Figure[] = [];
  try {
    const direct = await start(backends(), cores.others);
    const proxies = [await start(shoalProxy(1)), await start(proxyByHand())];
    figures.push(...memoryFigures(await start(shoalProxy(1)), await start(shoalProxy(30))));
    for (const server of started.splice(-2)) await server.stop();
    for (const [kind, script] of Object.entries(kinds)) {
      progress(`${kind} ...`);
      const rounds = (servers: Server[], open: number) =>
        interleaved(
          servers.map((server) => () => measure(server, script, open, seconds, cores.others)),
          trials,
        );
      const [ours = [], theirs = []] = await rounds(proxies, connections);
      const times = [ours, theirs].map((all) => all.map(({ processor }) => processor));
      const [bare = [], ...proxied] = await rounds([direct, ...proxies], 1);
      const added = proxied.map((all) => all.map(({ latency }, at) => latency - (bare[at]?.latency ?? 0)));
      figures.push(...beside(`${kind}: processor time`, times), ...beside(`${kind}: added latency`, added));
    }
  } finally {
    for (const server of started) await server.stop();
  }
  return {
    versions: balancerVersions(),
    setup: { rounds: trials, 'seconds each': seconds, 'connections for processor time': connections },
    figures,
  };
}

/** The ratio is the median of the rounds' ratios, because neighboring runs meet the same disturbances. */
function beside(name: string, [ours = [], theirs = []]: number[][]): Figure[] {
  const ratio = median(ours.map((value, at) => value / (theirs[at] ?? Number.NaN)));
  return [
    { name, value: median(ours), unit: 'µs', ratio: { to: 'by hand', value: ratio, peer: median(theirs) } },
    { name: `${name} ÷ by hand`, value: ratio, unit: '', aim: 1.15 },
  ];
}

function memoryFigures(...servers: Server[]): Figure[] {
  const [one = 0, thirty = 0] = servers.map(
    (server) => server.pids.reduce((sum, pid) => sum + sampleProcess(pid).residentBytes, 0) / 2 ** 20,
  );
  return [
    { name: 'resident memory with 1 backend', value: one, unit: 'MiB' },
    { name: 'resident memory with 30 backends', value: thirty, unit: 'MiB', aim: 2 * one },
  ];
}

/** The server's processor time for each call, and the median latency, both in microseconds. Throws if a call fails. */
async function measure(server: Server, script: string, open: number, seconds: number, core: string) {
  const file = join(server.directory, 'calls.lua');
  const report =
    'function done(summary, latency) print("result", summary.requests, latency:percentile(50)) end';
  writeFileSync(file, `${script}\n${report}\n`);
  const used = (): number => server.pids.reduce((sum, pid) => sum + exactProcessorSeconds(pid), 0);
  const [before, logged] = [used(), statSync(server.log).size];
  const wrk = [
    'wrk',
    '-t1',
    `-c${open}`,
    `-d${Math.ceil(seconds)}s`,
    '--timeout=30s',
    '-s',
    file,
    server.url,
  ];
  const { stdout } = await run('taskset', ['-c', core, ...wrk]);
  const [calls = 0, latency = 0] = /result\s+(\d+)\s+(\d+)/.exec(stdout)?.slice(1).map(Number) ?? [];
  if (calls === 0 || /Socket errors|Non-2xx/.test(stdout)) throw new Error(`calls failed:\n${stdout}`);
  const isProxy = server.pids.length > 1;
  if (isProxy && statSync(server.log).size - logged < calls * 200)
    throw new Error("the calls weren't logged");
  return { processor: ((used() - before) / calls) * 1e6, latency };
}
