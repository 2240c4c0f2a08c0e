import { previousRelease, type StatusView, version } from '@shoal/common';
import t, { type Test } from 'tap';
import { newPackages, releasedCluster, swapAgent } from './swap-agent.js';

// An agent of the last release is killed in a change, and this version takes over. Then the other way round, as after a failed
// upgrade. A revision changes `first` and `second`, while `pool` follows the members.

/** Stands still for as long as /run/hold-NAME exists. */
const pause = 'while [ -e /run/hold-$1 ]; do touch /run/held-$1; sleep 0.2; done';

const program = `const fs = require('fs');
const [name, port] = process.argv.slice(2);
const read = (ending) => fs.readFileSync('/srv/' + name + ending, 'utf8');
let [word, members] = [read('.word'), read('.members')];
process.on('SIGHUP', () => { members = read('.members'); });
const isHeld = fs.existsSync('/run/hold-gate-' + name);
require('http').createServer((request, response) => {
  if (isHeld) fs.writeFileSync('/run/held-gate-' + name, '');
  if ((isHeld && fs.existsSync('/run/hold-gate-' + name)) || fs.existsSync('/run/sick')) response.statusCode = 503;
  response.end(word + members);
}).listen(port);
`;

const blueprint = `
name: part
version: 1.0.0
description: a service whose change can be held at each phase
parameters:
  word: { type: string, description: Its answer. The word bad fails a step }
  port: { type: integer, description: Where it listens }
steps:
  - id: build
    type: exec
    command: [sh, -c, "sh /opt/pause step-{{ service.name }}; mkdir /srv/{{ service.name }}-{{ params.word }}"]
    check: [test, -d, "/srv/{{ service.name }}-{{ params.word }}"]
    undo: [sh, -c, "sh /opt/pause undo-{{ service.name }}; rm -rf /srv/{{ service.name }}-{{ params.word }}"]
    timeout: 10m
  - { id: word, type: file, path: "/srv/{{ service.name }}.word", content: "{{ params.word }}", notify: restart }
  - id: members
    type: file
    path: /srv/{{ service.name }}.members
    content: '{% if service.name == "pool" %}{{ members | serving: "pool" | size }}{% endif %}'
    notify: reload
  - id: unit
    type: file
    path: /etc/systemd/system/{{ service.name }}.service
    content: |
      [Service]
      ExecStart=/usr/lib/shoal/node /opt/part.cjs {{ service.name }} {{ params.port }}
      ExecReload=/bin/sh /opt/pause reload-{{ service.name }}
      ExecReload=/bin/sh -c "kill -HUP $MAINPID"
      TimeoutSec=10min
  - { id: judge, type: exec, command: ["false"], check: [test, "{{ params.word }}", "!=", bad] }
  - { id: run, type: service }
process: { unit: "{{ service.name }}.service", command: ["false"], reloadSignal: SIGHUP }
health: { url: "http://127.0.0.1:{{ params.port }}/", interval: 500ms, healthyFor: 500ms, deadline: 5m }
`;

t.setTimeout(1_500_000);
const cluster = await releasedCluster();
const { lab } = cluster;
const [node, other] = [lab.host('node1'), lab.host('node2')];
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

const spec = (first: string, second: string): string => `cluster: shoal
services:
  first: { blueprint: part, nodes: [node1], params: { word: ${first}, port: 8001 } }
  second: { blueprint: part, nodes: [node1], params: { word: ${second}, port: 8002 } }
  pool: { blueprint: part, nodes: all, params: { word: of, port: 8003 } }
`;
const waitFor = (what: string, condition: () => Promise<boolean>) =>
  lab.waitFor(condition, { what, timeoutMs: 240_000, intervalMs: 500 });
const succeeds = (command: string) =>
  waitFor(command, async () => (await node.exec(command, { check: false })).code === 0);
const runs = (wanted: string) =>
  waitFor(`the agent ${wanted}`, async () => (await cluster.node(node)).agentVersion === wanted);
const hasPool = (size: number) => succeeds(`curl -s localhost:8003 | grep -x of${size}`);

