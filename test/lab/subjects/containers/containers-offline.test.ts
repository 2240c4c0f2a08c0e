import type { ImageView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';
import { buildImage, type ImageOptions, type ServiceAnswer } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';

// An image archive on three hosts without any package source; damaged, foreign and huge archives.

const name = 'registry.invalid/team/app:1.4';
const spec = (nodes: string, image = name) => `cluster: shoal
services:
  app: { blueprint: container, nodes: [${nodes}], params: { image: "${image}", port: 8080, healthPath: /healthz } }
`;
const long = { timeoutMs: 600_000 };
const mayFail = { ...long, check: false };

const { bare } = await ensureContainersLayers();
const layers = { controller: await ensureInstalledLayer(['shoal'], bare) };
const cluster = await createCluster({ containers: true, layers });
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller, nodes } = cluster;
const node = lab.host('node1');
for (const host of nodes) await host.exec('rm -r /opt/debs; : > /etc/apt/sources.list');

async function versionOn({ address }: Host): Promise<string> {
  return (JSON.parse((await lab.fetch(`http://${address}:8080/`)).body) as ServiceAnswer).version;
}

async function add(options: ImageOptions, ...flags: string[]): Promise<ImageView> {
  await controller.copyIn((await buildImage({ name, ...options })).file, '/root/next.tar');
  const { stdout } = await controller.exec(
    `gzip -1c /root/next.tar | shoal image add - --json ${flags.join(' ')}`,
    long,
  );
  return JSON.parse(stdout)[0];
}

async function refusal(text: string): Promise<string> {
  const { stdout, stderr } = await cluster.apply(text, 'bad input', mayFail);
  return stdout + stderr;
}

await t.test('an archive on the controller runs on three hosts without any package source', async (t) => {
  await controller.copyIn((await buildImage({ version: '1', name })).file, '/root/app.tar');
  await controller.write('/root/cluster.yaml', spec('node1, node2, node3'));
  const commands = procedure(
    'From an archive',
    {},
    'guides/images.md',
  )('image add')
    .trim()
    .split('\n')
    .slice(1);
  const seconds: string[] = [];
  for (const command of commands) {
    const began = performance.now();
    await controller.exec(`cd /root; ${command}`, long);
    seconds.push(`${command}: ${((performance.now() - began) / 1000).toFixed(1)} s`);
  }
  t.comment(seconds.join('; '));
  t.same(await Promise.all(nodes.map(versionOn)), ['1', '1', '1']);
  t.match((await cluster.shoal(['image', 'ls'])).stdout, /app:1.4 +\w+ +\w{12} .* app\n/);
  t.equal(
    (await node.exec('find /var/lib/shoal /var/tmp -type f -size +1M')).stdout,
    '',
    'no download is left',
  );
  t.match((await cluster.shoal(['image', 'rm', name], mayFail)).stderr, /Revision 1 uses .*, for app/);
});

await t.test('an archive for another architecture is refused', async (t) => {
  await add({ version: '2', architecture: 's390x' }, '--name', 'localhost/other:1');
  t.match(
    await refusal(spec('node1, node2, node3', 'localhost/other:1')),
    /has no variant for \w+ .* it has s390x/,
  );
});

await t.test("an archive that was cut short on the controller's disk is refused", async (t) => {
  const { sha256 } = await add({ version: '2', format: 'oci-archive' });
  await controller.exec(`truncate -s 1M /var/lib/shoal/repository/images/${sha256}.tar`);
  t.match(await refusal(spec('node1, node2, node3')), 'is cut short or damaged. Add it again');
  t.equal(await versionOn(node), '1');
});

await t.test('an image of 20 GB is refused before its download', async (t) => {
  await add({ version: '2', format: 'oci-archive' });
  await controller.exec(
    `sed -i 's/"unpackedBytes": [0-9]*/"unpackedBytes": 20000000000/' /var/lib/shoal/repository/images/*.json`,
  );
  for (const host of nodes)
    await host.exec('cd /var/lib/shoal/agent/converge; mkdir images; mount -t tmpfs -o size=1G small images');
  t.match(
    await refusal(spec('node1, node2, node3')),
    /not enough disk space .* needs 18.6 GiB while it is loaded/,
  );
  for (const host of nodes) await host.exec('umount /var/lib/shoal/agent/converge/images');
  t.equal(await versionOn(node), '1');
});

await t.test("a new image under the same name is undone without the controller's old archive", async (t) => {
  await cluster.shoal(['image', 'rm', '--force', name]);
  await add({ version: '3', environment: { MODE: 'exit' } });
  t.match(await refusal(spec('node1, node2, node3')), /stored as localhost\/shoal\/team\/app/);
  t.same(await Promise.all(nodes.map(versionOn)), ['1', '1', '1']);
});
