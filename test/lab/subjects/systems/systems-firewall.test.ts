import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureCloudLayers } from '../../machine/cloud-layer.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// `shoal host check` and `shoal doctor` on a host with ufw. Their commands are run as printed.

t.setTimeout(900_000);
const cluster = await createCluster({
  nodes: ['lb'],
  spares: ['web'],
  layers: { web: await ensureCloudLayers() },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const [lb, web] = [lab.host('lb'), lab.host('web')];
await web.exec('apt-get update');
await enableSsh([web], { publicKey: await createOperator(controller) });
await trustHosts(controller, [web]);
await web.exec('ufw allow 22/tcp; ufw --force enable');

const patiently = { check: false, timeoutMs: 300_000 };
const host = (verb: string) => cluster.shoal(['host', verb, 'web', '--user', 'ops'], patiently);
const doctor = async (on = web) => (await on.exec('shoal doctor', patiently)).stdout;
const commandsIn = (output: string) => output.match(/(?<=^ +)(ufw|nft) .*/gm) ?? [];
const reaches = async (from = lb, port = 8080) =>
  (await from.exec(`curl -sm 3 ${web.address}:${port}`, patiently)).code === 0;
const apply = (params: object, more = {}) => {
  const services = {
    site: { blueprint: 'nginx', nodes: ['web'], params },
    edge: { blueprint: 'haproxy', nodes: ['lb'], needs: ['site'], params: { service: 'site' } },
    ...more,
  };
  return cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'test', patiently);
};

await t.test("a new host can be added after the check's commands", async (t) => {
  const { stdout, code } = await host('check');
  t.not(code, 0);
  t.match(stdout, 'ufw blocks 9896/tcp (gossip), 9896/udp (gossip) of Shoal');
  for (const command of commandsIn(stdout)) await web.exec(command);
  const added = await host('add');
  t.equal(added.code, 0, 'it is added', { output: added.stdout + added.stderr });
  t.match(await doctor(), /ok +firewall/);
});

await t.test("both commands open a backend's port for its load balancer only", async (t) => {
  await web.exec('ufw allow 8080/tcp');
  t.match(await apply({ listenPort: 8080 }), { code: 0 });
  await web.exec('ufw delete allow 8080/tcp');
  t.notOk(await reaches());
  const output = await doctor();
  const commands = commandsIn(output);
  t.strictSame(commands, [`ufw allow proto tcp from ${lb.address} to any port 8080`]);
  t.strictSame(commandsIn((await host('check')).stdout), commands);
  for (const command of commands) await web.exec(command);
  t.strictSame([await reaches(), await reaches(controller)], [true, false]);
  t.match(await doctor(), /ok +firewall/);
  t.notMatch((await host('check')).stdout, /warn|FAIL/);
});

await t.test('the ports of a revision that was rolled back count too', async (t) => {
  const params = { package: 'curl', command: ['false'], port: 7000, startTimeout: '5s' };
  const { stdout, stderr } = await apply(
    { listenPort: 8080 },
    { shop: { blueprint: 'app', nodes: ['web'], params } },
  );
  t.match(stdout + stderr, /rolled back/i);
  for (const output of [await doctor(), (await host('check')).stdout])
    t.match(output, 'ufw blocks 7000/tcp (http) of service "shop"');
});

await t.test("the controller's own ports", async (t) => {
  await controller.install('nftables');
  await controller.exec(
    "nft 'table inet own { chain in { type filter hook input priority 0; iif != lo tcp dport 9898 ct state new drop; }; }'",
  );
  const output = await doctor(controller);
  t.match(output, 'nftables blocks 9898/tcp (grpc) of Shoal');
  for (const command of commandsIn(output)) await controller.exec(command);
  t.match(await doctor(controller), /ok +firewall/);
  t.match(await host('check'), { code: 0 });
});
