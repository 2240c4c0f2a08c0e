import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { typedApi } from './api/api.js';
import { commandStarts } from './api/command-starts.js';
import { consoleClicks } from './api/console.js';
import { compareBalancers } from './balancers/balancers.js';
import { compareChange } from './change/change.js';
import { demoChange } from './change/demo-change.js';
import { busy } from './footprint/busy.js';
import { footprint } from './footprint/footprint.js';
import { gossip } from './gossip/gossip.js';
import { membersOf } from './gossip/options.js';
import { gossipStress } from './gossip/stress.js';
import { compareLogs, logSizes } from './logs/logs.js';
import { operations } from './operations/operations.js';
import { propagation, propagationParts, sizesOf } from './propagation/propagation.js';
import { reconnect } from './propagation/reconnect.js';
import { compareCalls } from './routing/calls.js';
import { traefik } from './routing/consumer-costs.js';
import { largePlans } from './routing/large-plans.js';
import { streamModule } from './routing/nginx-by-hand.js';
import { compareRouting, routingParts } from './routing/routing.js';
import { oauth2Proxy } from './routing/rule-servers.js';
import {
  type BenchFlags,
  type BenchOptions,
  partsOf,
  readArguments,
  UsageError,
} from './shared/arguments.js';
import {
  checkNeeds,
  debian,
  file,
  freeSpace,
  type Need,
  networkNamespaces,
  openFiles,
  program,
  rootUser,
} from './shared/needs.js';
import { formatReport, type Measurement, machine } from './shared/report.js';

interface Benchmark {
  readonly summary: string;
  /** Those that it heeds. */
  readonly options: readonly (keyof BenchFlags)[];
  /** Throws UsageError if the options make no sense together. */
  validate?(flags: BenchFlags): unknown;
  /** Checked before it starts. */
  needs(flags: BenchFlags): readonly Need[];
  run(options: BenchOptions): Promise<Measurement>;
}

const clusterFlags = '--nodes N, --profile lan|wan|local, --encrypted, --seed N';
const clusterOptions = ['nodes', 'profile', 'encrypted', 'seed', 'seconds'] as const;
const gossipNeeds = [
  program('serf'),
  program('nft', 'nftables'),
  program('ip', 'iproute2'),
  networkNamespaces,
];
const balancerNeeds = [program('haproxy'), program('nginx'), program('socat')];
/** Open files of a server besides its connections. */
const otherFiles = 500;

