import { readFileSync } from 'node:fs';
import type { Manifest } from '@shoal/common';
import { type Balancer, balancers } from '../balancers/trial.js';
import { balancerVersions } from '../balancers/versions.js';
import type { BenchOptions } from '../shared/arguments.js';
import { HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';
import type { Figure, Measurement } from '../shared/report.js';
import {
  type Cores,
  checkAnswers,
  confined,
  connections,
  generated,
  measure,
  type Plan,
} from './contender.js';
import { haproxyByHand } from './haproxy-by-hand.js';
import { nginxAsBackends, nginxByHand } from './nginx-by-hand.js';
import { figuresOf, interleaved } from './rounds.js';
import { ruleCosts } from './rule-costs.js';
import { ruleBackend } from './rule-servers.js';
import { type Job, listenPort, paramsOf, ports, probesOf, services } from './sites.js';

const network = `127.97.${process.pid % 250}`;
const nodes = [`${network}.1`, `${network}.2`];
const outside = `${network}.3`;
const nginx = 'nginx -e error.log -p "$PWD/" -c';

/** The last version of both blueprints without rules. */
const before = '1.4.0';

/** Whether the blueprints' configurations are as fast as earlier and hand-written ones, and what rules cost. */
export async function compareRouting(options: BenchOptions): Promise<Measurement> {
  const plan = {
    rounds: options.trials ?? 8,
    seconds: options.seconds ?? 0.4,
    cores: chooseCores(),
  };
  const figures: Figure[] = [];
  const backends = await HostUnderTrial.start(outside, [], []);
  try {
    const config = nginxAsBackends([...nodes, outside], ruleBackend(outside));
    const params = { config, command: nginx, healthUrl: `http://${outside}:${ports.web}/` };
    await backends.converge(confined(await manifestOf('by-hand', params), plan.cores.others));
    for (const sites of [10, 100]) {
      for (const balancer of balancers) {
        options.progress(`${balancer}, ${sites} sites ...`);
        figures.push(...(await compare(balancer, sites, plan)));
      }
    }
    for (const balancer of balancers) {
      options.progress(`${balancer}, rules ...`);
      figures.push(...(await ruleCosts(balancer, { network, outside }, plan)));
    }
  } finally {
    await backends.stop();
  }
  return {
    versions: { ...balancerVersions() },
    setup: {
      rounds: plan.rounds * 2,
      'rounds for rules': plan.rounds,
      'seconds each': plan.seconds,
      connections,
    },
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

type Configure = (balancer: Balancer, job: Job) => Promise<Manifest>;

/** The contenders, by the names in ratios. The first is compared with the others, and most closely with its neighbor. */
const configurations: Readonly<Record<string, Configure>> = {
  now: (balancer, job) => generated(balancer, paramsOf(job)),
  [`version ${before}`]: (balancer, job) => generated(`${balancer}@${before}`, paramsOf(job)),
  'without counting clients': (balancer, job) =>
    generated(balancer, { ...paramsOf(job), protection: { mode: 'off' } }),
  'by hand with the same features': byHand(true),
  'by hand': byHand(false),
};

function byHand(withExtras: boolean): Configure {
  return (balancer, job) => {
    const program =
      balancer === 'haproxy'
        ? { config: haproxyByHand(job, withExtras), command: 'haproxy -W -db -f' }
        : { config: nginxByHand(job, withExtras), command: nginx };
    return manifestOf('by-hand', { ...program, healthUrl: `http://${job.address}:${listenPort}/healthz` });
  };
}

/** The figures for virtual hosts without rules. */
async function compare(
  balancer: Balancer,
  sites: number,
  { rounds, seconds, cores }: Plan,
): Promise<Figure[]> {
  const more = Array.from({ length: sites - 10 }, (_, index) => `site${index + 11}`);
  const probes = probesOf(more);
  const contenders = await Promise.all(
    Object.values(configurations).map(async (manifest, index) => {
      const host = await HostUnderTrial.start(`${network}.${8 + index}`, nodes, services);
      return { manifest, host };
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
    const measurements = contenders.map(
      ({ host }) =>
        () =>
          measure(host, probes, seconds, cores.others),
    );
    // These ratios are close to 1, so they need more rounds than those of rules.
    const [ours = [], ...others] = await interleaved(measurements, rounds * 2);
    const peers = Object.keys(configurations)
      .slice(1)
      .map((name, index) => [name, others[index]]);
    return figuresOf(`${balancer}, ${sites} sites`, ours, Object.fromEntries(peers));
  } finally {
    await Promise.all(contenders.map(({ host }) => host.stop()));
  }
}
