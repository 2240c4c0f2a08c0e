import t from 'tap';
import { groups } from './blueprint-cases.js';
import { assertRefused, testBlueprints } from './each-blueprint.js';
import { oldestHost } from './oldest-host.js';

// The blueprints for the edge on the oldest supported system: applied, changed and rebooted, or refused by the plan.

const { cluster } = await testBlueprints(t, oldestHost, groups.edge);

t.test('a plan refuses PROXY headers for TCP, whose sender this nginx cannot check', async (t) => {
  const params = {
    trustedProxies: ['192.0.2.1'],
    backends: { web: { servers: [{ address: '127.0.0.1:8090' }] } },
    tcp: [{ listenPort: 92, backend: 'web', proxyProtocol: true }],
  };
  await assertRefused(
    t,
    cluster,
    { 'nginx-lb': { node: 'gateway', params } },
    /1\.22 or later, but 1\.18\.0 is installed.*proxyProtocol/,
  );
});
