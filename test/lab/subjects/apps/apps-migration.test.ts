import type { OperationOutput, RolloutView, TaskRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { serviceProgram } from '../containers/containers-images.js';
import { startWitness } from './apps-witness.js';

// A task before rollouts, on two nodes behind HAProxy: once for each version, also when things fail.

const cluster = await createCluster({ nodes: ['lb', 'web1', 'web2'], memoryDisks: true });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const [lb, web1, web2] = [lab.host('lb'), lab.host('web1'), lab.host('web2')];
const witness = await startWitness(lb);
await lb.exec('mkdir -p /srv/downloads');
await lb.copyIn(await serviceProgram(), '/srv/downloads/web');
await cluster.shoal(['secret', 'set', 'key'], { input: 'sesame7731' });

/** `work`: what the migration does. Versions that begin with `broken` exit at once. */
async function spec(
  version: string,
  work = 'sleep 2',
  task: object = {},
  more: object = {},
): Promise<string> {
  const path = `/srv/downloads/${version}`;
  const make = version.startsWith('broken') ? `printf '#!/bin/sh\\nexit 3\\n'` : 'cat /srv/downloads/web';
  const sha256 = (
    await lb.exec(`{ ${make}; echo '#' ${version}; } > ${path}; sha256sum ${path}`)
  ).stdout.slice(0, 64);
  const script = [witness.say('begin $VERSION $HOSTNAME'), work, witness.say('end $VERSION')].join(' && ');
  const web = {
    blueprint: 'app',
    nodes: ['web1', 'web2'],
    needs: ['downloads'],
    params: {
      url: `http://${lb.address}:8000/${version}`,
      sha256,
      port: 8080,
      healthPath: '/healthz',
      environment: { VERSION: version },
      files: { key: { secret: 'key' } },
    },
    tasks: {
      migrate: { command: ['bash', '-c', script], beforeRollout: true, ...task },
      show: {
        command: [
          'sh',
          '-c',
          'id -un; ls; cat /run/shoal-app/web/key; echo; printf "[%s]" "$@"; touch /etc/x',
          'sh',
          '$HOME %i "',
          ';',
          '',
        ],
      },
    },
  };
  const services = {
    downloads: { blueprint: 'nginx', nodes: ['lb'], params: { listenPort: 8000, root: '/srv/downloads' } },
    web,
    lb: { blueprint: 'haproxy', nodes: ['lb'], params: { service: 'web', checkPath: '/healthz' } },
  };
  return JSON.stringify({ cluster: 'shoal', rollout: { gate: { observe: '0s' }, ...more }, services });
}

async function said(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.shoal(args, { check: false, timeoutMs: 300_000 });
  return `${code}: ${stdout}${stderr}`;
}

async function apply(text: Promise<string>, ...flags: string[]): Promise<string> {
  await controller.write('/root/cluster.yaml', await text);
  return said('apply', '/root/cluster.yaml', '--yes', ...flags);
}

const heard = async (version: string) =>
  (await witness.heard()).filter((line) => line.split(' ')[1] === version);
const pids = () => Promise.all([web1, web2].map((host) => host.mainPid('shoal-app-web')));
const versions = () =>
  Promise.all(
    [web1, web2].map((host) =>
      lab.fetch(`http://${host.address}:8080/`).then(
        ({ body }) => JSON.parse(body).version,
        () => 'down',
      ),
    ),
  );
const lastRun = async () => (await cluster.ask<TaskRunView[]>('task', 'runs', 'web', 'migrate'))[0];
const rollout = () => cluster.ask<RolloutView>('rollout', 'show');
const together = { strategy: 'all-at-once' };

t.test(
  'it runs once for each version: not for other changes, and not for a restore',
  { bail: true },
  async (t) => {
    t.match(await apply(spec('v1')), /^0:/);
    await controller.write('/root/next.yaml', await spec('v2'));
    t.match(await said('plan', '/root/next.yaml'), /the task migrate runs once.*it keeps the new version/s);
    t.match(await apply(spec('v2', 'sleep 3', {}, together)), /^0:.*waiting: migrate is running on web/s);
    t.match(await apply(spec('v2', 'sleep 1', {}, together)), /^0:/);
    t.match(
      await said('undo', '--to', '1', 'web', '--yes'),
      /^5:.*has migrated the data of web.*--past-migrations/s,
    );
    t.match(await said('revision', 'restore', '1'), /^5:.*has migrated the data of web.*--past-migrations/s);
    t.match(await apply(spec('v1')), /^5:.*has migrated the data of web.*--past-migrations/s);
    t.match(await said('revision', 'restore', '1', '--past-migrations'), /^0:/);
    t.strictSame(await versions(), ['v1', 'v1']);
    t.match(await witness.heard(), [/^begin v1/, 'end v1', /^begin v2/, 'end v2']);
    t.equal((await witness.heard()).length, 4);
  },
);

t.test("by hand, a task has the service's user, program, files and limits", async (t) => {
  const text = await said('task', 'run', 'web', 'show', '--node', 'web2');
  t.comment(text);
  t.match(
    text,
    /^7: app-web\nweb\n.*\n\[\$HOME %i "\]\[;\]\[\].*Read-only file system\n\nTask show of web on web2: failed after .*exited with 1/,
  );
  t.notMatch(text, 'sesame7731');
  t.equal(
    (await web2.exec('cat /run/shoal-app/web/key; systemctl --failed --no-legend')).stdout,
    'sesame7731',
  );
});

t.test('under load', async (t) => {
  await lab.waitFor(async () => (await lab.fetch(`http://${lb.address}`)).status === 200, {
    what: 'the balancer',
  });
  const load = startLabLoad(lab, {
    targets: [`http://${lb.address}`],
    requestsPerSecond: 50,
    mix: [{ path: '/', expect: 'host' }],
  });

  await t.test(
    'a task that fails, hangs or prints gigabytes stops the rollout, and the old version keeps serving',
    async (t) => {
      const before = await pids();
      t.match(
        await apply(spec('v3', 'echo no such table && false', {}, together)),
        /^7:.*the task migrate failed( on web\d)?: it exited with 1.*no such table/s,
      );
      t.equal((await heard('v3')).length, 1, "the other node doesn't try it too");
      t.match(
        await apply(spec('hangs', 'echo last words; sleep 999', { timeout: '20s' })),
        /^7:.*took longer than its timeout.*last words/s,
      );
      // This one ends by itself: how long 2 GB take depends on the machine.
      const gigabytes = 'yes $(seq -s " " 500) | head -c 2000000000; echo last words; false';
      t.match(await apply(spec('v4', gigabytes)), /^7:.*it exited with 1.*last words/s);
      const { output } = await cluster.ask<OperationOutput<'task.get'>>(
        'task',
        'show',
        'web',
        (await lastRun())?.id ?? '',
      );
      t.match(output, /^\(earlier output isn't kept/);
      t.ok(output.length < 17_000);
      t.strictSame(await pids(), before);
    },
  );

  await t.test('after the task, a failed node stays out of the pool until a person decides', async (t) => {
    const text = await apply(spec('broken1'));
    t.comment(text, await said('status'));
    t.match(text, /^7:.*web keeps the new version on this node/s);
    t.strictSame(await versions(), ['down', 'v1']);
    t.match(await said('rollout', 'abort'), 'the old version may not work after it');
    t.match(await apply(spec('v5', 'false')), /^7:/);
    t.strictSame(await versions(), ['down', 'v1'], 'another failure leaves it there');
    t.match(await said('revision', 'restore', '1', '--past-migrations'), /^0:/);
    t.strictSame(await versions(), ['v1', 'v1']);
    t.match(await cluster.node(web1), { status: 'ok', draining: { length: 0 } });
  });

  await t.test('it is rolled back if the spec says that the old version works', async (t) => {
    t.match(await apply(spec('broken2', 'true', { oldVersionWorks: true })), /^7:/);
    t.strictSame(await versions(), ['v1', 'v1']);
    t.ok((await rollout()).undone);
  });

  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
});

const begun = (version: string) =>
  lab.waitFor(async () => (await heard(version))[0], { what: 'the migration', timeoutMs: 120_000 });
const ended = () =>
  lab.waitFor(
    async () => {
      const found = await rollout();
      return found.endedAt === null || found.nodes.some(({ status }) => status === 'offered')
        ? undefined
        : found;
    },
    { what: 'the end of the rollout', timeoutMs: 180_000 },
  );
const kill = async (host: typeof lb, unit: string) => host.kill(await host.mainPid(unit), 'KILL');

t.test('the controller and the agent are killed during a migration', async (t) => {
  await apply(spec('v6', 'sleep 15', {}, together), '--detach');
  const node = lab.host((await begun('v6')).split(' ')[2] ?? '');
  await Promise.all([kill(controller, 'shoal-controller'), kill(node, 'shoal-agent')]);
  t.equal((await ended()).status, 'succeeded');
  t.strictSame(await heard('v6'), [`begin v6 ${node.name}`, 'end v6']);
  t.match(await lastRun(), { result: 'succeeded', node: node.name });
});

t.test('the controller is killed and a node loses power during a migration', async (t) => {
  await apply(spec('v7', 'sleep 15', {}, together), '--detach');
  const node = lab.host((await begun('v7')).split(' ')[2] ?? '');
  await Promise.all([kill(controller, 'shoal-controller'), node.powerCut()]);
  const run = await lab.waitFor(lastRun, { what: 'the controller', timeoutMs: 60_000 });
  t.match(run, { result: 'unknown', detail: 'may still be running' });
  t.match(await said('task', 'resolve', 'web', run.id, 'failed'), 'may still be in progress');

  await node.boot();
  t.equal((await ended()).status, 'failed');
  t.match(await lastRun(), { id: run.id, result: 'unknown', detail: 'lost power' });
  const status = await lab.waitFor(async () => /.*has an unknown result.*/.exec(await said('status')), {
    what: 'the alert',
  });
  t.comment(status[0], await said('rollout', 'show'), await said('task', 'runs', 'web'));
  t.strictSame(await versions(), ['v6', 'v6']);

  await said('rollout', 'retry');
  t.match(
    (await ended()).nodes.find(({ failure }) => failure !== null)?.failure?.message,
    `shoal task resolve web ${run.id}`,
  );
  t.equal((await heard('v7')).length, 1, 'nothing repeats it without a person');
  t.match(await said('task', 'resolve', 'web', run.id, 'failed'), /^0:/);
  await said('rollout', 'retry');
  t.equal((await ended()).status, 'succeeded');
  t.strictSame(
    (await heard('v7')).map((line) => line.split(' ')[0]),
    ['begin', 'begin', 'end'],
  );
  t.comment(`the migration as its witness saw it: ${(await heard('v7')).join(', ')}`);
});

t.test('the disk becomes read-only during a migration', async (t) => {
  await apply(spec('v8', 'sleep 8', {}, together), '--detach');
  const node = lab.host((await begun('v8')).split(' ')[2] ?? '');
  await node.exec('mount --bind -o ro /var/lib/shoal /var/lib/shoal');
  await ended();
  t.match(await lastRun(), { result: 'succeeded', node: node.name });
  await node.exec('umount --lazy /var/lib/shoal');
  await said('rollout', 'retry');
  t.equal((await ended()).status, 'succeeded');
  t.strictSame(await heard('v8'), [`begin v8 ${node.name}`, 'end v8']);
  t.strictSame(await versions(), ['v8', 'v8']);
});

t.test('a migration that fails on a full disk keeps its output', async (t) => {
  await apply(spec('v9', 'sleep 8; echo no room for the index; exit 5', {}, together), '--detach');
  const node = lab.host((await begun('v9')).split(' ')[2] ?? '');
  await node.fillDisk(true);
  t.equal((await ended()).status, 'failed');
  const run = await lastRun();
  t.match(run, { result: 'failed', detail: 'it exited with 5', node: node.name });
  t.match(await said('task', 'show', 'web', run?.id ?? ''), 'no room for the index');
  await node.fillDisk(false);
  t.match(await apply(spec('v9', 'true', {}, together)), /^0:/);
  t.strictSame(await versions(), ['v9', 'v9']);
});
