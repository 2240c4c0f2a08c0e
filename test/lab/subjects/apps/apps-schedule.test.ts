import type { TaskRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startWitness } from './apps-witness.js';

// A job each minute on one of three nodes, while its node and then the controller are lost.

const cluster = await createCluster();
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller, nodes } = cluster;
const witness = await startWitness(controller);
await cluster.addBlueprint('nightly', {
  'blueprint.yaml': `name: nightly
version: 0.1.0
description: A timer of its own
parameters: {}
steps:
  - { id: job, type: file, path: /etc/systemd/system/own.service, content: "[Service]\\nType=oneshot\\nExecStart=/bin/false\\n" }
  - { id: timer, type: file, path: /etc/systemd/system/own.timer, content: "[Timer]\\nOnCalendar=minutely\\nAccuracySec=1s\\n" }
  - { id: run, type: service }
process: { unit: own.timer }
`,
});

const everyMinute = (name: string, more: object = {}, work = 'true') => ({
  command: ['bash', '-c', `${witness.say(`${name} $(($(date +%s) / 60)) $HOSTNAME`)}; ${work}`],
  schedule: '* * * * *',
  ...more,
});
function apply(others: object = {}, more: object = {}) {
  const tasks = { tick: everyMinute('tick', { timeZone: 'Asia/Kathmandu' }), ...others };
  const services = { jobs: { blueprint: 'app', nodes: 'all', params: { tasksOnly: true }, tasks }, ...more };
  return cluster.apply(
    JSON.stringify({ cluster: 'shoal', rollout: { strategy: 'all-at-once' }, services }),
    'test',
  );
}

const minute = () => Math.floor(Date.now() / 60_000);
/** Hosts share this machine's clock. */
const reach = (at: number, second: number) =>
  lab.waitFor(async () => Date.now() >= at * 60_000 + second * 1000, {
    what: 'the time',
    timeoutMs: 200_000,
  });
const ran = async (task: string, at: number) =>
  (await witness.heard())
    .filter((line) => line.startsWith(`${task} ${at} `))
    .map((line) => line.split(' ')[2] ?? '')
    .sort();
const runs = (task: string) => cluster.ask<TaskRunView[]>('task', 'runs', 'jobs', task, '--limit', '100');
const inMinute = (all: readonly TaskRunView[], at: number) =>
  all.filter(({ startedAt }) => Math.floor(startedAt / 60_000) === at);
const shown = async (...args: string[]) => (await cluster.shoal(args, { check: false })).stdout;
const alert = (text: RegExp) =>
  lab.waitFor(async () => text.exec(await shown('status'))?.[0], { what: `${text}`, timeoutMs: 90_000 });

t.test(
  'tasks run on one node or on each, and failures and overlaps are alerts',
  { bail: true },
  async (t) => {
    await apply(
      {
        all: everyMinute('all', { nodes: 'each' }),
        bad: everyMinute('bad', {}, 'echo oh no; exit 4'),
        slow: everyMinute('slow', {}, 'sleep 85'),
      },
      { own: { blueprint: 'nightly', nodes: ['node1'] } },
    );
    const first = Math.floor((Date.now() + 10_000) / 60_000) + 1;
    await reach(first, 15);
    t.equal((await ran('tick', first)).length, 1);
    t.strictSame(await ran('all', first), ['node1', 'node2', 'node3']);
    t.ok(await alert(/Task bad of jobs failed on node\d.*it exited with 4/s));
    t.match(await shown('task', 'show', 'jobs', (await runs('bad'))[0]?.id ?? ''), 'oh no');
    t.match(await shown('service', 'show', 'jobs'), 'Task bad of jobs failed');
    t.ok(await alert(/the last run of own.service failed/));
    t.match(
      (await cluster.shoal(['task', 'run', 'jobs', 'slow'], { check: false })).stderr,
      'has been running on',
    );
    // The lab can't set a clock, so the node is told that it has been ten minutes further.
    await nodes[0]?.exec(`echo ${minute() + 10} > /var/lib/shoal/agent/task-runs/jobs_all.last`);
    await reach(first + 1, 15);
    t.strictSame(await ran('all', first + 1), ['node2', 'node3']);
    t.match(
      (await runs('all')).find(({ result }) => result === 'missed'),
      { node: 'node1', detail: 'clock was set back' },
    );
    await lab.waitFor(
      async () =>
        (await runs('slow')).some(
          ({ result, detail }) => result === 'missed' && detail.includes('still in progress'),
        ),
      { what: 'the overlap', timeoutMs: 60_000 },
    );
    t.ok(await alert(/Task \w+ of jobs was missed/));
    t.comment(await shown('task', 'ls'), await shown('task', 'runs', 'jobs'), await shown('status'));

    await apply();
    const left = await nodes[0]?.exec(
      'ls /etc/systemd/system /etc/systemd/system/timers.target.wants; systemctl list-timers',
    );
    t.notMatch(left?.stdout, /jobs_(all|bad|slow)/, 'removed tasks leave no unit');
    const marks = () => Promise.all(nodes.map((node) => node.exec('ls /run/shoal-tasks')));
    await lab.waitFor(async () => (await marks()).every(({ stdout }) => !/(bad|slow)\.chosen/.test(stdout)), {
      what: 'the marks of removed tasks to go',
    });
  },
);

