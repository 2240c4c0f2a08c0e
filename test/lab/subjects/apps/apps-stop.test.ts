import type { MaintenanceRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// The blueprints nginx and haproxy have a step that starts their unit, and commands that talk to their process.

const cluster = await createCluster({ nodes: ['edge', 'n2'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const edge = cluster.lab.host('edge');
const spec = (round: number) => `cluster: shoal
rollout: { gate: { observe: 0s }, watch: 0s }
services:
  web: { blueprint: nginx, nodes: [edge], params: { listenPort: 8080, body: round ${round} } }
  lb: { blueprint: haproxy, nodes: [edge], needs: [web], params: { service: web, maxConnections: 40${round} } }
`;
const control = (command: string, name: string) =>
  cluster.shoal(['service', command, name, 'edge'], { timeoutMs: 300_000 });
const starts = async () =>
  (await edge.exec('systemctl show -p ActiveState -p ActiveEnterTimestampMonotonic nginx haproxy')).stdout;

t.test('stopped gateways are started neither by a repair nor by a revision', async (t) => {
  await cluster.apply(spec(1), 'first', { timeoutMs: 300_000 });
  for (const name of ['lb', 'web']) await control('stop', name);
  const stopped = await starts();
  t.notMatch(stopped, '=active');
  t.notMatch((await cluster.shoal(['drift', 'repair', 'edge'])).stdout, /(web|lb)\//);
  t.match(await shoal('apply - --yes', spec(2)), /^5: .*has never started/);
  t.equal(await starts(), stopped);
  for (const name of ['web', 'lb']) await control('start', name);
  const served = async () => (await cluster.lab.fetch(`http://${edge.address}/`)).body.includes('round 2');
  await cluster.lab.waitFor(served, { what: 'the new revision to be served' });
});

/** Two unrelated services on both nodes. Each only starts to listen while the file /run/hold-NAME doesn't exist. */
function apps(release: number): string {
  const app = (name: string, port: number, round: number) => {
    const script = `while [ -e /run/hold-${name} ]; do sleep 0.2; done; exec python3 -m http.server ${port} -d /usr`;
    const params = { package: 'python3', command: ['sh', '-c', script, `round-${round}`], port };
    return `  ${name}: ${JSON.stringify({ blueprint: 'app', nodes: 'all', params })}\n`;
  };
  return `${spec(2)}${app('a', 9001, release)}${app('b', 9002, 1)}`;
}

async function shoal(command: string, input = ''): Promise<string> {
  const options = { check: false, input, timeoutMs: 300_000 };
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), options);
  t.comment(`$ shoal ${command}\n${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

const holdA = (verb: 'touch' | 'rm') =>
  Promise.all(cluster.nodes.map((node) => node.exec(`${verb} /run/hold-a`)));
const shown = (id: number) => cluster.ask<MaintenanceRunView>('maintenance', 'show', '--run', String(id));

/** Starts a restart of `a` that hangs on its first node, and returns its number. */
async function hangingRestart(): Promise<number> {
  await holdA('touch');
  const { id } = await cluster.ask<MaintenanceRunView>('service', 'restart', 'a', '--detach');
  await cluster.lab.waitFor(async () => (await shown(id)).nodes.some(({ status }) => status === 'working'), {
    what: 'the restart to begin',
  });
  return id;
}

t.test('unrelated services restart side by side, and a second restart of one waits', async (t) => {
  await cluster.apply(apps(1), 'two applications', { timeoutMs: 300_000 });
  const first = await hangingRestart();
  t.match(await shoal('service restart b'), /^0: .*Restart of b finished: 2 done/);
  t.match(await shown(first), { status: 'running' });
  t.match(await shoal('service restart a --detach'), `waiting for maintenance run ${first} (Restart of a)`);
  t.match(await shoal('maintenance abort'), /^5: .*Several maintenance runs/);
  await holdA('rm');
  t.match(await shoal('maintenance show --follow'), /^0: .*Restart of a finished: 2 done/);
  t.match(await shown(first), { status: 'succeeded' });
});

t.test('a system update during a rollout waits for it', async (t) => {
  await holdA('touch');
  t.match(await shoal('apply - --yes --detach', apps(2)), /^0: /);
  const update = await shoal('system-update n2 --reboot never --yes --detach');
  t.match(update, /^0: .*waiting for the rollout of revision \d+, because both affect a/);
  await holdA('rm');
  t.match(await shoal('maintenance show --follow'), /^0: .*finished: 1 (done|unchanged)/);
});

t.test('a service is undone during its restart', async (t) => {
  const restart = await hangingRestart();
  t.match(await shoal('undo a --yes --detach'), /^0: /);
  await holdA('rm');
  t.match(await shoal('rollout watch'), /^0: /);
  t.match(await shoal(`maintenance show --run ${restart} --follow`), /^0: .*finished: 2 done/);
  for (const node of cluster.nodes) t.match((await node.exec('systemctl cat shoal-app-a')).stdout, 'round-1');
});
