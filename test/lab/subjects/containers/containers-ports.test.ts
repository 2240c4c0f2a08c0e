import t from 'tap';
import { startOneNode } from './containers-one-node.js';

// The closed ports of containers on the bridge.

t.setTimeout(600_000);

t.test("a load balancer also closes a container's published port, and its bridge address", async (t) => {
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

  const neighbor = (port: number) => ({
    ...spec.services.web,
    params: { ...spec.services.web.params, port },
  });
  spec.services.caller = { ...neighbor(8081), needs: ['web'] };
  spec.services.stranger = neighbor(8082);
  for (const name of ['caller', 'stranger']) spec.services[name].params.containerPort = 8080;
  await cluster.apply(JSON.stringify(spec), 'a test');
  const bridgeAddress = await one.shell("podman inspect -f '{{.NetworkSettings.IPAddress}}' shoal-web");
  const reaches = async (name: string, address: string) => {
    const connect = [
      'podman',
      'exec',
      `shoal-${name}`,
      '/bin/sh',
      '-c',
      `nc -w 5 ${address} 8080 -e /bin/true`,
    ];
    return (await node.exec(connect, { check: false })).code === 0;
  };
  for (const isFiltered of [0, 1]) {
    const setting = `net.bridge.bridge-nf-call-iptables=${isFiltered}`;
    await cluster.lab.fabric.exec(['nsenter', `--net=/run/netns/${node.namespace}`, 'sysctl', '-e', setting]);
    for (const address of [node.address, bridgeAddress])
      t.same(
        [await reaches('caller', address), await reaches('stranger', address)],
        [true, false],
        `${address}, ${setting}`,
      );
  }
});
