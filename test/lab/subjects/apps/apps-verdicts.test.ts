import t from 'tap';
import { startOneNode } from '../containers/containers-one-node.js';

// What a release must show before it counts: a first answer, a start, and enough memory.

t.setTimeout(900_000);
const { cluster, node, apply, applied, shell, until } = await startOneNode(t);

/** Returns `EXIT CODE: OUTPUT`, in one line. */
async function shoal(command: string, input = ''): Promise<string> {
  const options = { check: false, input, timeoutMs: 300_000 };
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), options);
  t.comment([`$ shoal ${command}`, ...`${stdout}${stderr}`.split('\n').slice(-12)].join('\n'));
  return `${code}: ${stderr}${stdout}`.replace(/\s+/g, ' ');
}

const eat = 'for (const all = []; ; ) all.push(Buffer.alloc(1e7, 1));';
const server = (status: number) => `http.createServer(({ url }, response) => {
  if (url === '/eat') ${eat}
  if (${status} >= 500) console.error('Error: no such table');
  response.writeHead(${status}).end();
}).listen(8100)`;

function release(program: string, params: object = {}, tasks?: object): Promise<string> {
  const command = ['/usr/lib/shoal/node', '-e', program];
  const usual = { package: 'base-files', command, port: 8100, startTimeout: '10s', memory: '128MiB' };
  const shop = { blueprint: 'app', nodes: ['node'], params: { ...usual, ...params }, tasks };
  return shoal('apply - --yes', JSON.stringify({ cluster: 'shoal', services: { shop } }));
}

const limit = 'out of memory at its limit of 128 MiB. Raise the parameter "memory"';

t.test('a first release that answers only 503 fails with its output', async (t) => {
  t.match(await release(server(503)), /^7: .*served no request.*503.*no such table/);
  t.match(await release(server(404)), /^0: /);
});

t.test('a release to a stopped service is no success, and is checked at its start', async (t) => {
  t.match(await shoal('service stop shop --yes'), /^0: /);
  t.equal(await shell('systemctl is-enabled shoal-app-shop'), 'disabled');
  t.match(await release('process.exit(1)'), /^5: (?!.*http:).*has never started, because shop is stopped/);
  t.equal(await shell('systemctl is-enabled shoal-app-shop'), 'disabled');
  t.match(await shoal('service start shop'), /^7: .*shoal undo shop/);
  t.match(await shoal('undo shop --yes'), /^0: /);
  t.equal(await shell('systemctl is-enabled shoal-app-shop'), 'enabled');
});

t.test('a kill for memory names the limit and the remedy', async (t) => {
  t.match(await release(eat), new RegExp(`^7: .*${limit}`));
  await shell('curl -s 127.0.0.1:8100/eat');
  for (const command of ['status', 'events'])
    await until(command, async () => {
      const { stdout } = await cluster.shoal([command], { check: false });
      return new RegExp(`(restarted|it was killed): ${limit}`).test(stdout.replace(/\s+/g, ' '));
    });
  await shoal('status');
  const migrate = { command: ['/usr/lib/shoal/node', '-e', eat], beforeRollout: true };
  t.match(await release(server(200), {}, { migrate }), /^7: .*out of memory.*"memory" also limits its tasks/);
});

t.test('so does that of a preparation', async (t) => {
  await cluster.controller.exec('mkdir /root/build && echo hello > /root/build/index.html');
  const params = {
    command: ['sleep', 'infinity'],
    prepare: ['/usr/lib/shoal/node', '-e', eat],
    memory: '128MiB',
  };
  const services = { shop: { blueprint: 'app', nodes: ['node'], params } };
  await cluster.controller.write('/root/cluster.yaml', JSON.stringify({ cluster: 'shoal', services }));
  t.match(
    await shoal('deploy shop /root/build --spec /root/cluster.yaml --yes'),
    /^7: .*at the limit of 128MiB/,
  );
});

t.test('so does that of a container', async (t) => {
  t.match((await apply({ command: ['-mode', 'eat'], memory: '128MiB' })).text.replace(/\s+/g, ' '), limit);
});

t.test("a container's health command that hangs leaves no process", async (t) => {
  const hangs = 'test ! -e /hang || exec /bin/busybox sleep 4321';
  await applied(t, { healthCommand: ['/bin/busybox', 'sh', '-c', hangs] });
  await node.exec('podman exec shoal-web /bin/busybox touch /hang');
  const sleepers = () => shell('pgrep -f "^/bin/busybox sleep 4321"');
  await until('the command to hang', async () => (await sleepers()) !== '');
  const first = await sleepers();
  await until('it to be ended', async () => !(await sleepers()).split('\n').includes(first));
});
