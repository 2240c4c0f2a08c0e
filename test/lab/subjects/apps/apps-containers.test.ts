import type { NodeLeftoversView } from '@shoal/common';
import t from 'tap';
import { serviceProgram } from '../containers/containers-images.js';
import { startOneNode, webUnit } from '../containers/containers-one-node.js';

// A container that uses an application on its node: addresses, modes, secret variables, commands, and the purge of both.

const { cluster, node, apply, answer, shell, until } = await startOneNode(t);
const server = cluster.lab.host('registry');
await server.copyIn(await serviceProgram(), '/srv/api');
await server.exec('systemd-run busybox httpd -f -p 8000 -h /srv');
const sha256 = (await server.exec('sha256sum /srv/api')).stdout.slice(0, 64);
const download = { url: `http://${server.address}:8000/api`, sha256 };
const api = { blueprint: 'app', nodes: ['node'], params: { ...download, port: 8100 } };

const password = ` sesame7731 "a" 'b' $HOME #=\\ `;
await cluster.shoal(['secret', 'set', 'pw'], { input: password });
const script = '/docker-entrypoint.d/10.sh';
const url = { url: ['http://web:', { secret: 'pw' }, '@', { address: 'api' }, '/'] };
const web = {
  network: 'bridge',
  address: 'node',
  port: 8201,
  containerPort: 8080,
  ports: [{ port: 8202, containerPort: 8080, address: '127.0.0.1' }],
  user: '999:999',
  entrypoint: [script],
  files: { [script]: '#!/bin/sh\n[ $# = 0 ] && exec /bin/web\nexec "$@"\n' },
  secrets: { key: { secret: 'pw' } },
  permissions: { [script]: { mode: '0755' }, '/run/secrets/key': { mode: '0600', owner: '999:999' } },
  environment: { API: { address: 'api' } },
  secretEnvironment: { TEXT: { secret: 'pw' }, API_URL: url },
  volumes: [{ name: 'data', path: '/data' }],
};

const inside = (command: string) => shell(`podman exec shoal-web sh -c '${command}'`);
const said = async (...args: string[]) => {
  const { code, stdout, stderr } = await cluster.shoal(args, { check: false, timeoutMs: 180_000 });
  return `${code}: ${stdout}${stderr}`;
};

t.test('ports have their addresses, and files their modes and owners', { bail: true }, async (t) => {
  const { code, text } = await apply(web, { api });
  t.equal(code, 0, code === 0 ? 'applied' : text);
  const places = [`${node.address}:8201`, '127.0.0.1:8201', `${node.address}:8202`, '127.0.0.1:8202'];
  const open = `for at in ${places.join(' ')}; do curl -fsm 5 -o /dev/null $at && echo $at; done`;
  t.equal(await shell(open), `${node.address}:8201\n127.0.0.1:8202`);
  t.equal(await inside(`stat -c "%a %u:%g" ${script} /run/secrets/key`), '755 0:0\n600 999:999');
  t.equal(await inside('cat /run/secrets/key'), password.trim());
});

t.test(
  'secret variables and addresses reach the process, and no unit or argument has the secret',
  async (t) => {
    t.equal((await answer(8201)).text, password);
    t.equal(
      await inside('echo $API_URL'),
      `http://web:%20sesame7731%20%22a%22%20%27b%27%20%24HOME%20%23%3D%5C%20@${node.address}:8100/`,
    );
    t.match(await inside('wget -qO- http://$API/'), '"version":"none"');
    const shown = await shell(`ps axww; systemctl cat ${webUnit}; systemctl show ${webUnit}; journalctl`);
    t.match(shown, `--env=API=${node.address}:8100`);
    t.notMatch(shown, 'sesame7731');
    const visible = await apply({ ...web, environment: { API_URL: url } }, { api });
    t.match(visible.text, 'ps or podman inspect would show');
    t.equal((await apply(web, { api })).code, 0);
  },
);

