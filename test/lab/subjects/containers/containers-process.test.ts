import { randomBytes, X509Certificate } from 'node:crypto';
import t from 'tap';
import { run } from '../../machine/command.js';
import { startOneNode, webUnit } from './containers-one-node.js';

// One container: secrets, logs, reloads, a power cut and random arguments.

const { cluster, node, apply, applied, answer, shell, until } = await startOneNode(t);
const inside = (command: string) => shell(`podman exec shoal-web busybox sh -c '${command}'`);
const logs = async (source: string) =>
  (await cluster.shoal(['logs', '--service', 'web', '--source', source, '-n', '1000'])).stdout;

async function setSecret(): Promise<string> {
  const value = randomBytes(12).toString('hex');
  await cluster.shoal(['secret', 'set', 'word'], { input: value });
  return value;
}

const hardened = {
  network: 'bridge',
  port: 9000,
  containerPort: 8080,
  healthPath: '/healthz',
  user: '1000:1000',
  readOnly: true,
  memory: '200MiB',
  cpus: 1.5,
  environment: { TEXT_FILE: '/run/secrets/word' },
  secrets: { word: { secret: 'word' } },
  volumes: [
    { name: 'data', path: '/data' },
    { tmpfs: '1MiB', path: '/scratch' },
    { hostPath: '/usr/share/common-licenses', path: '/licenses', readOnly: true },
  ],
  logFormat: 'json',
};

t.test('a user without privileges reads a secret that nothing shows', async (t) => {
  const secret = await setSecret();
  const output = await applied(t, hardened);
  t.equal((await answer(9000)).text, secret);
  const shown = await shell(
    `ps axeww; podman inspect shoal-web; systemctl cat ${webUnit}; systemctl show ${webUnit}; journalctl`,
  );
  t.match(shown, 'TEXT_FILE=/run/secrets/word');
  t.notMatch(shown + output, secret);
  const others = 'setpriv --reuid=1000 --regid=1000 --clear-groups';
  t.match(await shell(`${others} cat /run/shoal-container-web/secret.word`), 'Permission denied');
  t.equal(await inside('busybox id -u'), '1000');
  t.match(await inside('echo >/file'), 'Read-only file system');
  t.equal(
    await inside('echo kept >/data/file && echo >/scratch/file && test -f /licenses/GPL-3 && echo ok'),
    'ok',
  );
  t.ok(Number(await inside('ulimit -n')) >= Math.min(65_536, Number(await shell('ulimit -Hn'))));
});

t.test('a new secret restarts it', async (t) => {
  const secret = await setSecret();
  await applied(t, hardened);
  await until('the new secret', async () => (await answer(9000)).text === secret);
  t.equal(await inside('busybox cat /data/file'), 'kept');
});

t.test('each line is logged once, with its source', async (t) => {
  await cluster.lab.fetch(`http://${node.address}:9000/only-once`);
  await until('the request in the log', async () => (await logs('stdout')).includes('/only-once'));
  t.equal((await logs('stdout')).split('\n').filter((line) => line.includes('/only-once')).length, 1);
  await until('requests to be counted', async () =>
    (await cluster.shoal(['traffic', '--service', 'web', '--by', 'route'])).stdout.includes('/only-once'),
  );
  await until('the starts in the log', async () => (await logs('stderr')).split('starting on').length === 3);
  for (const line of (await logs('stderr')).trim().split('\n')) t.match(line, /starting on :8080$|stopped$/);
});

t.test('it needs no agent, and survives the loss of conmon and of power', async (t) => {
  const first = await node.mainPid(webUnit);
  await node.exec('systemctl disable --now shoal-agent');
  await answer(9000);
  t.equal(await node.mainPid(webUnit), first);
  await node.kill(first, 'KILL');
  await until('a new container', async () => ![0, first].includes(await node.mainPid(webUnit)));
  await answer(9000);
  await node.powerCut();
  // A real host forgets its NAT rules.
  await run(['ip', 'netns', 'exec', node.namespace, 'nft', 'flush', 'ruleset']);
  await node.boot();
  await answer(9000);
  await node.exec('systemctl enable --now shoal-agent');
  await until('the agent', async () => (await cluster.node(node)).connected);
});

