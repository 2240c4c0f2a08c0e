import t from 'tap';
import { startOneNode } from './containers-one-node.js';

// A container's closed ports, through reboots and new load balancers.

t.setTimeout(600_000);

t.test("a load balancer also closes a container's published port", async (t) => {
  const one = await startOneNode(t);
  const { cluster, node } = one;
  await one.applied(t, { network: 'bridge', port: 8080 });
  await one.answer();
  const spec = JSON.parse((await cluster.shoal(['revision', 'show'])).stdout);
  spec.services.lb = { blueprint: 'haproxy', nodes: ['node'], params: { service: 'web' } };
  await cluster.apply(JSON.stringify(spec), 'a test');
  const statusAt = async (port: number) =>
    (await cluster.lab.fetch(`http://${node.address}:${port}/`)).status;
  await one.until('the load balancer', async () => (await statusAt(80)) === 200);
  t.equal((await cluster.controller.exec(`curl -s ${node.address}:8080`, { check: false })).code, 7);
});
