import { basename, dirname } from 'node:path';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { serveFolder } from '../../cluster/identity.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { oauth2ProxyPackage } from '../../cluster/oauth2-proxy.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// The controller's host also runs tinyproxy and the servers of outside.example, a name that web1 can't resolve.

const password = 'only-for-the-proxy';
const issuer = 'https://outside.example';
const long = { timeoutMs: 300_000 };
/** A provider's metadata by HTTPS, and a webhook for DNS without records. */
const servers = `const read = require('fs').readFileSync;
const body = JSON.stringify({ issuer: '${issuer}', authorization_endpoint: '${issuer}/discovered', ttl: 0, values: [] });
const answer = (_, response) => response.end(body);
require('https').createServer({ key: read('/root/key'), cert: read('/root/ca') }, answer).listen(443);
require('http').createServer(answer).listen(80);`;

const layer = await ensureRepositoryLayer('proxy', [
  'tinyproxy-bin',
  'unzip',
  'zstd',
  'python3-dnspython',
  'syncthing',
]);
const cluster = await createCluster({
  nodes: [],
  spares: ['web1'],
  layers: { controller: await ensureInstalledLayer(['shoal'], layer) },
  binds: { '/mnt/conda': dirname(oauth2ProxyPackage()) },
});
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const web = lab.host('web1');
await enableSsh([web], { publicKey: await createOperator(controller) });
await trustHosts(controller, [web]);
await controller.install('tinyproxy-bin');
const { stdout: checksum } = await controller.exec(`set -e; cd /root
  echo ${controller.address} outside.example >> /etc/hosts
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=outside -keyout key -out ca \\
    -addext subjectAltName=DNS:outside.example
  echo ${password} > proxy-password
  printf 'Port 3128\\nLogFile "/root/proxy.log"\\nBasicAuth shoal ${password}\\n' > proxy.conf
  systemd-run tinyproxy -d -c /root/proxy.conf
  echo hello > page; tar -czf /opt/debs/site.tar.gz page; sha256sum < /opt/debs/site.tar.gz`);
await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', servers]);
await serveFolder(controller, '/opt/debs', 8000);
await serveFolder(controller, '/mnt/conda', 8001);
await web.exec(`echo ${controller.address} proxy.example.com >> /etc/hosts`);
await web.write('/etc/apt/sources.list', 'deb [trusted=yes] http://outside.example:8000 ./\n');

const archive = { url: 'http://outside.example:8000/site.tar.gz', sha256: checksum.slice(0, 64) };
const on = (blueprint: string, params: object) => ({ blueprint, nodes: ['web1'], params });
const client = { issuer, clientId: 'wiki', clientSecret: { secret: 'client' }, emailDomains: ['*'] };
const sso = {
  ...client,
  ca: await controller.read('/root/ca'),
  url: `http://outside.example:8001/${basename(oauth2ProxyPackage())}`,
};
const shop = { ...archive, command: ['sleep', 'infinity'] };
const create = { secrets: ['client'], certificates: { files: { hosts: ['files.internal'] } } };
const others = {
  shop: on('app', { ...shop, prepare: ['sh', '-c', 'echo "$https_proxy"; curl -f outside.example/build'] }),
  pages: on('files', {
    certificate: { certificate: 'files' },
    folders: { pages: { path: '/srv/pages', archive } },
  }),
  dns: on('dns-failover', { service: 'sso', names: ['www.shop.test'], url: 'http://outside.example/dns' }),
};
const apply = (services: object) =>
  cluster.apply(
    JSON.stringify({
      cluster: 'shoal',
      rollout: { watch: '0s' },
      create,
      services: { ...others, ...services },
    }),
    'test',
  );
const addHost = () =>
  controller.exec(
    `cd /root\n${procedure('Set the proxy', { 'web-1': 'web1', 'proxy.example': 'proxy.example.com' }, 'guides/http-proxy.md')('host add')}`,
    long,
  );
const environmentOf = async (unit: string) =>
  (await web.exec(`cat /proc/${await web.mainPid(unit)}/environ`)).stdout;

await t.test('packages, downloads, a build and services use the proxy, and nothing else does', async (t) => {
  const added = await addHost();
  const applied = await apply({ sso: on('oauth2-proxy', sso) });
  t.match((await controller.exec('curl -si web1:4180/oauth2/start')).stdout, `${issuer}/discovered`);
  t.equal(await web.read('/srv/pages/page'), 'hello\n');
  const requests: string[] = (await controller.read('/root/proxy.log')).match(/Request \(.*/g) ?? [];
  for (const part of ['/zstd_', '.conda', 'CONNECT', '/build', '/dns/get'])
    t.match(requests.join(), part, part);
  t.same(
    requests.filter((line) => !line.includes('outside.example')),
    [],
  );
  t.notMatch(applied.stdout + applied.stderr, "couldn't be checked");
  t.match(await environmentOf('dns-failover-dns'), 'https_proxy');
  t.notMatch(await environmentOf('shoal-app-shop'), 'https_proxy');
  t.notMatch(
    JSON.stringify([added, applied, await cluster.node(web), await web.exec('journalctl')]),
    password,
  );
  const readable = `runuser -u nobody -- grep -rls ${password} /etc /var/lib/shoal /usr/local; true`;
  t.equal((await web.exec(readable)).stdout, '');
});

const endpoints = { authorization: issuer, token: issuer, jwks: issuer };
const login = on('oauth2-proxy', { ...sso, endpoints });

await t.test('services follow a new password, and the removal of the setting', async () => {
  await apply({ sso: login });
  const has = async (text: string) => (await environmentOf('shoal-oauth2-proxy-sso')).includes(text);
  await controller.write('/root/proxy-password', 'another-password');
  await addHost();
  await lab.waitFor(() => has('another-password'), { what: 'the new password', timeoutMs: 120_000 });
  await web.exec("sed -i '/^proxy:/,/passwordFile/d' /etc/shoal/agent.yaml; systemctl restart shoal-agent");
  await lab.waitFor(async () => !(await has('https_proxy')), { what: 'no proxy', timeoutMs: 120_000 });
});

await t.test('without a proxy, downloads come from the controller, or from an upload', async (t) => {
  const other = (listenPort: number, download = {}) =>
    on('oauth2-proxy', { ...sso, ...download, endpoints, listenPort, metricsPort: listenPort + 1 });
  // Another checksum, or the controller would serve the file that it has fetched.
  const { stdout } = await controller.exec(
    `echo | cat /mnt/conda/${basename(sso.url)} - | tee /root/own.conda | sha256sum`,
  );
  const gone = { url: 'http://outside.example:8001/gone.conda', sha256: stdout.slice(0, 64) };
  await web.exec('echo 127.0.0.1 outside.example >> /etc/hosts');
  const applying = apply({ sso: login, fetched: other(4200), given: other(4300, gone) });
  const problem = async () => (await cluster.node(web)).retry?.message ?? '';
  const text = await Promise.race([
    applying,
    lab.waitFor(problem, { what: 'the download to fail', timeoutMs: 120_000 }),
  ]);
  t.comment(String(text));
  t.match(text, /agent\.yaml.*answered 404.*shoal upload add given FILE/);
  await cluster.shoal(['upload', 'add', 'given', '/root/own.conda']);
  await applying;
  for (const port of [4200, 4300])
    t.match(await lab.fetch(`http://${web.address}:${port}/ping`), { status: 200 });
  t.match((await cluster.shoal(['upload', 'ls'])).stdout, /controller.*in use/);
});
