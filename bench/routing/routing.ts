import type { Manifest } from '@shoal/common';
import { type Balancer, balancers } from '../balancers/trial.js';
import { balancerVersions } from '../balancers/versions.js';
import { type BenchOptions, partsOf } from '../shared/arguments.js';
import { HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';
import type { Figure, Measurement } from '../shared/report.js';
import { consumerCosts } from './consumer-costs.js';
import {
  type Contender,
  checkAnswers,
  chooseCores,
  confined,
  connections,
  generated,
  measure,
  measureHttps,
  type Plan,
  type Round,
} from './contender.js';
import { haproxyByHand } from './haproxy-by-hand.js';
import { nginxAsBackends, nginxByHand } from './nginx-by-hand.js';
import { figuresOf, interleaved } from './rounds.js';
import { ruleCosts } from './rule-costs.js';
import { ruleBackend, writeCertificate } from './rule-servers.js';
import { type Job, listenPort, paramsOf, ports, probesOf, services } from './sites.js';

const network = `127.97.${process.pid % 250}`;
const nodes = [`${network}.1`, `${network}.2`];
const outside = `${network}.3`;
const nginx = 'nginx -e error.log -p "$PWD/" -c';

/** What `--part` can name. */
export const routingParts = ['sites', 'https', 'hosts', 'rules', 'consumers'] as const;

/** Whether the blueprints' configurations are as fast as hand-written ones, and what virtual hosts and rules cost. */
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
    const parts = {
      sites: async (balancer: Balancer) => [
        ...(await compare(balancer, 10, plan)),
        ...(await compare(balancer, 100, plan)),
      ],
      https: (balancer: Balancer) => compareHttps(balancer, writeCertificate(backends.directory), plan),
      hosts: (balancer: Balancer) => virtualHostCosts(balancer, plan),
      rules: (balancer: Balancer) => ruleCosts(balancer, { network, outside }, plan),
      consumers: (balancer: Balancer) =>
        balancer === 'haproxy' ? consumerCosts(outside, (all) => measureAll(all, plan)) : [],
    };
    for (const part of partsOf(options, routingParts)) {
      for (const balancer of balancers) {
        options.progress(`${balancer}, ${part} ...`);
        figures.push(...(await parts[part](balancer)));
      }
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

type Configure = (balancer: Balancer, job: Job) => Promise<Manifest>;

/** The contenders, by the names in ratios. The first is compared with the others, and most closely with its neighbor. */
const configurations: Readonly<Record<string, Configure>> = {
  now: (balancer, job) => generated(balancer, paramsOf(job)),
  'by hand with the same features': byHand(true),
  'by hand': byHand(false),
  'without counting clients': (balancer, job) =>
    generated(balancer, { ...paramsOf(job), protection: { mode: 'off' } }),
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
async function compare(balancer: Balancer, sites: number, plan: Plan): Promise<Figure[]> {
  const more = Array.from({ length: sites - 10 }, (_, index) => `site${index + 11}`);
  const contenders = Object.values(configurations).map((configure) => ({
    manifest: ({ address }: HostUnderTrial) => configure(balancer, { address, nodes, outside, more }),
    probes: probesOf(more),
  }));
  const [ours = [], ...others] = await measureAll(contenders, plan);
  const peers = Object.keys(configurations)
    .slice(1)
    .map((name, index) => [name, others[index]]);
  return figuresOf(`${balancer}, ${sites} sites`, ours, Object.fromEntries(peers));
}

/** What browsers send: HTTP/2 on open connections, and new connections. */
async function compareHttps(balancer: Balancer, pem: string, plan: Plan): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const isNew of [false, true]) {
    const contenders = Object.values(configurations)
      .slice(0, 2)
      .map((configure) => ({
        manifest: ({ address }: HostUnderTrial) =>
          configure(balancer, { address, nodes, outside, more: [], pem }),
        probes: probesOf([]),
        load: (host: HostUnderTrial) => measureHttps(host, isNew, plan.seconds, plan.cores.others),
      }));
    const [own = [], peer = []] = await measureAll(contenders, plan);
    const name = isNew ? 'new TLS connections' : 'HTTPS with HTTP/2';
    figures.push(...figuresOf(`${balancer}, ${name}`, own, { 'by hand with the same features': peer }));
  }
  return figures;
}

/** Compares 100 virtual hosts with 10, for the same kind of request. This separates the cost of names from that of backends. */
async function virtualHostCosts(balancer: Balancer, plan: Plan): Promise<Figure[]> {
  const contender = (count: number, prefix: string, pools: number): Contender => {
    const names = Array.from({ length: count }, (_, index) => `site${index}`);
    const sites = names.map((name, index) => ({
      hosts: [`${prefix}.${name}.example`],
      backend: `pool${index % pools}`,
    }));
    const backends = Object.fromEntries(
      sites.map(({ backend }) => [backend, { service: 'shop', port: ports.web }]),
    );
    return {
      manifest: () => generated(balancer, { backends, sites, listenPort, listenOn: 'node' }),
      probes: names.map((name) => ({ host: `www.${name}.example`, path: '/', expect: /^200 / })),
    };
  };
  const cases = {
    '100 names, 10 backends': contender(100, 'www', 10),
    '100 wildcards, 10 backends': contender(100, '*', 10),
    '100 names, 100 backends': contender(100, 'www', 100),
  };
  const [few = [], ...many] = await measureAll([contender(10, 'www', 10), ...Object.values(cases)], plan);
  return Object.keys(cases).flatMap((name, index) =>
    figuresOf(`${balancer}, ${name}`, many[index] ?? [], { '10 names, 10 backends': few }),
  );
}

/** Runs the load balancers side by side, and returns the rounds of each. */
async function measureAll(
  contenders: readonly Contender[],
  { rounds, seconds, cores }: Plan,
): Promise<Round[][]> {
  const running = await Promise.all(
    contenders.map(async (contender, index) => ({
      ...contender,
      host: await HostUnderTrial.start(`${network}.${8 + index}`, nodes, services),
    })),
  );
  try {
    await Promise.all(
      running.map(async ({ manifest, host, probes }) => {
        await host.converge(confined(await manifest(host), cores.balancer));
        await checkAnswers(host, probes);
      }),
    );
    const measurements = running.map(
      ({ host, probes, load = () => measure(host, probes, seconds, cores.others) }) =>
        async () => {
          // While the others were measured, it closed its idle connections to the backends. This opens them again.
          await load(host);
          return load(host);
        },
    );
    // These ratios are close to 1, so they need more rounds than those of rules.
    return await interleaved(measurements, rounds * 2);
  } finally {
    await Promise.all(running.map(({ host }) => host.stop()));
  }
}
