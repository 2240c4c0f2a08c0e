import t from 'tap';
import { startOneNode, webUnit } from './containers-one-node.js';

const volumes = ['/db/data', '/srv/other files/'];
const { cluster, node, applied, answer, shell, until } = await startOneNode(t, { volumes });
const inside = (command: string) => shell(`podman exec shoal-web busybox sh -c '${command}'`);
const params = {
  network: 'bridge',
  port: 8080,
  readOnly: true,
  volumes: [{ name: 'data', path: '/db' }],
  secrets: { word: { secret: 'word' } },
};
const value = 'sesame-7f3a91';

t.test('data below a volume and the host name outlast a restart', async (t) => {
  await cluster.shoal(['secret', 'set', 'word'], { input: value });
  await applied(t, params);
  t.equal(await inside('busybox hostname'), 'shoal-web');
  await inside('busybox mkdir -p /db/data; echo kept >/db/data/file');
  t.equal(await inside('echo >"/srv/other files/file" && echo ok'), 'ok', 'other volumes are still writable');
  await node.exec(`systemctl restart ${webUnit}`);
  await answer();
  t.equal(await inside('busybox cat /db/data/file; busybox hostname'), 'kept\nshoal-web');
});

t.test('a removal deletes the secrets, and its undo finds the data', async (t) => {
  const holders = () => shell(`grep -rlsD skip ${value} /etc /run/shoal* /var/lib/shoal`);
  t.match(await holders(), 'secret.word');
  await applied(t, null);
  await until('no file with the secret', async () => (await holders()) === '');
  await applied(t, { ...params, hostname: 'mq1' });
  t.equal(await inside('busybox cat /db/data/file /run/secrets/word'), `kept\n${value}`);
  t.equal(await inside('busybox hostname'), 'mq1');
});

t.test("on the host's network, the name is the host's. An edited unit is kept as a copy", async (t) => {
  await node.exec(`echo '# by hand' >>/etc/systemd/system/${webUnit}`);
  const output = await applied(t, { port: 8080 });
  t.equal(await inside('busybox hostname'), await shell('hostname'));
  const [, copy] = /warning: .* A copy is kept as (\S+)/.exec(output) ?? [];
  t.equal(await shell(`tail -1 ${copy}`), '# by hand');
});
