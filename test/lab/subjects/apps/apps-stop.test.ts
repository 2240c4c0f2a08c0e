import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// The blueprints nginx and haproxy have a step that starts their unit, and commands that talk to their process.

const cluster = await createCluster({ nodes: ['edge'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const edge = cluster.lab.host('edge');
const spec = (round: number) => `cluster: shoal
rollout: { gate: { observe: 0s }, watch: 0s }
services:
  web: { blueprint: nginx, nodes: all, params: { listenPort: 8080, body: round ${round} } }
  lb: { blueprint: haproxy, nodes: all, needs: [web], params: { service: web, maxConnections: 40${round} } }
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
  await cluster.apply(spec(2), 'second', { timeoutMs: 300_000 });
  t.equal(await starts(), stopped);
  for (const name of ['web', 'lb']) await control('start', name);
  const served = async () => (await cluster.lab.fetch(`http://${edge.address}/`)).body.includes('round 2');
  await cluster.lab.waitFor(served, { what: 'the new revision to be served' });
});
