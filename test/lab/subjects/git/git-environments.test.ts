import { setTimeout as pause } from 'node:timers/promises';
import { isRolloutEnded, type RolloutView } from '@shoal/common';
import { installed } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { addCluster, type Cluster, createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { ensureGitLayers, openConsolePort, revisionsOn, settled, startGitServer } from './git-server.js';

// One repository and two clusters: staging follows the branch main, and production the branch production.

const gitLayers = await ensureGitLayers();
const withGit = await ensureInstalledLayer(['shoal'], gitLayers);
const production = await createCluster({
  nodes: ['lb', 'web1', 'web2'],
  spares: ['forge', 'staging', 'stage1'],
  layers: {
    controller: withGit,
    staging: withGit,
    forge: gitLayers,
    stage1: await ensureInstalledLayer(['shoal', 'shoal-agent']),
  },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await production.journals());
  await production.destroy();
});
const { lab, controller } = production;
const staging = await addCluster(lab, 'staging', ['stage1']);
await Promise.all([staging, production].map(openConsolePort));
const git = await startGitServer(lab.host('forge'));
await lab.host('forge').copyIn(installed<{ sops: string }>('sops').sops, '/usr/local/bin/sops');

const site = (text: string) => `location / { return 200 "${text}"; }\n`;

const repository = {
  'deploy/cluster.yaml': `cluster: shoal
# All hosts share one machine's processors, so latency says nothing about a change.
rollout: { gate: { observe: 3s, maxLatencyIncrease: 10000 }, watch: 0s }
`,
  'deploy/services/web.yaml': `services:
  web:
    blueprint: nginx
    nodes: all
    params: { listenPort: 8080, workerProcesses: "1", extraConfig: !file files/site.conf }
`,
  'deploy/services/workers.yaml': `services:
  orders: { blueprint: worker, nodes: all, params: { name: orders, key: { secret: orders-key } } }
  mail: { blueprint: worker, nodes: all, params: { name: mail, key: { secret: mail-key } } }
`,
  'deploy/files/site.conf': site('first'),
  'deploy/environments/staging.yaml': 'rollout: { gate: { observe: 0s } }\n',
  'deploy/environments/production.yaml': `services:
  web: { nodes: [web1, web2] }
  orders: { nodes: [web1] }
  mail: { nodes: [web1, web2] }
  lb:
    blueprint: haproxy
    nodes: [lb]
    needs: [web]
    params: { service: web, backendPort: 8080, maxConnections: 400 }
`,
  'deploy/blueprints/worker/blueprint.yaml': `name: worker
version: 1.0.0
description: A process with a key in its environment
parameters:
  name: { type: string, description: Its unit }
  key: { type: string, description: Its key }
steps:
  - id: unit
    type: file
    path: /etc/systemd/system/{{ params.name }}.service
    mode: "0600"
    content: |
      [Service]
      Environment=KEY={{ params.key }}
      ExecStart=/bin/sleep infinity
    notify: restart
  - { id: run, type: service }
process: { unit: "{{ params.name }}.service" }
`,
};

const answer = async (host: string, port = 80) =>
  (await lab.fetch(`http://${lab.host(host).address}:${port}/`)).body;
const seconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;

async function keyOf(host: string, unit: string): Promise<string | undefined> {
  const variables = await lab.host(host).read(`/proc/${await lab.host(host).mainPid(unit)}/environ`);
  return /\0KEY=([^\0]*)/.exec(variables)?.[1];
}

/** Pushes the clone's commit to a branch, and waits until the cluster has rolled it out. */
async function deliver(t: Test, branch: 'main' | 'production'): Promise<string> {
  const cluster: Cluster = branch === 'main' ? staging : production;
  const commit = await git.run('git rev-parse HEAD');
  const pushedAt = Date.now();
  await git.run(`git push -q origin HEAD:${branch}`);
  const pushMs = Date.now() - pushedAt;
  // Asking starts a command, which would take the processor from what is measured.
  await pause(2000);
  const { running, waiting } = await settled(cluster.controller, commit);
  t.same([running?.commit.id, waiting], [commit, null]);
  const { startedAt, endedAt } = await cluster.ask<RolloutView>('rollout', 'show');
  const [start, end] = [startedAt, endedAt].map((at) => seconds(Number(at) - pushedAt));
  t.comment(
    `from the start of git push to ${branch}, which took ${seconds(pushMs)}: the rollout starts after ${start}, and ends after ${end}`,
  );
  return commit;
}

await t.test('both clusters start from the repository', { bail: true }, async (t) => {
  await git.write(repository);
  await git.run('mkdir -p ~/.config/sops/age; age-keygen -o ~/.config/sops/age/keys.txt');
  for (const [name, cluster] of Object.entries({ staging, production })) {
    const file = `deploy/environments/${name}.sops.yaml`;
    const recipient = (await cluster.shoal(['secret', 'recipient'])).stdout.trim();
    await git.write({ [file]: `orders-key: orders-of-${name}\nmail-key: mail-of-${name}\n` });
    await git.run(
      `sops encrypt --in-place --age ${recipient},$(age-keygen -y ~/.config/sops/age/keys.txt) ${file}`,
    );
  }
  const commit = await git.commit('Describe the shop');
  await git.run('git push -q origin main main:production');
  const flags = ['--folder', 'deploy', '--blueprint', 'worker', '--env'];
  await git.connect(staging, 'main', [...flags, 'staging']);
  await git.connect(production, 'production', [...flags, 'production']);
  for (const cluster of [staging, production])
    t.match(await settled(cluster.controller, commit), { running: { revision: 1 }, waiting: null });
  t.equal(await answer('stage1', 8080), 'first');
  t.ok(await lab.waitFor(async () => (await answer('lb')) === 'first', { what: 'the balancer' }));
  t.same(
    [await keyOf('stage1', 'orders'), await keyOf('web1', 'orders')],
    ['orders-of-staging', 'orders-of-production'],
  );
});

