import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';

const cluster = await createCluster({ nodes: ['node'], binds: makeKrakendPackages().binds });
t.teardown(() => cluster.destroy());
const node = cluster.lab.host('node');

t.test('a secret variable reaches KrakenD as it is, and only root can read it', async (t) => {
  await offerKrakend(node);
  const value = 'MARK pa"ss\\q\\\n$HOME `true` %n \'#é\\';
  await cluster.shoal(['secret', 'set', 'env'], { input: value });
  const params = { listenPort: 80, environment: { KEY: { secret: 'env' } } };
  const services = { gateway: { blueprint: 'krakend', nodes: ['node'], params } };
  const spec = { cluster: 'shoal', rollout: { gate: { observe: '0s' } }, services };
  await cluster.apply(JSON.stringify(spec), 'test', { timeoutMs: 180_000 });
  const { stdout } = await node.exec(`base64 /proc/${await node.mainPid('krakend.service')}/environ`);
  const variables = Buffer.from(stdout, 'base64').toString().split('\0');
  t.equal(
    variables.find((variable) => variable.startsWith('KEY=')),
    `KEY=${value}`,
  );
  t.notMatch((await node.exec('systemctl cat krakend; systemctl show krakend')).stdout, 'MARK');
  t.equal((await node.exec('stat -c %a /var/lib/shoal/agent/services/gateway/environment')).stdout, '600\n');
});

t.test("it can listen on port 80, but can't replace its program", async (t) => {
  t.match(await cluster.lab.fetch(`http://${node.address}/__health`), { status: 200 });
  const inside = `nsenter -m -t ${await node.mainPid('krakend.service')} setpriv --reuid krakend`;
  t.match(await node.exec(`${inside} touch /usr/bin/krakend`, { check: false }), { stderr: /Read-only/ });
});
