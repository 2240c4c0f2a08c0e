import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { buildImage, serviceProgram } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

// One service on two nodes behind HAProxy, first as a unit and then as a container, under constant load.
// SHOAL_LAB_RATE sets the requests per second.

const requestsPerSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 200);
const { installed, bare } = await ensureContainersLayers();
const cluster = await createCluster({
  nodes: ['lb', 'nginx', 'web1', 'web2'],
  containers: true,
  // web2 has no podman yet.
  layers: { lb: installed, web1: installed, web2: bare },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [web1, web2] = [lab.host('web1'), lab.host('web2')];
const balancer = `http://${lab.host('lb').address}`;
const slow = { timeoutMs: 120_000 };

const registry = await startRegistry(lab.host('lb'));
for (const version of ['1', '2']) await registry.push(await buildImage({ version }), `web:${version}`);
await cluster.shoal(['secret', 'set', 'registry'], { input: registry.password });
for (const host of [web1, web2]) await host.copyIn(await serviceProgram(), '/usr/local/bin/web');
await cluster.addBlueprint('web-unit', {
  'blueprint.yaml': `
name: web-unit
version: 1.0.0
description: The test service as a unit
parameters:
  text: { type: string, description: Its answer }
steps:
  - id: unit
    type: file
    path: /etc/systemd/system/web.service
    content: |
      [Service]
      Environment=TEXT={{ params.text }}
      ExecStart=/usr/local/bin/web
      Restart=always
      RestartSec=1
      [Install]
      WantedBy=multi-user.target
    notify: restart
  - { id: enable, type: unit, unit: web.service, enabled: true }
  - { id: run, type: service }
process: { unit: web.service }
ports: [{ name: http, port: 8080 }]
health: { url: "http://127.0.0.1:8080/healthz" }
drain: { settle: 5s }
`,
});

const asUnit = (text: string) => ({ blueprint: 'web-unit', params: { text } });

function asContainer(text: string, version: string): object {
  const { address, username, ca } = registry;
  const params = {
    image: `${address}/web:${version}`,
    registry: { username, password: { secret: 'registry' }, ca },
    port: 8080,
    healthPath: '/healthz',
    environment: { TEXT: text },
    logFormat: 'json',
  };
  return { blueprint: 'container', params };
}

async function apply(t: Test, web: object, reason: string): Promise<string> {
  const params = { service: 'web', backendPort: 8080, checkPath: '/healthz', maxConnections: 400 };
  const spec = {
    cluster: 'shoal',
    rollout: { gate: { observe: '2s', maxLatencyIncrease: 100 } },
    services: {
      web: { ...web, nodes: ['web1', 'web2'] },
      balancer: { blueprint: 'haproxy', nodes: ['lb'], needs: ['web'], params },
      nginx: {
        blueprint: 'nginx-lb',
        nodes: ['nginx'],
        needs: ['web'],
        params: { service: 'web', backendPort: 8080 },
      },
    },
  };
  const begun = performance.now();
  const { stdout, stderr } = await cluster.apply(JSON.stringify(spec), reason);
  t.comment(`${reason}: ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  return stdout + stderr;
}

/** Waits until the balancer uses both nodes, and they give this answer. */
async function bothAnswer(expected: string): Promise<void> {
  for (const { name } of [web1, web2]) {
    const answers = async () => {
      const { host, version, text } = JSON.parse((await lab.fetch(balancer)).body);
      return host === name && `${version} ${text}` === expected;
    };
    await lab.waitFor(answers, { what: `${name} to answer "${expected}"`, intervalMs: 50, ...slow });
  }
}

async function crashAndReboot(t: Test, kind: string, host: Host, answer: string): Promise<void> {
  const back = async (what: string, since: number) => {
    await bothAnswer(answer);
    t.comment(`${kind}, ${what}: in use again after ${((performance.now() - since) / 1000).toFixed(1)} s`);
  };
  const killedAt = performance.now();
  await host.kill(Number((await host.exec('pidof web')).stdout), 'KILL');
  await back('kill -9', killedAt);
  const rebootedAt = performance.now();
  const down = host.shutsDownToReboot();
  await host.exec('systemctl reboot', { check: false });
  await down;
  await host.boot();
  await back('reboot', rebootedAt);
  await lab.waitFor(async () => (await cluster.node(host)).connected, { what: 'its agent', ...slow });
}

await apply(t, asUnit('a'), 'installation');
await bothAnswer('none a');
const load = startLabLoad(lab, {
  targets: [balancer],
  requestsPerSecond,
  mix: [{ path: '/', expect: 'host' }],
});

t.test('as a unit: a new configuration, a crash and a reboot', async (t) => {
  await apply(t, asUnit('b'), 'unit, new configuration');
  await bothAnswer('none b');
  await crashAndReboot(t, 'unit', web1, 'none b');
});

t.test('the unit becomes a container, and serves until the image is there', async (t) => {
  await apply(t, asContainer('b', '1'), 'from unit to container');
  await bothAnswer('1 b');
  const time = async (command: string) => Number((await web2.exec(command)).stdout);
  const pulledAt = await time('stat -c %Y /var/lib/containers/storage/overlay-images/images.json');
  const stoppedAt = await time('journalctl -u web -g Stopping -n 1 -o short-unix -q | cut -d. -f1');
  t.ok(pulledAt + 4 <= stoppedAt, 'the drain came after the pull');
  t.equal((await web2.exec('systemctl is-enabled web', { check: false })).stdout, 'disabled\n');
});

t.test('as a container: a new configuration, a new image, a crash and a reboot', async (t) => {
  await apply(t, asContainer('c', '1'), 'container, new configuration');
  await bothAnswer('1 c');
  await apply(t, asContainer('c', '2'), 'container, new image');
  await bothAnswer('2 c');
  const fetchedAhead = async (host: Host) =>
    (await host.exec('journalctl -u shoal-agent -o cat')).stdout.match(/fetched ahead/g)?.length ?? 0;
  t.same([await fetchedAhead(web1), await fetchedAhead(web2)], [0, 1], 'web2 pulled while web1 was judged');
  const viaNginx = async () => (await lab.fetch(`http://${lab.host('nginx').address}`)).body.includes('"2"');
  await lab.waitFor(viaNginx, { what: 'nginx-lb to use the containers', ...slow });
  await crashAndReboot(t, 'container', web2, '2 c');
});

t.test('the container becomes a unit again', async (t) => {
  await apply(t, asUnit('d'), 'from container to unit');
  await bothAnswer('none d');
  t.equal((await web1.exec('podman ps --all --quiet', slow)).stdout, '');
});

t.test('no request failed', async (t) => {
  const report = await load.stop();
  for (const line of describeLoad(report).split('\n')) t.comment(line);
  t.ok(report.requests >= report.seconds * requestsPerSecond * 0.9, 'the load was constant');
  t.equal(report.standardFailures, 0);
});
