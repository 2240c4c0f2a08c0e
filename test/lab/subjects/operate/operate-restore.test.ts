import type { GossipKeysView, NodeView, RecoveryView, RolloutView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ConsoleSession } from '../../cluster/console-session.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';

// A backup that is three revisions old is restored, once by `shoal restore` and once as a plain copy.

const data = '/var/lib/shoal/controller';
const decide = procedure('When nodes are ahead of the controller', {}, 'guides/restore.md');
let cluster: Cluster;
let late: Host;
let spare: Host;

const specOf = (body: string): string => `cluster: shoal
rollout: { strategy: one-by-one, gate: { observe: 0s } }
services:
  web:
    blueprint: nginx
    nodes: [node1, node2]
    params: { body: ${body} }
`;

/** Runs a script on the controller's host, and returns all that it printed. */
async function run(script: string): Promise<string> {
  const { stdout, stderr } = await cluster.controller.exec(`cd /root\n${script}`, { timeoutMs: 300_000 });
  return stdout + stderr;
}

async function waitFor(what: string, condition: () => Promise<boolean>): Promise<void> {
  await cluster.lab.waitFor(condition, { what, timeoutMs: 180_000 });
}

function nodesAre(count: number, what: string, fits: (node: NodeView) => boolean): Promise<void> {
  return waitFor(
    `${count} nodes to be ${what}`,
    async () => (await cluster.ask<NodeView[]>('node', 'ls')).filter(fits).length === count,
  );
}

const connected = (count: number) => nodesAre(count, 'connected', (node) => node.connected);

function onServers(script: string): Promise<string[]> {
  return Promise.all(cluster.nodes.slice(0, 2).map(async (node) => (await node.exec(script)).stdout.trim()));
}

const served = () => onServers('curl -sS http://127.0.0.1/');
/** Changes if the page is written, even with the same content, or the gossip key is replaced. */
const traces = () =>
  onServers(
    'stat -c "%i %y" /var/www/shoal-web/index.html; grep -A1 gossipKeys /var/lib/shoal/agent/identity.json | sha256sum',
  );

async function giveToken(host: Host): Promise<void> {
  const token = (await cluster.shoal(['token', 'create'])).stdout.trim();
  await host.exec(
    `sed -i 's|token: .*|token: ${token}|' /etc/shoal/agent.yaml; systemctl restart shoal-agent`,
  );
}

