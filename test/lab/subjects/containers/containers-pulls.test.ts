import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { archivedBytes, dockerArchive, tarFileHeader } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { buildImage, type ServiceAnswer, type TestImage } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

// Pulls from a registry: a wrong password, a full disk, cut and hanging downloads; the cleanup of old images.

const long = { timeoutMs: 120_000 };
const { installed } = await ensureContainersLayers();
const cluster = await createCluster({
  nodes: ['web'],
  spares: ['registry'],
  containers: true,
  layers: { web: installed, registry: installed },
});
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const web = lab.host('web');
const registry = await startRegistry(lab.host('registry'));
const sh = async (script: string) => (await web.exec(script, long)).stdout.trim();
await sh('mkdir -p /var/lib/containers; mount -t tmpfs -o size=200M small /var/lib/containers');
await controller.exec(
  `printf %s ${registry.password} | shoal secret set right; printf mistaken | shoal secret set wrong`,
);

/** By digest, so that the controller doesn't check it and the node meets the problem. */
async function push(image: TestImage, tag: string): Promise<string> {
  return `${registry.address}/web@${(await registry.push(image, `web:${tag}`)).digest}`;
}

function spec(image: string, secret = 'right'): string {
  const access = { username: registry.username, password: { secret }, ca: registry.ca };
  const params = { image, registry: access, port: 8080, healthPath: '/healthz' };
  return JSON.stringify({
    cluster: 'shoal',
    services: { app: { blueprint: 'container', nodes: ['web'], params } },
  });
}

/** Five layers of 60 MiB each. */
async function largeImage(folder: string): Promise<TestImage> {
  const size = 60 * 1024 ** 2;
  const layers = [...'abcde'].map((name) => Buffer.concat([tarFileHeader(name, size)], size + 1536));
  const digests = layers.map((layer) => `sha256:${createHash('sha256').update(layer).digest('hex')}`);
  const config = JSON.stringify({
    os: 'linux',
    architecture: 'amd64',
    rootfs: { type: 'layers', diff_ids: digests },
  });
  const file = join(folder, 'large.tar');
  await writeFile(file, dockerArchive(archivedBytes(Buffer.from(config)), layers.map(archivedBytes)));
  return { name: '', id: '', file, format: 'docker-archive' };
}

const version = async () =>
  (JSON.parse((await lab.fetch(`http://${web.address}:8080/`)).body) as ServiceAnswer).version;
const agentLog = () => sh('journalctl -u shoal-agent -o cat --no-pager');
const images = async () => (await sh('podman images --sort repository --format {{.Repository}}')).split('\n');
/** What a failed pull must not change. */
const traces = () =>
  sh(`systemctl show -p InvocationID shoal-container-app; podman images -q; ls /var/lib/containers/storage/overlay
    find /var/tmp /var/lib/shoal /run/shoal-agent -type f '(' -size +500k -o -name auth.json ')'`);

const first = await push(await buildImage({ version: '1' }), '1');
const second = await push(await buildImage({ version: '2' }), '2');
const large = await push(await largeImage(t.testdir()), 'large');

await t.test('an image is pulled with a password and a private authority', async (t) => {
  await cluster.apply(spec(first), 'first');
  t.equal(await version(), '1');
  t.notMatch(await agentLog(), registry.password);
});

await t.test(
  'a failed pull names its cause, and leaves the container and the disk as they were',
  async (t) => {
    const before = await traces();
    const cases: [string, RegExp][] = [
      [spec(`${registry.address}/web@sha256:${'0'.repeat(64)}`), /the registry doesn't have it/],
      [spec(second, 'wrong'), /the registry refused the login/],
      [
        spec(await push(await buildImage({ version: '2', architecture: 's390x' }), 'other')),
        /is built for linux\/s390x/,
      ],
      [spec(large), /not enough disk space for image/],
    ];
    for (const [text, message] of cases) {
      const { stdout, stderr } = await cluster.apply(text, 'bad input', { check: false });
      t.match(stdout + stderr, message);
      t.equal(await traces(), before, String(message));
    }
  },
);

await t.test(
  'a download that is cut short is retried, and a newer revision ends one that hangs',
  async (t) => {
    const host = lab.host('registry');
    await host.exec(`systemd-run socat TCP-LISTEN:5001,fork TCP:localhost:5000,readbytes=30000
    systemd-run socat TCP-LISTEN:5002,fork OPEN:/dev/null,ignoreeof`);
    const start = async (port: number) => {
      await controller.write('/root/next.yaml', spec(large.replace(':5000', `:${port}`)));
      await cluster.shoal(['apply', '/root/next.yaml', '--yes', '--detach', '--reason', 'bad registry']);
    };
    const before = await traces();
    await start(5001);
    await lab.waitFor(async () => /retrying: .*cut short/.test(await agentLog()), {
      what: 'the retry',
      ...long,
    });
    await cluster.shoal(['rollout', 'abort', '--follow'], { ...long, check: false });
    await start(5002);
    await lab.waitFor(() => sh("pgrep -f '^podman pull .*:5002/'"), { what: 'the pull', ...long });
    t.equal(await sh('stat -c %a /run/shoal-agent/registry/auth.json'), '600');
    const began = performance.now();
    await cluster.shoal(['rollout', 'abort', '--follow'], { ...long, check: false });
    await lab.waitFor(async () => (await traces()) === before, { what: 'the end of the pull', ...long });
    t.comment(`the pull ended ${((performance.now() - began) / 1000).toFixed(1)} s after the abort`);
  },
);

await t.test('after a day, only the current and the previous image are left', async (t) => {
  await cluster.apply(spec(second), 'second');
  await cluster.apply(spec(await push(await buildImage({ version: '3' }), '3')), 'third');
  await web.copyIn((await buildImage({ version: '9', name: 'localhost/mine:1' })).file, '/root/mine.tar');
  await sh(`podman load -i /root/mine.tar; systemctl stop shoal-agent
    sed -i 's/"since":[0-9]*/"since":1/g' /var/lib/shoal/agent/converge/state.json; systemctl start shoal-agent`);
  await lab.waitFor(async () => (await images()).length === 3, { what: 'the cleanup', ...long });
  t.same(await images(), ['localhost/mine', 'localhost/shoal/web', 'localhost/shoal/web']);
  await lab.host('registry').exec('systemctl stop docker-registry');
  await cluster.apply(spec(second), 'back, without the registry');
  t.equal(await version(), '2');
});