t.test('its node, then the controller, then a second node are lost', async (t) => {
  const first = minute();
  const chosen = async (at: number) => lab.host((await ran('tick', at))[0] ?? '');
  const one = await chosen(first);
  await one.powerCut();
  const start = Math.floor((Date.now() + 25_000) / 60_000) + 1;
  await reach(start, 10);
  await controller.exec('systemctl kill -s KILL shoal-controller; systemctl stop shoal-controller');
  await reach(start + 1, 10);
  const two = await chosen(start + 1);
  // Too late for the last node to notice.
  await reach(start + 1, 59);
  await two.powerCut();
  await reach(start + 3, 10);
  await Promise.all([controller.exec('systemctl start shoal-controller'), one.boot(), two.boot()]);

  const minutes = [0, 1, 2, 3].map((later) => start + later);
  const seen = await Promise.all(minutes.map((at) => ran('tick', at)));
  const labels = [`${one.name} lost`, 'controller lost', `${two.name} lost 1 s before`, 'one node left'];
  t.comment(seen.map((names, at) => `${labels[at]}: ran on ${names.join(' and ') || 'none'}`).join('\n'));
  t.comment(
    `missed: ${seen.filter(({ length }) => length === 0).length}, doubled: ${seen.filter(({ length }) => length > 1).length}`,
  );
  t.strictSame(
    seen.map(({ length }) => length),
    [1, 1, 0, 1],
  );
  const recorded = async () => {
    const all = await runs('tick');
    return minutes.map((at) =>
      inMinute(all, at)
        .map(({ result, node }) => `${result} ${node}`)
        .join(),
    );
  };
  const wanted = seen.map(([node]) => (node === undefined ? 'missed ' : `succeeded ${node}`));
  await lab
    .waitFor(async () => (await recorded()).join() === wanted.join(), {
      what: 'the records',
      timeoutMs: 120_000,
    })
    .catch(() => {});
  t.strictSame(await recorded(), wanted, 'the controller learns of all of it');
  t.ok(await alert(/Task tick of jobs was missed/));
});

t.test('a host that is paused when the run is due does not double it', async (t) => {
  await apply();
  async function marked() {
    const marks = await Promise.all(
      nodes.map((node) => node.exec('ls /run/shoal-task*/*.chosen', { check: false })),
    );
    const [node, another] = nodes.filter((_, index) => marks[index]?.code === 0);
    return another === undefined ? node : undefined;
  }
  for (const [from, seconds] of [
    [55.4, 5],
    [40, 25],
  ] as const) {
    const at = Math.floor((Date.now() + (70 - from) * 1000) / 60_000) + 1;
    await reach(at - 1, from - 3);
    const paused = await lab.waitFor(marked, { what: 'one chosen node' });
    await reach(at - 1, from);
    await paused.pause(true);
    await reach(at - 1, from + seconds);
    await paused.pause(false);
    await reach(at, 20);
    const seen = await ran('tick', at);
    t.same(
      seen.map((name) => name === paused.name),
      [seconds === 5],
      `${paused.name} paused for ${seconds} s: ran on ${seen}`,
    );
  }
});

t.test('in a partition each side runs it, and the record says so', async (t) => {
  const [alone = controller, ...others] = nodes;
  for (const other of others) await lab.cut(alone, other);
  await controller.exec('systemctl stop shoal-controller');
  const at = Math.floor((Date.now() + 30_000) / 60_000) + 1;
  await reach(at, 10);
  await lab.heal();
  await controller.exec('systemctl start shoal-controller');
  t.comment(`partition: ran on ${(await ran('tick', at)).join(' and ')}`);
  t.equal((await ran('tick', at)).length, 2);
  const isMarked = async () => inMinute(await runs('tick'), at).filter(({ doubled }) => doubled).length === 2;
  t.ok(await lab.waitFor(isMarked, { what: 'both runs', timeoutMs: 90_000 }));
});

t.test('a run on a read-only disk is reported with its output', async (t) => {
  await apply({ loud: everyMinute('loud', { nodes: 'each' }, 'echo oh no; exit 4') });
  const node = lab.host('node1');
  await node.exec('mount --bind -o ro /var/lib/shoal /var/lib/shoal');
  const at = minute() + 1;
  const ended = async () =>
    inMinute(await runs('loud'), at).find((run) => run.node === node.name && run.result !== 'running');
  const run = await lab.waitFor(ended, { what: 'its run', timeoutMs: 120_000 });
  t.match(run, { result: 'failed', detail: 'it exited with 4' });
  t.match(await shown('task', 'show', 'jobs', run.id), 'oh no');
  const isRemoved = async () => (await node.exec('ls /run/shoal-tasks/unsaved')).stdout === '';
  await lab.waitFor(isRemoved, { what: 'its record to leave the memory' });
});
