import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { startTraffic } from '../../cluster/traffic.js';
import type { Host } from '../../machine/host.js';

// System updates, renames and specs against the guards of a database and of an application without an access log.

t.setTimeout(900_000);
const spec = (params = ''): string => `cluster: shoal
create: { certificates: { db: { hosts: [postgresql.internal] } } }
services:
  db: { blueprint: postgresql, nodes: [n1, n2, n3], params: { certificate: { certificate: db }, ${params} } }
  site:
    blueprint: app
    nodes: [n1, n2]
    params: { package: python3, command: [python3, -m, http.server, -d, /run/pages, "8080"], port: 8080 }
  edge: { blueprint: haproxy, nodes: [n3], params: { service: site } }
`;
const names = ['n1', 'n2', 'n3'];
const layer = await ensurePostgresqlLayers();
const cluster = await createCluster({
  nodes: names,
  layers: Object.fromEntries(names.map((name) => [name, layer])),
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [n1, n2, n3] = cluster.nodes as [Host, Host, Host];

async function shoal(command: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), {
    check: false,
    input,
    timeoutMs: 300_000,
  });
  t.comment(`$ shoal ${command}\n${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}
const untilNodes = (count: number, status: 'ok' | 'down') =>
  lab.waitFor(async () => (await cluster.ask<StatusView>('status')).nodes[status] === count, {
    what: `${count} nodes to be ${status}`,
    timeoutMs: 120_000,
    intervalMs: 1000,
  });

// A reboot loses the page.
for (const node of [n1, n2]) await node.write('/run/pages/sale', 'on sale');
await cluster.apply(spec(), 'a test', { timeoutMs: 600_000 });
const traffic = startTraffic(lab, [`http://${n3.address}/sale`]);
t.teardown(() => traffic.stop());

t.test('what the guide forbids is refused', async (t) => {
  t.match(await shoal('node rename n2 other'), /^5: .*runs db, which knows its nodes by their names/);
  t.match(await shoal('node readdress n2 auto'), /^5: .*runs db/);
  t.match(
    await shoal('apply - --yes', spec('etcdPort: 2579')),
    /^2: .*etcdPort: can't be changed while the service runs; keep 2479/,
  );
});

t.test('an update hands the primary over, and fails at a page that has turned into 404', async (t) => {
  await untilNodes(3, 'ok');
  await n1.exec(`curl -fs ${n1.address}:8009/primary`);
  await lab.waitFor(() => n1.exec('test $(journalctl -u shoal-app-site | grep -c /sale) -gt 300'), {
    what: 'usual traffic',
    timeoutMs: 120_000,
    intervalMs: 2000,
  });
  const updating = shoal('system-update n1 --reboot always --yes');
  await n1.shutsDownToReboot();
  await t.resolves(n2.exec(`curl -fs ${n2.address}:8009/primary || curl -fs ${n3.address}:8009/primary`));
  await n1.boot();
  t.match(await updating, /^7: .*site: its load balancers saw: .*\/sale were answered with 404/);
  t.match((await cluster.ask<StatusView>('status')).drained, [{ node: 'n1' }]);
});

t.test('while one of three database nodes is down, no second one is rebooted', async (t) => {
  await n1.powerCut();
  // Until the database has recovered from the loss, the node can be skipped for its own health.
  const update = () =>
    lab.waitFor(
      async () => {
        const result = await shoal('system-update n2 --reboot always --allow-downtime --yes');
        return !result.includes('skipped its service db is unhealthy') && result;
      },
      { what: 'the database on n2 to be healthy', timeoutMs: 120_000, intervalMs: 2000 },
    );
  t.match(await update(), /skipped.*(would lose its majority|needs 2)/);
  await untilNodes(1, 'down');
  t.match(await update(), /skipped.*db needs 2 of its 3 nodes \(n1 is down\)/);
});