await t.test('a push reaches staging, and a merge reaches production', { bail: true }, async (t) => {
  await git.write({ 'deploy/files/site.conf': site('second') });
  const pushed = await git.commit('Change the page');
  await deliver(t, 'main');
  t.same([await answer('stage1', 8080), await answer('lb')], ['second', 'first']);
  t.match((await revisionsOn(staging.controller))[0], {
    number: 2,
    commit: { id: pushed, author: /^Operator/, subject: 'Change the page' },
  });
  t.equal((await revisionsOn(controller)).length, 1);

  await git.run("git switch -q production; git merge -q --no-ff -m 'Release the page' main");
  const merged = await deliver(t, 'production');
  t.same([await answer('web1', 8080), await answer('web2', 8080)], ['second', 'second']);
  t.match((await revisionsOn(controller))[0], {
    number: 2,
    commit: { id: merged, subject: 'Release the page' },
  });
  t.comment((await production.shoal(['git', 'status'])).stdout);
});

await t.test(
  'under load, a bad commit is undone, stays undone, and is reverted',
  { bail: true },
  async (t) => {
    const load = startLabLoad(lab, {
      targets: [`http://${lab.host('lb').address}`],
      requestsPerSecond: 100,
      // A rehearsal sends no POST, so only clients' requests can show the fault.
      mix: [
        { path: '/', weight: 2 },
        { method: 'POST', path: '/cart', body: 'x' },
      ],
    });
    t.teardown(async () => void (await load.stop()));
    const logged = async () =>
      Number((await lab.host('lb').exec('wc -l < /var/log/haproxy/access.log')).stdout);
    await lab.waitFor(async () => (await logged()) > 500, {
      what: 'requests before the change',
      timeoutMs: 120_000,
    });

    await git.write({ 'deploy/files/site.conf': `location /cart { return 500; }\n${site('bad')}` });
    const bad = await git.commit('Break the cart');
    const pushedAt = Date.now();
    await git.run('git push -q origin production');
    const held = {
      running: { revision: 2 },
      rollingOut: null,
      waiting: { commit: { id: bad }, reason: 'failed' },
    };
    await settled(controller, bad);
    const rollout = await lab.waitFor(
      async () => {
        const found = await production.ask<RolloutView>('rollout', 'show');
        return isRolloutEnded(found.status) ? found : undefined;
      },
      { what: 'the rollback', timeoutMs: 120_000 },
    );
    const undoneAt = Date.now();
    t.match(rollout, { revision: 3, status: 'failed', undone: true });
    t.match(await settled(controller, bad), held);
    t.comment(`undone ${seconds(Number(rollout.endedAt) - pushedAt)} after the push`);

    await controller.exec('systemctl restart shoal-controller');
    await lab.waitFor(() => production.shoal(['git', 'sync']), {
      what: 'a fetch after the restart',
      timeoutMs: 120_000,
    });
    t.match(await settled(controller, bad), held);
    t.equal((await revisionsOn(controller)).length, 3);
    t.same([await answer('web1', 8080), await answer('web2', 8080)], ['second', 'second']);
    t.comment((await production.shoal(['git', 'status'], { check: false })).stdout);

    await git.run('git revert --no-edit HEAD');
    await deliver(t, 'production');
    const report = await load.stop();
    t.comment(describeLoad(report));
    t.ok(report.failures.length > 0, 'clients saw the bad commit');
    t.same(
      report.failures.filter(({ at, path }) => path !== '/cart' || at > undoneAt),
      [],
      'only the cart failed, and only until the rollback',
    );
  },
);

await t.test('a secret changed with sops restarts only the services that use it', async (t) => {
  const units = ['web1 orders', 'web1 mail', 'web1 nginx', 'web2 mail', 'web2 nginx', 'lb haproxy'];
  const processes = () =>
    Promise.all(
      units.map(async (one) => {
        const [host = '', unit = ''] = one.split(' ');
        // With the workers, which a reload would replace.
        return (
          await lab
            .host(host)
            .exec(`pid=$(systemctl show -p MainPID --value ${unit}); echo $pid; pgrep -nP $pid || true`)
        ).stdout;
      }),
    );
  const before = await processes();
  await git.run(`sops set deploy/environments/production.sops.yaml '["orders-key"]' '"orders-renewed"'`);
  await git.commit('Renew the key for orders');
  await deliver(t, 'production');
  const after = await processes();
  const restarted = units.filter((_, index) => before[index] !== after[index]);
  t.same(restarted, ['web1 orders']);
  t.same(
    [await keyOf('web1', 'orders'), await keyOf('web1', 'mail')],
    ['orders-renewed', 'mail-of-production'],
  );
  t.comment(`restarted ${restarted.length} of ${units.length}: ${restarted}`);

  const revisions = (await revisionsOn(controller)).length;
  await git.run('sops rotate --in-place deploy/environments/production.sops.yaml');
  const rotated = await git.commit('Encrypt the same values with a new data key');
  await git.run('git push -q origin production');
  t.equal((await settled(controller, rotated)).running?.commit.id, rotated);
  t.same(
    [(await revisionsOn(controller)).length, await processes()],
    [revisions, after],
    'the same values change nothing',
  );
});
