import { execFileSync } from 'node:child_process';
import { appendFile, chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeView, TrafficView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { startEtcd } from '@shoal/controller/testing/etcd';
import t, { type Test } from 'tap';
import { ended, run, shoal, temporaryDirectory } from '../../../demo.js';
import { differences, type Reads, readEverything } from '../../cluster/api-reads.js';
import { LoopbackHost } from '../../cluster/loopback-host.js';
import { procedure } from '../../cluster/procedure.js';

// A controller moves its data to real etcd, and back.

const released = join(import.meta.dirname, '../../../../integration/released/096d33e/controller.tar.gz');
/** The quarter of an hour in which the released data was made. */
const then = { since: '1797732300000', until: '1797733200000' };
const etcdPassword = 'a-password-for-etcd';
const page = 'guides/controllers.md';

/** All that may differ between two stages. */
const expected: readonly RegExp[] = [
  // The controllers themselves.
  /^(controller\.list|member\.list|status\.get\.(controllers|startedAt))/,
  /^controller\.get\.(leader|term|addresses|active\.addresses)/,
  /^setting\.get\.consoleUrl/,
  // Each controller has its own retention, and packing changes the sizes.
  /^log\.usage/,
  // Each leader keeps a backup in its own default folder.
  /^(backup\.list|status\.get\.backup\.)/,
  // The commands add audit records. The earlier records and the result of the chain's check are compared.
  /^audit\.(status|verify\.(at|entries|head))/,
  // The newest sample may be only in memory, and is then lost at any restart.
  /^stat\.latest/,
  // What depends on the time of the request.
  /^(status|license)\.get\..*(warnings|notices|causes)/,
  /^((service|topology)\..*\.traffic|.*sessions\.\d+\.(usedAt|expires))/,
];

/** The cluster under test, with a session from before the first move. */
class Journey {
  cookie = '';
  /** The period that is compared. */
  period = then;
  recordedUntil = '';

  read({ address }: LoopbackHost): Promise<Reads> {
    const records = { until: this.recordedUntil, limit: '1000' };
    return readEverything(`http://${address}:9897/api/v1`, this.cookie, {
      'audit.list': records,
      'event.list': records,
      'log.search': { limit: '1000' },
      'log.histogram': this.period,
      'stat.query': this.period,
      'traffic.query': this.period,
      'node.get': { name: 'node-2' },
      'node.balancers': { name: 'node-2' },
      'node.check-drain': { name: 'node-2' },
      'node.check-removal': { name: 'node-2' },
      'route.list': { service: 'web' },
      'release.list': { name: 'web' },
      'service.get': { name: 'web' },
      'service.report': { name: 'web' },
      'blueprint.get': { name: 'note' },
      'revision.diff': { from: '1', to: '3' },
      'setting.get': { name: 'alerts' },
      'upgrade.plan': { version: '99.0.0' },
    });
  }

  /** Later events and audit records aren't compared. */
  baseline(host: LoopbackHost): Promise<Reads> {
    this.recordedUntil = String(Date.now());
    return this.read(host);
  }

  async expect(t: Test, stage: string, before: Reads, hosts: readonly LoopbackHost[]): Promise<void> {
    for (const host of hosts) {
      const found = differences(before, await this.read(host), expected);
      t.same(found, [], `${stage}, through ${host.name}`);
      const compared = [...before.keys()].filter((path) => !expected.some((pattern) => pattern.test(path)));
      t.comment(`${stage}, through ${host.name}: ${found.length} of ${compared.length} values differ`);
    }
  }

  async logIn({ address }: LoopbackHost): Promise<void> {
    const response = await fetch(`http://${address}:9897/api/v1/login`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1' },
      body: JSON.stringify({ name: 'ann', password: 'correct horse battery' }),
    });
    this.cookie = response.headers.get('set-cookie')?.split(';')[0] ?? '';
  }

  async get<T>({ address }: LoopbackHost, path: string): Promise<T> {
    const headers = { cookie: this.cookie, connection: 'close' };
    return (await (await fetch(`http://${address}:9897/api/v1${path}`, { headers })).json()) as T;
  }
}

const count = (reads: Reads, pattern: RegExp): number =>
  [...reads.keys()].filter((path) => pattern.test(path)).length;