t.test('arguments and variables arrive as they are', async (t) => {
  const pieces = [
    ...'%$\\"\'`;#{} \n\r\t\x01\x7fnHx0é😀\u0085\u2028\uffff',
    `$\{HOME}`,
    '%n',
    '\\\n',
    '--rm',
  ];
  // A fixed sequence, so that a failure can be repeated.
  let seed = 24;
  const next = (limit: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % limit;
  };
  const text = () => Array.from({ length: next(8) }, () => pieces[next(pieces.length)]).join('');
  const texts = [...pieces, '', '$HOME', ...Array.from({ length: 400 }, text)];
  const values = texts.filter((value) => !value.includes('\r\n'));
  const environment = Object.fromEntries(values.map((value, index) => [`V${index}`, value]));
  await applied(t, { port: 8080, entrypoint: ['/bin/web', '--', '"%n$x\\'], command: texts, environment });
  const read = async (file: string) =>
    Buffer.from(await shell(`base64 /proc/$(pidof web)/${file}`), 'base64')
      .toString()
      .split('\0')
      .slice(0, -1);
  t.strictSame(await read('cmdline'), ['/bin/web', '--', '"%n$x\\', ...texts]);
  const variables = await read('environ');
  t.strictSame(
    values.filter((value, index) => !variables.includes(`V${index}=${value}`)),
    [],
  );
  t.equal(await shell(`systemd-analyze verify ${webUnit}`), '');
});

t.test('files and renewed certificates are reloaded without a restart', async (t) => {
  const script = `trap 'busybox cat /etc/app/text' HUP; trap exit TERM; printf "%020000d\\n" 7; while :; do busybox sleep 0.2; done`;
  const params = (text: string) => ({
    entrypoint: ['/bin/busybox', 'sh', '-c', script],
    user: '1000',
    files: { '/etc/app/text': `${text}\n` },
    secrets: { 'tls.pem': { certificate: 'web' } },
    healthCommand: ['/bin/busybox', 'grep', '-qv', 'bad', '/etc/app/text'],
    reloadCheck: ['/bin/busybox', 'sh', '-c', '! busybox grep broken /etc/app/text >&2'],
    startTimeout: '10s',
    reloadSignal: 'SIGHUP',
  });
  await cluster.shoal(['certificate', 'add', 'web', '--cluster', '--host', 'web.example']);
  await applied(t, params('first'));
  const pid = await node.mainPid(webUnit);
  await until('a long line in one piece', async () => /\b0{19999}7\n/.test(await logs('stdout')));
  await applied(t, params('second'));
  await until('the reload', async () => (await logs('stdout')).includes('second'));
  t.match((await apply(params('bad'))).text, 'the health command exited with 1');
  t.equal(await inside('busybox cat /etc/app/text'), 'second');
  t.match((await apply(params('broken in line 1'))).text, /systemctl reload.*broken in line 1/s);
  t.equal(await inside('busybox cat /etc/app/text'), 'second');
  t.notMatch(await logs('stdout'), 'broken', 'the program never read it');
  await applied(t, params('second'));
  const pem = () => inside('busybox cat /run/secrets/tls.pem');
  const serial = async () => new X509Certificate(await pem()).serialNumber;
  const before = await serial();
  t.ok((await pem()).includes('PRIVATE KEY'));
  await cluster.shoal(['certificate', 'renew', 'web']);
  await until('the new certificate', async () => (await serial()) !== before);
  t.equal(await node.mainPid(webUnit), pid);
});

t.test('its removal leaves only the named volume', async (t) => {
  await applied(t, null);
  t.equal(
    await shell(`systemctl is-active ${webUnit}; systemctl is-enabled ${webUnit}`),
    'inactive\ndisabled',
  );
  t.equal(
    await shell('podman ps --all --quiet; podman volume ls --quiet; ls /run | grep shoal-container'),
    'shoal-web_data',
  );
});
