import { readFileSync } from 'node:fs';
import type { Manifest } from '@shoal/common';
import { type Balancer, balancers } from '../balancers/trial.js';
import { balancerVersions } from '../balancers/versions.js';
import type { BenchOptions } from '../shared/arguments.js';
import { HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';
import { type Figure, machine, median, type Report } from '../shared/report.js';
import { type Cores, checkAnswers, confined, connections, measure, type Round } from './contender.js';
import { haproxyByHand } from './haproxy-by-hand.js';
import { nginxAsBackends, nginxByHand } from './nginx-by-hand.js';
import { type Job, listenPort, paramsOf, ports, probesOf, services } from './sites.js';

const network = `127.97.${process.pid % 250}`;
const nodes = [`${network}.1`, `${network}.2`];
const outside = `${network}.3`;
const nginx = 'nginx -e error.log -p "$PWD/" -c';

interface Plan {
  readonly rounds: number;
  readonly seconds: number;
  readonly cores: Cores;
}

/** Whether the blueprints' configurations are as fast as hand-written ones, for 10 and for 100 sites. */
export async function compareRouting(options: BenchOptions): Promise<Report> {
  const plan = {
    rounds: options.trials ?? 15,
    seconds: Math.ceil(options.seconds ?? 2),
    cores: chooseCores(),
  };
  const figures: Figure[] = [];
  const backends = await HostUnderTrial.start(outside, [], []);
  try {
    const config = nginxAsBackends([...nodes, outside]);
    const params = { config, command: nginx, healthUrl: `http://${outside}:${ports.web}/` };
    await backends.converge(confined(await manifestOf('by-hand', params), plan.cores.others));
    for (const sites of [10, 100]) {
      for (const balancer of balancers) {
        options.progress(`${balancer}, ${sites} sites: ${plan.rounds} rounds ...`);
        figures.push(...figuresOf(`${balancer}, ${sites} sites`, await compare(balancer, sites, plan)));
      }
    }
  } finally {
    await backends.stop();
  }
  return {
    benchmark: 'routing',
    date: new Date().toISOString().slice(0, 10),
    machine: machine(),
    versions: { shoal: options.version, ...balancerVersions() },
    setup: { rounds: plan.rounds, 'seconds each': plan.seconds, connections },
    figures,
  };
}

/** The first and the last of the processors that this process may use. */
function chooseCores(): Cores {
  const allowed = /^Cpus_allowed_list:(.*)$/m
    .exec(readFileSync('/proc/self/status', 'utf8'))?.[1]
    ?.match(/\d+/g);
  return { balancer: allowed?.at(0) ?? '0', others: allowed?.at(-1) ?? '0' };
}

function generated(balancer: Balancer, job: Job): Promise<Manifest> {
  const single = balancer === 'haproxy' ? { threads: 1 } : { workerProcesses: '1' };
  return manifestOf(balancer, { ...paramsOf(job), ...single });
}

function byHand(withExtras: boolean): typeof generated {
  return (balancer, job) => {
    const program =
      balancer === 'haproxy'
        ? { config: haproxyByHand(job, withExtras), command: 'haproxy -W -db -f' }
        : { config: nginxByHand(job, withExtras), command: nginx };
    return manifestOf('by-hand', { ...program, healthUrl: `http://${job.address}:${listenPort}/healthz` });
  };
}

/** The rounds of the generated configuration, then of the hand-written one without and with extras. */
async function compare(
  balancer: Balancer,
  sites: number,
  { rounds, seconds, cores }: Plan,
): Promise<Round[][]> {
  const more = Array.from({ length: sites - 10 }, (_, index) => `site${index + 11}`);
  const probes = probesOf(more);
  const contenders = await Promise.all(
    [generated, byHand(false), byHand(true)].map(async (manifest, index) => {
      const host = await HostUnderTrial.start(`${network}.${8 + index}`, nodes, services);
      return { manifest, host, results: [] as Round[] };
    }),
  );
  try {
    await Promise.all(
      contenders.map(async ({ manifest, host }) => {
        const job = { address: host.address, nodes, outside, more };
        await host.converge(confined(await manifest(balancer, job), cores.balancer));
        await checkAnswers(host, probes);
      }),
    );
    for (let round = 0; round < rounds; round++) {
      for (const { host, results } of round % 2 === 0 ? contenders : [...contenders].reverse())
        results.push(await measure(host, probes, seconds, cores.others));
    }
    return contenders.map(({ results }) => results);
  } finally {
    await Promise.all(contenders.map(({ host }) => host.stop()));
  }
}

/** Medians. A ratio is the median of the rounds' ratios, because neighboring runs meet the same disturbances. */
function figuresOf(what: string, [ours = [], ...peers]: readonly Round[][]): Figure[] {
  const figure =
    (name: string, key: keyof Round, unit: string) =>
    (theirs: Round[], index: number): Figure => ({
      name: `${what}: ${name}`,
      value: median(ours.map((round) => round[key])),
      unit,
      ratio: {
        to: index === 0 ? 'by hand' : 'by hand with the same features',
        value: median(ours.map((round, at) => round[key] / (theirs[at]?.[key] ?? Number.NaN))),
        peer: median(theirs.map((round) => round[key])),
      },
    });
  return [
    ...peers.map(figure('requests/s', 'requestsPerSecond', '')),
    ...peers.map(figure('processor time per request', 'microseconds', 'µs')),
  ];
}