t.before(async () => {
  cluster = await createCluster();
  [late, spare] = [cluster.lab.host('node2'), cluster.lab.host('node3')];
  await run('shoal node rm node3 --keep-gossip-key');
  await cluster.apply(specOf('one'), 'one');
  await run(procedure('Back up', {}, 'guides/backups.md')('shoal backup key'));
  await run(`systemctl stop shoal-controller; cp -a ${data} copy; systemctl start shoal-controller`);
  await connected(2);
  await giveToken(spare);
  await connected(3);
  await cluster.license({ tier: 'premium' });
  for (const body of ['two', 'three', 'four']) await cluster.apply(specOf(body), body);
  // The rotation takes over ten seconds, so the nodes have the checkpoint of revision 4 by its end.
  await run('shoal gossip-key rotate --yes');
  await waitFor(
    'the rotation',
    async () => (await cluster.ask<GossipKeysView>('gossip-key', 'ls')).rotation?.stage === 'done',
  );
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test(
  'after shoal restore no node changes, the operator is asked, and adopts the newer state',
  async (t) => {
    const before = await traces();
    await late.exec('systemctl stop shoal-agent');
    await run(procedure('Restore', {}, 'guides/restore.md')('shoal restore cluster.age'));
    const restoredAt = Date.now();
    await connected(1);
    t.comment(`the operator was asked ${Date.now() - restoredAt} ms after the restore`);
    const ahead = 'node1 is ahead of the controller (revision 4; the controller has 1)';
    const status = await run('shoal status');
    t.match(status, ahead);
    t.match(await run('journalctl -u shoal-controller -o cat'), ahead);
    t.match(
      await run(
        `curl -sS -H "authorization: Bearer $(cat ${data}/metrics-token)" http://127.0.0.1:9897/metrics`,
      ),
      /^shoal_controller_on_hold 1$/m,
    );
    t.match(await cluster.apply(specOf('five'), 'too early', { check: false }), { code: 5, stderr: ahead });
    const shown = await run(decide('recovery show'));
    t.match(shown, /Revision 4 by admin.*Node node3 joined.*The gossip key was changed/s);
    t.comment(`${status}\n${shown}`);

    t.match(await run(decide('recovery adopt')), 'The newest revision is 4');
    const adoptedAt = Date.now();
    await late.exec('systemctl start shoal-agent');
    await nodesAre(3, 'ok', (node) => node.status === 'ok' && node.member === 'alive');
    t.comment(
      `all nodes, with the late and the new one, were ok ${Date.now() - adoptedAt} ms after adopting`,
    );
    t.same(await traces(), before, 'no node changed');
    t.same(await served(), ['four', 'four']);
    t.match(await cluster.ask('status'), { tier: 'premium' }, 'the newer license was adopted too');
    t.match((await cluster.apply(specOf('four'), 'again')).stdout, 'No changes');
    await waitFor('both events', async () =>
      /stopped changing nodes.*admin adopted/s.test(await run('shoal events --kind recovery')),
    );
    t.comment((await late.exec('cd /var/lib/shoal/agent; stat -c "%n: %s bytes" checkpoint.*')).stdout);
  },
);

t.test(
  'after a plain copy, a fresh token brings a new node back, and the restored spec is rolled out',
  async (t) => {
    const before = await traces();
    await run(
      `systemctl stop shoal-controller; rm -r ${data}; cp -a copy ${data}; systemctl start shoal-controller`,
    );
    await connected(2);
    await giveToken(spare);
    await connected(3);
    t.equal((await cluster.ask<RecoveryView>('recovery', 'show')).ahead.length, 3);
    t.same(await traces(), before, 'no node changed');

    await run(decide('recovery apply'));
    t.same(await served(), ['one', 'one']);
    const rollout = await cluster.ask<RolloutView>('rollout', 'show');
    t.match(rollout, { revision: 5, from: 4, status: 'succeeded', batches: 2 });
    t.comment(`the restored spec was rolled out in ${(rollout.endedAt ?? 0) - rollout.startedAt} ms`);
    await nodesAre(3, 'in the gossip with the controller', (node) => node.member === 'alive');
  },
);

t.test('a host is replaced', async (t) => {
  await spare.exec('systemctl stop shoal-agent; shoal agent reset');
  await run('shoal node rm node3 --keep-gossip-key');
  await late.powerCut();
  const removed = await cluster.controller.exec(
    procedure('Remove the old node', { 'web-1': 'node2' }, 'guides/replace-host.md')('node rm'),
  );
  t.match(removed.stderr, 'warning: The spec names node2 in services.web.nodes');
  t.match(await run('shoal plan cluster.yaml || true'), 'node "node2" was removed from the cluster');
  const TOKEN = (await cluster.shoal(['token', 'create'])).stdout.trim();
  await spare.exec(
    procedure(
      'Add the new host without SSH',
      { 'web-1': 'node2', 'controller.example': 'controller', TOKEN },
      'guides/replace-host.md',
    )('agent.yaml'),
  );
  const startedAt = Date.now();
  await nodesAre(2, 'ok', (node) => node.status === 'ok' && node.services.length === 1);
  t.comment(`the new host was ok after ${Date.now() - startedAt} ms`);
  t.match((await spare.exec('curl -sS http://127.0.0.1/')).stdout, 'one');
});

t.test('lost credentials and a lost password are replaced', async (t) => {
  const lost = procedure('Lost credentials', {}, 'guides/lost-credentials.md');
  await run(`rm ${data}/admin-credentials.json`);
  t.not((await cluster.shoal(['status'], { check: false })).code, 0);
  await run(lost('systemctl restart'));
  await connected(2);

  const session = new ConsoleSession(cluster.controller);
  await session.firstRun();
  await run('cp console-cookies old-cookies');
  await session.firstRun((await cluster.controller.exec(lost('console reset'))).stdout);
  t.match(await session.get('whoami'), { role: 'admin' });
  t.match(await run('curl -sS -b old-cookies http://127.0.0.1:9897/api/v1/whoami'), 'not logged in');
});
