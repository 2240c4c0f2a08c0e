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
  await inside('echo kept >"/srv/other files/file"');
  await node.exec(`systemctl restart ${webUnit}`);
  await answer();
  t.equal(await inside('busybox cat /db/data/file; busybox hostname'), 'kept\nshoal-web');
  t.equal(
    await inside('busybox cat "/srv/other files/file"'),
    'kept',
    "so does that in the image's own volume",
  );
});

t.test('a lost volume stops the container until its backup is restored', async (t) => {
  t.match(await shell('off-site-web backup && off-site-web drill'), /^Restored the backup of/);
  await node.exec(`systemctl stop ${webUnit}; podman volume rm --all; systemctl start --no-block ${webUnit}`);
  await until('the refusal', async () =>
    /its data in \S+ is gone/.test(await shell(`journalctl -u ${webUnit}`)),
  );
  t.equal(await shell('podman ps -q'), '');
  await applied(t, { ...params, offSite: { restore: 'newest' } });
  t.equal(await inside('busybox cat /db/data/file "/srv/other files/file"'), 'kept\nkept');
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

t.test('a container that an earlier agent has started keeps its volumes, without a restart', async (t) => {
  await node.exec(`set -e; systemctl stop ${webUnit}; podman volume rm --all
    sed -i 's/^  "set -f.*exec \\(podman.* run\\) --image-volume=ignore/  "exec \\1/' /etc/systemd/system/${webUnit}
    systemctl daemon-reload; systemctl start ${webUnit}`);
  t.match(await shell('podman volume ls -q'), /^[0-9a-f]{64}\n[0-9a-f]{64}$/);
  await inside('echo before >/db/data/file');
  const id = await shell('podman ps -q');
  // After an upgrade, the agent renders the service differently, and follows that like this change.
  await applied(t, { port: 8080, healthTimeout: '9s' });
  t.equal(await shell('podman ps -q'), id);
  await inside('echo after >>/db/data/file');
  await node.exec(`systemctl restart ${webUnit}`);
  t.equal(await inside('busybox cat /db/data/file'), 'before\nafter');
  t.notMatch(await shell('podman volume ls -q'), /[0-9a-f]{64}/);
  await applied(t, { port: 8080, volumes: [{ name: 'named', path: '/db/data' }] });
  t.equal(
    await inside('busybox cat /db/data/file'),
    'before\nafter',
    'a name in the spec keeps the data too',
  );
});
