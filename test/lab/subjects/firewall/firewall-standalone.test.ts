import t from 'tap';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { createLab } from '../../machine/lab.js';

// A host without a controller makes its own rules.

t.setTimeout(600_000);
const layers = { host: await ensureInstalledLayer(['shoal', 'shoal-agent']) };
const lab = await createLab({ hosts: ['host'], layers, isStranger: true });
t.teardown(() => lab.destroy());
const host = lab.host('host');
const until = (what: string, holds: () => Promise<boolean>) =>
  lab.waitFor(holds, { what, timeoutMs: 120_000, intervalMs: 1000 });
const answers = (port: number) =>
  lab.fetch(`http://${host.address}:${port}/`).then(
    ({ status }) => status === 200,
    () => false,
  );
const status = async () => (await host.exec('shoal status --local', { check: false })).stdout;
const services = {
  shop: { blueprint: 'nginx', nodes: 'all', params: { listenPort: 8080, body: 'shop' } },
  edge: { blueprint: 'haproxy', nodes: 'all', params: { service: 'shop' } },
};

await t.test("a new backend's port is closed", { bail: true }, async (t) => {
  await host.write('/etc/shoal/agent.yaml', 'node: { name: host }\n');
  await host.write('/etc/shoal/local.yaml', JSON.stringify({ cluster: 'local', services }));
  await host.exec('systemctl enable --now shoal-agent');
  await until('the services', async () => (await status()).includes('converged'));
  t.same([await answers(8080), await answers(80)], [false, true]);
  await until('the refusal', async () => (await status()).includes('shop has refused'));
  t.match(await status(), `in services.shop, add to reachableFrom: [${lab.fabric.address}]`);
});

await t.test('one that was running without rules keeps its clients, until a command closes it', async (t) => {
  await host.exec('systemctl stop shoal-agent shoal-firewall');
  await host.exec('find /var/lib/shoal/agent -name "firewall.json*" -delete; systemctl start shoal-agent');
  await until(
    'the client to be recorded',
    async () => (await answers(8080)) && (await status()).includes('shop stays open'),
  );
  t.comment(await status());
  t.match((await host.exec('shoal firewall close shop --local')).stdout, 'refused by shop');
  t.same([await answers(8080), await answers(80)], [false, true]);
});

await t.test('stopping the services for good removes the rules', async (t) => {
  await host.exec('systemctl stop shoal-agent; shoal agent stop-services');
  t.notMatch((await host.exec('nft list tables')).stdout, 'shoal');
});
