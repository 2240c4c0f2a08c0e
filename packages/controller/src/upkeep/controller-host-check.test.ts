import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { notProbed, parseAddress, probeHost, probePort } from '@shoal/common';
import t from 'tap';
import { agents, apply, ended, fixture, reconnectAs, start } from '../controller.test.support.js';

t.test("new hosts are told their services, the names in use and the license's limits", async (t) => {
  const controller = await start(t, fixture(t));
  const { hostChecks } = controller.parts;
  await agents(t, controller, ['a']);
  await apply(
    controller,
    'cluster: shoal\nservices: { web: { blueprint: nginx, nodes: { site: default }, params: { port: 81 } } }',
  );
  await ended(controller, 1);
  const more = Array.from({ length: 10 }, (_, index) => ({ name: `n${index}` }));
  const { hosts, controllers } = await hostChecks.requirements({
    hosts: [{ name: 'a' }, { name: 'far', site: 'berlin' }, ...more],
  });
  t.same(controllers, [[controller.addresses.grpc]]);
  t.same(
    hosts.map(({ exceeds }) => exceeds),
    [null, 'sites', ...Array(9).fill(null), 'nodes'],
  );
  t.match(hosts[0], { node: { connected: true } });
  t.same(hosts[1]?.services, []);
  t.same(hosts[2]?.services, [
    { name: 'web', units: ['nginx'], ports: [{ protocol: 'tcp', port: 81, address: '0.0.0.0' }] },
  ]);
  await t.rejects(hostChecks.requirements({ hosts: [{ name: 'b', site: 'No Site' }] }), {
    message: /^site: expected/,
  });
});

t.test('the network is tested in both directions; older agents and names are not probed', async (t) => {
  const controller = await start(t, fixture(t));
  const { hostChecks } = controller.parts;
  for (const agent of await agents(t, controller, ['older'])) await reconnectAs(controller, agent, '0.0.1');
  const to = '127.20.17.1';
  const tcp = createServer((socket) => socket.destroy()).listen(probePort, to);
  const udp = createSocket('udp4').bind(probePort, to);
  t.teardown(() => [tcp.close(), udp.close()]);
  await Promise.all([once(tcp, 'listening'), once(udp, 'listening')]);

  const [partner] = (await hostChecks.requirements({ hosts: [] })).partners;
  const { host, port } = parseAddress(partner?.address ?? '');
  udp.send(Buffer.from(partner?.ping ?? '', 'base64'), port, host);
  t.match((await once(udp, 'message'))[1], { port }, 'the encrypted gossip answers the ping');

  t.match(await probeHost(to, 50), { udp: 'silent' });
  udp.on('message', (_, sender) => udp.send('ok', sender.port, sender.address));
  const probes = [
    ...['controller', 'older', 'nobody'].map((from) => ({ from, to })),
    { from: 'controller', to: 'not an address' },
  ];
  t.same((await hostChecks.probe({ probes })).results, [
    { tcp: 'answered', udp: 'answered' },
    notProbed,
    notProbed,
    notProbed,
  ]);
});