/** Runs a documented move as root, on data that belongs to another user. */
async function migrate(t: Test, host: LoopbackHost, script: string): Promise<void> {
  const [before = '', command = '', after = ''] = script.split(/^(shoal controller migrate .*)$/m);
  await host.run(before);
  execFileSync('chown', ['-R', 'nobody:', host.dataDir]);
  t.comment((await host.run(command)).split('\n')[0]);
  t.equal(
    String(execFileSync('find', [host.dataDir, '!', '-user', 'nobody'])),
    '',
    'all files keep their owner',
  );
  await host.run(after);
}

/** Adds a node, and a service on it that logs the lines of a file. */
async function addNode(t: Test, directory: string, leader: LoopbackHost) {
  const [log, blueprint, spec, config] = ['app.log', 'app', 'cluster.yaml', 'agent.yaml'].map((name) =>
    join(directory, name),
  ) as [string, string, string, string];
  await mkdir(blueprint);
  await writeFile(log, '');
  await writeFile(
    join(blueprint, 'blueprint.yaml'),
    `name: app
version: 1.0.0
description: logs requests
parameters: {}
steps: []
process: { command: [/bin/sleep, "600"] }
logs:
  - { source: access, file: ${log}, parser: json, traffic: { status: status, seconds: duration } }
`,
  );
  await writeFile(spec, 'cluster: demo\nservices:\n  web: { blueprint: app, nodes: all }\n');
  await leader.run(`shoal blueprint add ${blueprint}\nshoal apply ${spec} --yes --detach`);
  await writeFile(
    config,
    JSON.stringify({
      node: { name: 'new', site: 'demo' },
      dataDir: join(directory, 'agent'),
      cluster: { controller: leader.address, token: (await leader.run('shoal token create')).trim() },
      gossip: { listen: '127.63.0.9:9896' },
      metrics: { listen: 'off' },
      supervisor: 'process',
    }),
  );
  return { log, start: () => run(t, directory, 'agent', 'run', '--config', config).child };
}

async function checkDoctor(t: Test, { directory, configFile }: LoopbackHost): Promise<void> {
  const { stdout } = await shoal(directory, 'doctor', '--controller', configFile, '--bundle', 'bundle.json');
  const text = await readFile(join(directory, 'bundle.json'), 'utf8');
  const { controller } = JSON.parse(text) as { controller: { checks: { topic: string; status: string }[] } };
  t.match(stdout, 'The cluster is in etcd under /shoal/');
  t.same(
    controller.checks.filter(({ topic, status }) => status === 'problem' && topic !== 'disk'),
    [],
  );
  t.match(controller, { etcd: { quorum: true, leader: /^c/ } });
  t.notOk(text.includes(etcdPassword), "the support bundle doesn't have etcd's password");
}