interface Moment {
  readonly hold: string;
  readonly fails?: true;
  readonly updatesPool?: true;
}

const moments = {
  'in a step': { hold: 'step-second' },
  'in the gate': { hold: 'gate-second' },
  'in a rollback': { hold: 'undo-second', fails: true },
  "in a step and a pool's update": { hold: 'step-second', updatesPool: true },
} satisfies Record<string, Moment>;

let [changes, inForce] = [0, 'v0'];

/** Calls `replaceAgent` at that moment of a change, and checks how the change ends. */
async function interrupt(t: Test, moment: Moment, replaceAgent: () => Promise<void>): Promise<void> {
  const { hold, fails = false, updatesPool = false } = moment;
  const word = `v${++changes}`;
  await node.exec(`rm -f /run/held-*; touch /run/hold-${hold}`);
  const applying = cluster.apply(spec(word, fails ? 'bad' : word), t.name, {
    check: false,
    timeoutMs: 600_000,
  });
  await succeeds(`test -e /run/held-${hold}`);
  if (updatesPool) {
    await node.exec('touch /run/hold-reload-pool');
    await other.exec('touch /run/sick');
    await succeeds('test -e /run/held-reload-pool');
  }
  await replaceAgent();
  await node.exec('rm /run/hold-*');
  if (updatesPool) {
    await hasPool(1);
    await other.exec('rm /run/sick');
  }
  const { code, stdout, stderr } = await applying;
  t.equal(code !== 0, fails, fails ? 'the change is undone' : 'the change is finished', { stdout, stderr });
  if (!fails) inForce = word;
  const found = await node.exec(
    'cat /srv/first.word /srv/second.word; curl -s localhost:8001 localhost:8002',
  );
  t.equal(found.stdout, inForce.repeat(4), 'files and processes agree');
  await hasPool(2);
  await succeeds(`! ls -A /srv | grep -E 'shoal-|bad${fails ? `|${word}` : ''}'`);
  if (fails) t.match(stdout + stderr, /judge.*false exited with 1/, 'for its own reason');
  else await waitFor('both nodes', async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 2);
}

t.test('the last release sets it up', { bail: true }, async (t) => {
  for (const host of cluster.nodes) {
    await host.write('/opt/pause', pause);
    await host.write('/opt/part.cjs', program);
  }
  await cluster.addBlueprint('part', { 'blueprint.yaml': blueprint });
  await waitFor('the links', async () =>
    (await Promise.all(cluster.nodes.map(cluster.node))).every(({ connected }) => connected),
  );
  await cluster.apply(spec(inForce, inForce), t.name);
  await hasPool(2);
  t.equal((await cluster.node(node)).agentVersion, previousRelease);
});

for (const [when, moment] of Object.entries(moments)) {
  t.test(`the last release is killed ${when}, and this version takes over`, { bail: true }, (t) =>
    interrupt(t, moment, async () => {
      await swapAgent(node, 'new');
      await runs(version);
    }),
  );
  t.test(`this version is killed ${when}, and the last release takes over`, { bail: true }, (t) =>
    interrupt(t, moment, async () => {
      await swapAgent(node, 'released');
      await runs(previousRelease);
    }),
  );
}

t.test(
  'a failed upgrade returns to the last release after one change, and in the middle of the next',
  async (t) => {
    const id = 'e'.repeat(16);
    await node.exec(`systemd-run sh /usr/lib/shoal/upgrade.sh install ${id} ${version} 900 ${newPackages}`);
    await runs(version);
    await cluster.apply(spec('trial', 'trial'), t.name);
    await interrupt(t, moments['in the gate'], async () => {
      await node.exec(`sh /var/lib/shoal/upgrade/upgrade.sh roll-back ${id}`, { timeoutMs: 240_000 });
      await runs(previousRelease);
    });
    t.match(await node.read('/run/shoal-upgrade.state'), `rolled-back ${previousRelease} ${version}`);
    await cluster.apply(spec('last', 'last'), t.name);
    t.equal((await node.exec('curl -s localhost:8001 localhost:8002')).stdout, 'lastlast');
  },
);