const benchmarks: Readonly<Record<string, Benchmark>> = {
  api: {
    summary:
      "typed gRPC calls beside Call, and what they add to the controller's start (5 minutes; --trials N)",
    options: ['trials'],
    needs: () => [],
    run: typedApi,
  },
  balancers: {
    summary:
      'requests that fail while members drain and configurations change, HAProxy beside nginx (4 minutes; --trials N)',
    options: ['trials'],
    needs: () => balancerNeeds,
    run: compareBalancers,
  },
  busy: {
    summary:
      'what agents and controller cost a busy gateway, beside mtail and rsyslog (6 minutes, root; --seconds N each phase, --trials N rounds, --packages DIR, --cpu-prof DIR)',
    options: ['seconds', 'trials', 'packages', 'cpu-prof'],
    needs: () => [rootUser, debian, networkNamespaces],
    run: busy,
  },
  calls: {
    summary:
      'a call through the local proxy, beside a hand-written HAProxy (3 minutes; --trials N rounds, --seconds N each)',
    options: ['trials', 'seconds'],
    needs: () => [program('haproxy'), program('nginx'), program('wrk'), program('taskset', 'util-linux')],
    run: compareCalls,
  },
  change: {
    summary:
      "a changed configuration on five real hosts, beside Ansible and Salt (10 minutes, root; --trials N, --part default: only Shoal's default and Ansible on busy hosts)",
    options: ['trials', 'part'],
    validate: (flags) => partsOf(flags, ['default']),
    // It installs the lab's packages itself.
    needs: () => [rootUser, debian, networkNamespaces],
    run: compareChange,
  },
  console: {
    summary: 'how soon clicks are answered with 500 nodes and 100 services (2 minutes; --trials N tours)',
    options: ['trials'],
    needs: () => [program('chromium')],
    run: consoleClicks,
  },
  'demo-change': {
    summary:
      "a changed page on the demo's three idle nodes, with and without rehearsals, and slow downloads (5 minutes; --trials N)",
    options: ['trials'],
    needs: () => [program('nginx')],
    run: demoChange,
  },
  footprint: {
    summary: 'memory and processor of idle agents, beside a bare Node (5 minutes; --seconds N)',
    options: ['seconds'],
    needs: () => [program('nginx')],
    run: footprint,
  },
  gossip: {
    summary: `detection of failures and cost of idleness beside real serf agents (8 minutes; ${clusterFlags}, --trials N, --seconds N idle)`,
    options: [...clusterOptions, 'trials'],
    validate: membersOf,
    needs: () => gossipNeeds,
    run: gossip,
  },
  'gossip-stress': {
    summary: `false deaths under stress beside real serf agents (10 minutes; ${clusterFlags}, --seconds N)`,
    options: clusterOptions,
    validate: membersOf,
    needs: () => gossipNeeds,
    run: gossipStress,
  },
  logs: {
    summary:
      'storing and searching 0.1, 1 and 10 GB of logs, beside zstd with ripgrep (11 minutes; --sizes GB,GB,...)',
    options: ['sizes'],
    needs: (flags) => [
      program('zstd'),
      program('rg', 'ripgrep'),
      program('gzip'),
      freeSpace(2.5 * Math.max(...logSizes(flags))),
    ],
    run: compareLogs,
  },
  operations: {
    summary:
      'processor time of every operation, at a usual size and at ten times that (10 minutes; --trials N)',
    options: ['trials'],
    needs: () => [],
    run: operations,
  },
  plans: {
    summary: 'shoal plan for a load balancer with 500 routes (2 minutes; --trials N)',
    options: ['trials'],
    needs: () => balancerNeeds,
    run: largePlans,
  },
  propagation: {
    summary:
      'a commit until all of 1,000 agents have acknowledged it, beside watches of etcd; a change of one service beside 10 and 100 others; a full queue (6 minutes; --links N,N,... or --nodes N, --trials N commits, --seconds N idle, --part all-nodes|one-service|queue)',
    options: ['links', 'nodes', 'trials', 'seconds', 'part'],
    validate: (flags) => partsOf(flags, propagationParts),
    needs: (flags) => [program('etcd', 'etcd-server'), openFiles(Math.max(...sizesOf(flags)) + otherFiles)],
    run: propagation,
  },
  reconnect: {
    summary:
      "1,000 agents after the controller's restart, beside a bare gRPC server (1 minute; --links N,N,..., --seconds N afterwards)",
    options: ['links', 'seconds'],
    needs: (flags) => [openFiles(Math.max(...sizesOf(flags)) + otherFiles)],
    run: reconnect,
  },
  routing: {
    summary:
      'the load balancers beside hand-written configurations, and the cost of each rule (12 minutes; --trials N rounds, --seconds N each, --part sites|https|hosts|rules|consumers)',
    options: ['trials', 'seconds', 'part'],
    validate: (flags) => partsOf(flags, routingParts),
    needs: () => [
      ...balancerNeeds,
      program('wrk'),
      program('taskset', 'util-linux'),
      program('h2load', 'nghttp2-client'),
      file(streamModule, 'libnginx-mod-stream'),
      program('openssl'),
      {
        what: 'oauth2-proxy',
        remedy: 'Install it: node scripts/programs/oauth2-proxy.mjs --install',
        isMet: () => existsSync(oauth2Proxy),
      },
      {
        what: 'Traefik',
        remedy: 'Install it: node scripts/programs/traefik.mjs --install',
        isMet: () => existsSync(traefik),
      },
    ],
    run: compareRouting,
  },
  starts: {
    summary:
      'the start of `shoal` beside that of Node, and `npm start` in a fresh clone (2 minutes; --trials N)',
    options: ['trials'],
    needs: () => [program('git')],
    run: commandStarts,
  },
};

const root = fileURLToPath(new URL('../..', import.meta.url));

async function main(args: string[]): Promise<void> {
  const known = Object.entries(benchmarks).map(([name, { options }]) => [name, options] as const);
  const { name, flags, json } = readArguments(args, Object.fromEntries(known));
  const benchmark = name === undefined ? undefined : benchmarks[name];
  if (name === undefined || benchmark === undefined) {
    const list = Object.entries(benchmarks).map(([key, { summary }]) => `  ${key.padEnd(13)}  ${summary}\n`);
    process.stdout.write(`npm run bench -- NAME [--json]\n${list.join('')}`);
    return;
  }
  benchmark.validate?.(flags);
  checkNeeds(name, benchmark.needs(flags));
  const { version } = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as { version: string };
  const progress = (text: string): void => void process.stderr.write(`${text}\n`);
  const { versions, ...measured } = await benchmark.run({ ...flags, progress });
  const about = { benchmark: name, date: new Date().toISOString().slice(0, 10), machine: machine() };
  const report = { ...about, versions: { shoal: version, ...versions }, ...measured };
  process.stdout.write(json ? `${JSON.stringify(report, null, 2)}\n` : formatReport(report));
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
