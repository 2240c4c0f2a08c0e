import type { LogLine, ServiceView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { serviceProgram } from '../containers/containers-images.js';

// The blueprint app on two nodes behind HAProxy, under load: releases, bad ones, an undo, and the commands of operators.

const cluster = await createCluster({ nodes: ['lb', 'web1', 'web2'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [lb, web1] = [lab.host('lb'), lab.host('web1')];
const balancer = `http://${lb.address}`;
const awkward = `a "b" 'c' \\ \\n $HOME \`id\` %i ö\n second line \\`;

await lb.exec('mkdir -p /srv/downloads/web-2/bin');
await lb.copyIn(await serviceProgram(), '/srv/downloads/one');
await lb.exec(`cd /srv/downloads && chmod 755 one && cp one web-2/bin/web && tar czf two.tar.gz web-2 &&
  for name in three four; do cp one $name && echo $name >> $name; done &&
  cp one foreign && printf '\\26\\0' | dd of=foreign bs=1 seek=18 conv=notrunc status=none &&
  tar czPf escaping.tar.gz ../downloads/one && echo '<html>' > page`);
await cluster.shoal(['secret', 'set', 'text'], { input: awkward });

async function release(file: string, params: object = {}): Promise<object> {
  const sha256 = (await lb.exec(['sha256sum', `/srv/downloads/${file}`])).stdout.slice(0, 64);
  const environment = { VERSION: file, TEXT: { secret: 'text' } };
  const common = { port: 8080, healthPath: '/healthz', logFormat: 'json', statusField: 'status' };
  return { url: `http://${lb.address}:8000/${file}`, sha256, environment, ...common, ...params };
}

async function apply(params: object, more: object = {}): Promise<string> {
  const services = {
    downloads: { blueprint: 'nginx', nodes: ['lb'], params: { listenPort: 8000, root: '/srv/downloads' } },
    web: { blueprint: 'app', nodes: ['web1', 'web2'], needs: ['downloads'], params },
    lb: { blueprint: 'haproxy', nodes: ['lb'], params: { service: 'web', checkPath: '/healthz' } },
    ...more,
  };
  const rollout = { gate: { observe: '2s', maxLatencyIncrease: 100 }, watch: '0s' };
  const spec = JSON.stringify({ cluster: 'shoal', rollout, services });
  const { code, stdout, stderr } = await cluster.apply(spec, 'test', { check: false, timeoutMs: 300_000 });
  return `${code}: ${stdout}${stderr}`;
}

const answer = async () => JSON.parse((await lab.fetch(`http://${web1.address}:8080/`)).body);
const pid = () => web1.mainPid('shoal-app-web');
const two = await release('two.tar.gz', { stripDirectory: true, command: ['./bin/web'] });

t.test(
  'a binary runs under its own user, confined, with its variables as they are',
  { bail: true },
  async (t) => {
    t.match(await apply(await release('one')), /^0:/);
    t.match(await answer(), { version: 'one', text: awkward });
    const seen = (await web1.exec(`cat /proc/${await pid()}/status`)).stdout;
    t.match(seen, /CapBnd:\s+0+\n.*NoNewPrivs:\s+1\nSeccomp:\s+2/s);
    t.equal((await web1.exec(`ps -o user= -p ${await pid()}`)).stdout, 'app-web\n');
    const write = `nsenter -t ${await pid()} -m touch /etc/written`;
    t.match((await web1.exec(write, { check: false })).stderr, 'Read-only file system');
    t.comment((await web1.exec('systemd-analyze security shoal-app-web | tail -n 1')).stdout.trim());
    await lab.waitFor(async () => (await lab.fetch(balancer)).status === 200, { what: 'the balancer' });
  },
);

t.test('under load', async (t) => {
  const load = startLabLoad(lab, {
    targets: [balancer],
    requestsPerSecond: 100,
    mix: [{ path: '/', expect: 'host' }],
  });

  await t.test('an archive replaces it, and an undo needs no download', async (t) => {
    const one = await release('one');
    t.match(await apply(two), /^0:/);
    t.match(await answer(), { version: 'two.tar.gz' });
    await lb.exec('mv /srv/downloads/one /srv/downloads/gone');
    t.match(await apply(one), /^0:/);
    t.match(await answer(), { version: 'one' });
  });

  await t.test('bad downloads are refused, and the old process keeps serving', async (t) => {
    const before = await pid();
    t.match(
      await apply(await release('three', { sha256: '0'.repeat(64) })),
      /has the SHA-256 \w+, expected 0+/,
    );
    t.match(await apply(await release('foreign')), /is for another processor; this host has \w+/);
    t.match(await apply(await release('page')), 'is no program for Linux');
    t.match(await apply(await release('escaping.tar.gz', { command: ['./one'] })), /outside/);
    t.match(await apply({ ...two, command: ['./web'] }), "doesn't exist. The download has: bin");
    t.equal(await pid(), before);
  });

  await t.test('files and arguments arrive as they are, and three releases stay', async (t) => {
    t.match(await apply(await release('three')), /^0:/);
    const command = ['./web', '-text-file', '/run/shoal-app/web/text', '--', awkward, ';', ''];
    t.match(
      await apply(
        await release('four', { command, files: { text: { json: ['[', { secret: 'text' }, ']'] } } }),
      ),
      /^0:/,
    );
    t.equal((await answer()).text, `[${JSON.stringify(awkward).slice(1, -1)}]`);
    const words = (await web1.exec(`cat /proc/${await pid()}/cmdline`)).stdout.split('\0');
    t.strictSame(words.slice(1, -1), command.slice(1));
    t.equal((await web1.exec('ls /opt/shoal-app/web | wc -l')).stdout, '3\n');
    t.notMatch((await cluster.shoal(['drift', 'repair', 'web1'])).stdout, 'old-releases');
  });

  await t.test('a restart, a stop and a start go through drains', async (t) => {
    const before = await pid();
    await cluster.shoal(['service', 'restart', 'web'], { timeoutMs: 300_000 });
    t.not(await pid(), before);
    await cluster.shoal(['service', 'stop', 'web', 'web1'], { timeoutMs: 300_000 });
    t.equal(await pid(), 0);
    await web1.reboot();
    await lab.waitFor(async () => (await cluster.node(web1)).connected, {
      what: 'its agent',
      timeoutMs: 120_000,
    });
    const startedAt = await web1.exec('systemctl show -P ExecMainStartTimestampMonotonic shoal-app-web');
    t.equal(startedAt.stdout, '0\n', 'a reboot does not start it');
    t.match((await cluster.ask<ServiceView>('service', 'show', 'web')).members, { stopped: 1, serving: 1 });
    await cluster.shoal(['service', 'start', 'web'], { timeoutMs: 300_000 });
    t.match(await answer(), { version: 'four' });
    t.equal((await web1.exec('systemctl is-enabled shoal-app-web')).stdout, 'enabled\n');
  });

  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
  t.ok((await cluster.ask<ServiceView>('service', 'show', 'web')).traffic.requests > 0, 'its log is counted');
});

t.test("a package's program runs too, and its output in logfmt gets fields", async (t) => {
  const say = 'echo level=info msg=\\"two words\\"; exec socat TCP-LISTEN:99,fork PIPE';
  const params = { package: 'socat', command: ['sh', '-c', say], port: 99 };
  t.match(await apply(two, { echo: { blueprint: 'app', nodes: ['web1'], params } }), /^0:/);
  const found = async () => {
    const { stdout } = await cluster.shoal(['logs', '--service', 'echo', '--json']);
    const lines = stdout
      .split('\n')
      .filter(Boolean)
      .map((line): LogLine => JSON.parse(line));
    return lines.find(({ fields }) => fields['msg'] !== undefined);
  };
  t.match(await lab.waitFor(found, { what: 'its line' }), { fields: { msg: 'two words' } });
});
