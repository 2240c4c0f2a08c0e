import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type AuditEntry, CertificateAuthority } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { startEtcd } from '@shoal/controller/testing/etcd';
import t from 'tap';
import { parse, stringify } from 'yaml';
import { Agents } from '../../../../agents.js';
import { launchBrowser } from '../../../../browser/browser.js';
import { temporaryDirectory } from '../../../../demo.js';
import { loginCode, onLaptop, type Started } from '../../../../laptop.js';
import { procedure } from '../../../cluster/procedure.js';
import { waitFor } from '../../../machine/wait-for.js';

// Without a plan, tap would end during the setup between two tests.
t.plan(5);

// Runs alone, because requests wait only 15 s for a new leader. Booting hosts can leave it too little processor time.
// Needs no hosts: the balancer, each controller and each client have their own loopback address.
const network = await ownNetwork('127.95');
const [front, ann, guesser] = [`${network}.9`, `${network}.21`, `${network}.22`];
const hosts = [1, 2, 3].map((number) => `${network}.${number}`);
const url = `https://${front}:8443`;
const password = 'seven herrings in a row';
const home = await temporaryDirectory(t);
const etcd = (await startEtcd(t)).settings();
const authority = await CertificateAuthority.create({ clusterName: 'balancer', now: Date.now() });
const guide = 'guides/controllers-address.md';
const documentedSettings = procedure(
  'Configure the controllers',
  { 'https://shoal.example': url, '10.0.0.9': '127.0.0.1' },
  guide,
)('publicUrl');
const documentedProxy = procedure(
  'Configure HAProxy',
  { '10.0.0.': `${network}.`, 'bind :443': `bind ${front}:8443`, '/etc/ssl/shoal': home },
  guide,
)('roundrobin');
const shoal = (line: string, env?: NodeJS.ProcessEnv) => onLaptop(t, home, line, env);
const write = (name: string, text: string) => writeFile(join(home, name), text);

async function output(line: string, env?: NodeJS.ProcessEnv) {
  const { code, text } = await shoal(`${line} --json`, env).ended;
  if (code !== 0) throw new Error(`shoal ${line}: ${text}`);
  return JSON.parse(text);
}

/** Sends a request from this address. A path without an origin goes to the balancer. */
async function send(from: string, path: string, headers = {}, body?: object): Promise<IncomingMessage> {
  const sent = request(new URL(path, url), {
    method: body === undefined ? 'GET' : 'POST',
    headers: { 'x-shoal-csrf': '1', 'content-type': 'application/json', ...headers },
    localAddress: from,
    ca: [authority.certificatePem, await readFile(join(home, 'cluster-ca.crt'))],
    agent: false,
  });
  return (await once(sent.end(JSON.stringify(body)), 'response'))[0];
}

const status = async (...what: Parameters<typeof send>) => (await send(...what)).resume().statusCode;

async function startController(index: number): Promise<Started> {
  const [name, host] = [`c${index + 1}`, hosts[index]];
  if (index > 0) await cp(join(home, 'c1/secrets.key'), join(home, name, 'secrets.key'));
  // On loopback, only a certificate file turns TLS on. As it is missing, the cluster's CA issues the certificate.
  const tls = { certificateFile: join(home, 'missing'), keyFile: join(home, 'missing') };
  const config = {
    name,
    dataDir: join(home, name),
    store: { etcd },
    blueprints: [join(home, 'blueprints')],
    http: { ...parse(documentedSettings).http, ...tls, listen: `${host}:9897` },
    grpc: { listen: `${host}:9898` },
    gossip: { listen: `${host}:9896` },
  };
  await write(`${name}.yaml`, stringify(config));
  const controller = shoal(`controller run --config ${name}.yaml`);
  t.teardown(async () => {
    controller.kill('SIGKILL');
    const { text } = await controller.ended;
    if (!t.passing()) console.error(text.slice(-6000));
  });
  await controller.printed(/controller started/);
  return controller;
}

