import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';

// After a power cut, applications start long before their database. Their units have systemd's start limit.

let cluster: Cluster;
let node: Host;

/** Ends at once without its database. Like many programs, it also ends with an error when it is stopped. */
const program = `use IO::Socket::INET;
$SIG{TERM} = sub { exit 143 };
my $database = IO::Socket::INET->new("127.0.0.1:5432") or exit 1;
sleep;
`;

const blueprint = `name: app
version: 1.0.0
description: An application with a unit of its own
parameters:
  restart: { type: string, description: The setting of the unit }
steps:
  - { id: program, type: file, path: "/opt/{{ service.name }}.pl", template: app.pl }
  - id: unit
    type: file
    path: /etc/systemd/system/{{ service.name }}.service
    content: |
      [Service]
      ExecStart=/usr/bin/perl /opt/{{ service.name }}.pl
      Restart={{ params.restart }}
      [Install]
      WantedBy=multi-user.target
  - { id: enable, type: unit, unit: "{{ service.name }}.service", enabled: true }
  - { id: run, type: service }
process: { unit: "{{ service.name }}.service" }
`;

const spec = `cluster: shoal
rollout: { gate: { observe: 0s } }
services:
  limited: { blueprint: app, nodes: all, params: { restart: on-failure } }
  once: { blueprint: app, nodes: all, params: { restart: "no" } }
`;

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1'] });
  node = cluster.nodes[0] as Host;
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

async function startDatabase(): Promise<void> {
  const server = 'my $s = IO::Socket::INET->new(LocalPort => 5432, Listen => 99, ReuseAddr => 1); sleep';
  await node.exec(['systemd-run', '--unit=database', 'perl', '-MIO::Socket::INET', '-e', server]);
  await cluster.lab.waitFor(async () => (await node.exec('ss -ltn')).stdout.includes(':5432 '), {
    what: 'the database to listen',
  });
}

async function stateOf(unit: string): Promise<string> {
  return (await node.exec(['systemctl', 'is-active', unit], { check: false })).stdout.trim();
}

async function untilAre(state: string, ...units: string[]): Promise<void> {
  const are = async () => (await Promise.all(units.map(stateOf))).every((one) => one === state);
  await cluster.lab.waitFor(are, { what: `${units.join(' and ')} to be ${state}`, timeoutMs: 90_000 });
}

t.test('applications that start before their database come back, without a controller', async (t) => {
  await cluster.addBlueprint('app', { 'blueprint.yaml': blueprint, 'templates/app.pl': program });
  await startDatabase();
  await cluster.apply(spec, 'two applications');

  await Promise.all([cluster.controller.powerCut(), node.powerCut()]);
  await node.boot();
  await untilAre('failed', 'limited', 'once');
  t.match((await node.exec('journalctl -b -u limited')).stdout, 'Start request repeated too quickly');
  await startDatabase();
  const begun = performance.now();
  await untilAre('active', 'limited', 'once');
  t.comment(`back ${((performance.now() - begun) / 1000).toFixed(1)} s after the database`);
});

t.test('a unit that an operator stopped stays stopped, while a killed one is started again', async (t) => {
  const connected = async () =>
    (await node.exec('ss -Htn state established dport = :5432')).stdout.trim().split('\n').length === 2;
  await cluster.lab.waitFor(connected, { what: 'the applications to handle signals' });
  await node.exec('systemctl stop limited');
  t.equal(await stateOf('limited'), 'failed', 'its exit code makes it look like a crash');
  // Twice, so that the agent has looked at both units in between.
  for (let round = 0; round < 2; round += 1) {
    const pid = await node.mainPid('once');
    await node.exec('systemctl kill --signal KILL once');
    const isBack = async () => ![0, pid].includes(await node.mainPid('once'));
    await cluster.lab.waitFor(isBack, { what: 'the killed unit to run again', timeoutMs: 90_000 });
  }
  t.equal(await stateOf('limited'), 'failed');
});