t.test('operators see its files, and restart, stop and start it', async (t) => {
  t.match(await said('service', 'files', 'web', 'environment'), /^0: API_URL=.*\nTEXT=\[secret pw\]\n$/);
  t.match(await said('service', 'files', 'web', webUnit), /^0:.*--env-file=/s);
  const id = () => shell('podman ps --quiet --filter name=shoal-web');
  const first = await id();
  t.match(await said('service', 'restart', 'web'), /^0:/);
  t.match(await id(), new RegExp(`^(?!${first})\\w+$`));
  t.match(await said('service', 'stop', 'web', 'node'), /^0:/);
  t.equal(await id(), '');
  t.match(await said('service', 'start', 'web'), /^0:/);
  t.equal((await answer(8201)).text, password);
});

t.test(
  "a task gets a container of its own, with the service's user, variables, files and volumes",
  async (t) => {
    const tasks = {
      migrate: {
        command: ['sh', '-c', 'echo "$TEXT"; id -u; stat -c %a /run/secrets/key; ls /data'],
        beforeRollout: true,
      },
      hang: { command: ['sh', '-c', 'echo hanging; sleep 999'], timeout: '5s' },
    };
    await node.exec('podman exec -u 0 shoal-web touch /data/mark');
    const before = await shell('podman ps --quiet');
    t.match(await apply(web, { api }, tasks), { code: 0, text: 'the task migrate succeeded' });
    t.match(await said('task', 'run', 'web', 'migrate'), /^0: \[secret pw\]\n999\n600\nmark\n\nTask migrate/);
    t.match(await said('task', 'run', 'web', 'hang'), /^7: hanging\n.*longer than its timeout/s);
    t.equal(
      await shell('podman ps --all --quiet'),
      before,
      'the service was left alone, and no container stays',
    );
  },
);

t.test('a purge deletes what the container left, and nothing of the application', async (t) => {
  t.match(await said('service', 'purge', 'web', '--yes'), 'The spec still has web on node');
  await node.exec('podman exec -u 0 shoal-web dd if=/dev/urandom of=/data/rows bs=1M count=3');
  await node.exec('podman volume create shoal-web2_data');
  t.equal((await apply(null, { api })).code, 0);
  t.match(await said('service', 'purge', 'web'), /^2:.*volume +shoal-web_data +3(\.0)? ?MiB +delete.*--yes/s);
  t.match(await said('service', 'purge', 'web', '--yes'), /^0:.*Deleted on node/s);
  t.equal(await shell('podman volume ls --quiet'), 'shoal-web2_data');
  t.equal(await shell('ls /var/lib/shoal/agent/services'), 'api');
  t.equal(await shell(`systemctl show -P LoadState ${webUnit}`), 'not-found');
  t.equal(await shell('ls /etc/systemd/system | grep shoal-task-web'), '');
  t.equal(await said('service', 'purge', 'web'), '0: Found nothing of web.\n');
  t.match(await said('audit', '--json'), /service\.purge.*shoal-web_data/s);
  t.equal((await answer(8100)).version, 'none');
});

t.test(
  "a purge deletes an application's data, downloads and user, but nothing with a mount in it",
  async (t) => {
    const home = '/var/lib/shoal-app/api';
    t.equal((await apply(null)).code, 0);
    await node.exec(`mkdir /srv/photos "${home}/my photos" && touch /srv/photos/one &&
    mount --bind /srv/photos "${home}/my photos"`);
    const listed = await cluster.ask<{ nodes: NodeLeftoversView[] }>('service', 'purge', 'api', '--dry-run');
    t.strictSame(
      listed.nodes[0]?.leftovers.flatMap(({ name, kept }) => (kept ? `${name}: ${kept}` : [])),
      [`${home}: a file system is mounted at ${home}/my photos`, `app-api: it owns ${home}`],
    );
    t.match(await said('service', 'purge', 'api', 'node', '--yes'), /^0:/);
    await node.exec(`test -f /srv/photos/one && umount "${home}/my photos"`);
    t.match(await said('service', 'purge', 'api', '--yes'), /^0:/);
    t.equal(
      await shell('find /etc /opt /var/lib -path "*shoal-app*api*"; grep app-api /etc/passwd /etc/group'),
      '',
    );

    await node.exec('systemctl stop shoal-agent');
    await until('the node to be offline', async () => !(await cluster.node(node)).connected);
    t.match(await said('service', 'purge', 'api'), /^[1-9]:.*Node "node" is not connected/s);
  },
);