async function startBalancer(): Promise<void> {
  const identity = await authority.issueServer({ hosts: [front], days: 1 });
  await write('console.crt', identity.certificatePem);
  await write('console.crt.key', identity.keyPem);
  await write(
    'cluster-ca.crt',
    JSON.parse(await readFile(join(home, 'c1/admin-credentials.json'), 'utf8')).caPem,
  );
  await write('haproxy.cfg', `global\n    maxconn 200\n${documentedProxy}`);
  const proxy = spawn('haproxy', ['-db', '-f', join(home, 'haproxy.cfg')], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(proxy, 'exit');
  t.teardown(() => (proxy.kill('SIGKILL') ? ended : undefined));
}

const role = async (origin = url) =>
  ((await json(await send(ann, `${origin}/readyz`))) as { status: string }).status;
const roleOf = (host: string) => role(`https://${host}:9897`).catch(() => 'offline');

/** Waits until three requests in a row reach three controllers. */
async function allInTurn(): Promise<void> {
  await waitFor(
    async () => [await role(), await role(), await role()].sort().join() === 'follower,follower,leader',
    { what: 'round robin' },
  );
}

/** The service logs what the test writes. The test answers its health check, and so decides when a rollout can end. */
const health = { status: 503 };
const healthServer = createServer((check, response) =>
  response.writeHead(check.url === '/held' ? health.status : 200).end(),
);
healthServer.listen(8080, front).unref();
await mkdir(join(home, 'blueprints/counter'), { recursive: true });
await write(
  'blueprints/counter/blueprint.yaml',
  `name: counter
version: 1.0.0
description: A service whose log and health the test controls
parameters: {}
steps: []
process: { command: [/usr/bin/sleep, "900"] }
health: { url: "http://${front}:8080/{{ service.name }}", deadline: 5m }
logs: [{ source: app, file: "${home}/{{ service.name }}.log" }]
`,
);
await write('counter.log', '');
const spec = 'cluster: shoal\nservices:\n  counter: { blueprint: counter, nodes: all }\n';
await write('first.yaml', spec);
await write('cluster.yaml', `${spec}  held: { blueprint: counter, nodes: all }\n`);

const first = await startController(0);
const controllers = [first, ...(await Promise.all([1, 2].map(startController)))];
await startBalancer();
await allInTurn();
const page = await (await launchBrowser(t)).newPage({ ignoreHTTPSErrors: true });
page.setDefaultTimeout(90_000);
const button = (name: string) => page.getByRole('button', { name, exact: true });
const pipeline = { SHOAL_TOKEN: '', SHOAL_SERVER: hosts.toReversed().join() };
const bearer = () => ({ authorization: `Bearer ${pipeline.SHOAL_TOKEN}` });

await t.test('people log in through a balancer without stickiness', async (t) => {
  const token = await first.printed(/(?<=token=)[\w-]+/);
  t.equal(await status(ann, '/api/v1/first-run', {}, { token, name: 'ann', password }), 200);
  const login = shoal(`login ${url}`, { NODE_EXTRA_CA_CERTS: join(home, 'console.crt') });
  await page.goto(`${url}/cli-login?code=${await login.printed(loginCode)}`);
  await page.getByLabel('User name').fill('ann');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await button('Log in').click();
  await button('Approve').click();
  t.match(await login.ended, { code: 0, text: /Name +ann/ });
  t.match(await page.context().cookies(), [{ secure: true, httpOnly: true }]);
  pipeline.SHOAL_TOKEN = await shoal('api-token create ci --role admin').printed(/shoal_api_\S+/);
  t.match(await output('whoami', pipeline), { name: 'token:ci' }, 'a token works at a follower');
});

await t.test('limits and the audit log see the real clients', async (t) => {
  const statuses = [];
  for (let attempt = 1; attempt <= 11; attempt += 1) {
    const claim = { 'x-forwarded-for': `192.0.2.${attempt}` };
    statuses.push(await status(guesser, '/api/v1/login', claim, { name: 'ann', password: 'wrong' }));
  }
  t.same(statuses, [...Array(10).fill(401), 429], 'three controllers allow no more guesses than one');
  for (const _ of hosts) t.equal(await status(ann, '/api/v1/login', {}, { name: 'ann', password }), 200);
  const { entries } = (await json(await send(ann, '/api/v1/audit', bearer()))) as { entries: AuditEntry[] };
  const logins = entries.filter(({ operation }) => operation === 'session.login');
  t.same(
    [...new Set(logins.filter(({ outcome }) => outcome !== 'ok').map(({ address }) => address))],
    [guesser],
  );
  t.equal(logins.filter(({ address }) => address === ann).length, 3);
});

const agents = new Agents(t, { directory: home, network, controller: `${hosts[2]}:9898` });
const joinToken = await shoal('token create --uses 3').printed(/shoal1\.\S+/);
await agents.start(1, joinToken);
await page.goto(`${url}/nodes`);
await page.getByText('n1', { exact: true }).first().waitFor();
const [logs, events] = [shoal('logs -f --node n1'), shoal('events -f', pipeline)];
await output('apply first.yaml');
const log = (line: string) => writeFile(join(home, 'counter.log'), `${line}\n`, { flag: 'a' });
// Until the agent has opened the file.
const ticking = setInterval(() => void log('tick'), 500);
await logs.printed(/tick/).finally(() => clearInterval(ticking));
const apply = shoal('apply cluster.yaml');
await apply.printed(/revision 2 committed/);
const watch = shoal('rollout watch', pipeline);
await log('line start');
await Promise.all([watch.printed(/n1/), logs.printed(/line start/), events.printed(/n1/)]);

for (const [round, signal] of (['SIGKILL', 'SIGSTOP'] as const).entries()) {
  await t.test(`commands and the console continue when the leader gets ${signal}`, async (t) => {
    const roles = await Promise.all(hosts.map(roleOf));
    const index = roles.indexOf('leader');
    controllers[index]?.kill(signal);
    const failedAt = performance.now();
    const report = (what: string) =>
      t.comment(`${what} after ${((performance.now() - failedAt) / 1000).toFixed(1)} s`);
    health.status = 200;
    await log(`line ${signal}`);
    const read = Promise.all(hosts.map(() => status(ann, '/api/v1/nodes', bearer()))).finally(() =>
      report('reads through HAProxy'),
    );
    await output(`token create --credentials c${index + 1}/admin-credentials.json`);
    report("a change with the failed controller's credentials");
    t.same(await read, [200, 200, 200]);
    await logs.printed(new RegExp(`line ${signal}`));
    report('logs -f');
    t.match([await apply.ended, await watch.ended], [{ code: 0 }, { code: 0 }], 'the rollout was followed');
    const node = round + 2;
    const alive = hosts[roles.indexOf('follower')];
    await new Agents(t, { directory: home, network, controller: `${alive}:9898` }).start(node, joinToken);
    await events.printed(new RegExp(`\\bn${node}\\b`));
    await page.getByText(`n${node}`, { exact: true }).first().waitFor();
    report('a new node in events -f and in the console');
  });
}

await t.test('no line was shown twice', async (t) => {
  logs.kill('SIGINT');
  t.same((await logs.ended).text.match(/line \w+/g), ['line start', 'line SIGKILL', 'line SIGSTOP']);
});