async function thereAndBack(t: Test): Promise<void> {
  const directory = await temporaryDirectory(t);
  await chmod(directory, 0o755);
  const etcd = await startEtcd(t, { flags: ['--bcrypt-cost=4'] });
  const passwordFile = join(directory, 'etcd-password');
  await writeFile(passwordFile, etcdPassword, { mode: 0o600 });
  execFileSync('chown', ['nobody', passwordFile]);
  await etcd.ctl('user', 'add', `root:${etcdPassword}`);
  await etcd.ctl('auth', 'enable');
  const host = (number: number) => new LoopbackHost(t, directory, `c${number}`, `127.63.0.${number}`);
  const [c1, c2, c3] = [host(1), host(2), host(3)];
  const kept = ['audit', 'events', 'logs', 'stats', 'traffic'].map((kind) => `  ${kind}: { age: 36500d }\n`);
  await c1.install(`cluster: { name: demo }\nretention:\n${kept.join('')}`);
  const configuration = await readFile(c1.configFile, 'utf8');
  execFileSync('tar', ['-xzf', released, '-C', c1.directory]);
  await c1.start();
  // The data was made on another machine.
  await c1.run('shoal controller take-over --wait 1s');
  const journey = new Journey();
  await journey.logIn(c1);
  const original = await journey.baseline(c1);
  t.same(
    [...original.keys()].filter((path) => path.endsWith('.httpError')),
    [
      'task.runs',
      'task.get',
      'certificate.get',
      'certificate.ca',
      'key.get',
      'service.report',
      'package.get',
      'upgrade.plan',
      'addition.get',
      'addition.output',
      'git.patch',
    ].map((name) => `${name}.httpError`),
    'only these have nothing to return',
  );
  t.ok(count(original, /^log.search.lines/) > 10 && count(original, /^stat.query.series/) > 10);

  // An existing etcd with a password. controllers-etcd-setup runs the guide's own settings, with its certificates.
  await appendFile(
    c1.configFile,
    `store:\n  etcd:\n    endpoints: [${etcd.endpoints}]\n    user: root\n    passwordFile: ${passwordFile}\n`,
  );
  await migrate(t, c1, procedure('Move to etcd', {}, page)('migrate'));
  await journey.expect(t, 'on etcd', original, [c1]);

  const add = procedure('Add a controller', { '10.0.0.1': c1.address }, page);
  for (const added of [c2, c3]) {
    await added.install();
    await added.start();
    t.match(
      await added.run(add('controller add'), await c1.run(add('token'))),
      'The controller has restarted',
    );
  }
  await journey.expect(t, 'three controllers', original, [c1, c2, c3]);
  await checkDoctor(t, c3);
  await c1.run('shoal controller step-down --to c2');
  await journey.expect(t, 'another leader', original, [c1, c2, c3]);

  const since = Date.now() - 60_000;
  const node = await addNode(t, directory, c2);
  const agent = node.start();
  const wait = (what: string, condition: () => Promise<unknown>) =>
    until(what, condition, { intervalMs: 500 });
  await wait('logs, stats and traffic at the new leader', async () => {
    await appendFile(node.log, '{"status":200,"duration":0.01}\n');
    const answers = await Promise.all(
      ['/logs', '/stats', '/traffic'].map((path) => journey.get(c2, `${path}?node=new`)),
    );
    return /duration.*"series":\[\{.*"requests":[1-9]/.test(JSON.stringify(answers));
  });
  agent.kill();
  await ended(agent);
  await wait('the node to leave', async () => !(await journey.get<NodeView>(c2, '/nodes/new')).connected);
  const recently = { since: String(since), until: String(Date.now()) };
  journey.period = recently;
  // The rates of a step are final once the next one has begun.
  await wait("the period's last step", async () => {
    const { until: end, stepMs } = await journey.get<TrafficView>(c2, `/traffic?since=${since}`);
    return end - stepMs >= Number(recently.until);
  });
  const received = await journey.read(c2);
  // What c2 knows only from the node's connection ends with its term, as at any restart.
  await c2.run('shoal controller step-down --to c3');
  const recent = await journey.baseline(c3);
  t.same(
    differences(received, recent, [/^(?!log\.(search|histogram)|stat.query|traffic.query)/]),
    [],
    "c3 finds c2's history",
  );
  await journey.expect(t, 'with new history', recent, [c1, c2]);
  journey.period = then;
  const earlier = await journey.read(c3);
  journey.period = recently;

  await migrate(
    t,
    c1,
    procedure('Return to one controller', {}, 'guides/controllers-maintenance.md')('migrate'),
  );
  await Promise.all([c2.stop(), c3.stop(), ...etcd.members.map((member) => member.kill())]);
  await journey.expect(t, 'back, new history', recent, [c1]);
  journey.period = then;
  await journey.expect(t, 'back, released history', earlier, [c1]);
  const lines = (text: string) => text.split('\n').filter(Boolean);
  t.same(
    lines(await readFile(c1.configFile, 'utf8')),
    lines(configuration),
    'the configuration is as it was',
  );

  node.start();
  await wait('the node to find c1', async () => (await journey.get<NodeView>(c1, '/nodes/new')).connected);
  t.match(await journey.get(c1, '/controller'), { role: 'active' });
  t.match(await c1.run('shoal node undrain node-2'), 'node-2', 'nothing is on hold');
  const { entries } = await journey.get<{ entries: { operation: string }[] }>(
    c1,
    '/audit?operation=controller&result=ok',
  );
  t.equal(
    entries
      .map(({ operation }) => operation.split('.')[1])
      .reverse()
      .join(' '),
    'take-over migrate token add token add step-down step-down step-down remove remove migrate',
  );
}

const title = 'a released controller moves to three controllers and back';
const timeout = 900_000;
t.setTimeout(timeout);
// The released data names the demo's addresses, so the test gets a loopback network of its own.
if (process.argv.includes('--isolated')) t.test(title, { timeout }, thereAndBack);
else {
  const inside = [process.execPath, import.meta.filename, '--isolated'];
  t.spawn(
    'unshare',
    ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...inside],
    { timeout },
    title,
  );
}
