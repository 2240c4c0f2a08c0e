import { existsSync, readFileSync } from 'node:fs';
import t from 'tap';
import { createLab } from '../../machine/lab.js';
import { buildImage, type ServiceAnswer } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

// podman on the lab's hosts: archives, a registry, networks, limits and a power cut.

const { installed } = await ensureContainersLayers();
const lab = await createLab({ hosts: ['web'], layers: { web: installed }, containers: true });
t.teardown(() => lab.destroy());
const web = lab.host('web');
const slow = { timeoutMs: 120_000 };

/** Runs podman in a mount namespace of its own, as the agent does. */
async function podman(...args: string[]): Promise<void> {
  await web.exec(['systemd-run', '--wait', '--pipe', '-p', 'ProtectKernelLogs=yes', 'podman', ...args], slow);
}

async function startUnit(name: string, args: string, settings = ''): Promise<void> {
  const command = `podman run --name ${name} --replace --rm -d --cgroups=split --sdnotify=conmon --pull=never ${args}`;
  const service = `Type=notify\nNotifyAccess=all\nDelegate=yes\nKillMode=mixed\nExecStart=${command}\n${settings}`;
  await web.write(
    `/etc/systemd/system/${name}.service`,
    `[Service]\n${service}\n[Install]\nWantedBy=multi-user.target\n`,
  );
  await web.exec(['systemctl', 'enable', '--now', name], slow);
}

async function versionAt(port: number): Promise<string> {
  const { body } = await lab.waitFor(() => lab.fetch(`http://${web.address}:${port}/`), {
    what: `port ${port}`,
    ...slow,
  });
  return (JSON.parse(body) as ServiceAnswer).version;
}

async function property(unit: string, name: string): Promise<string> {
  return (await web.exec(['systemctl', 'show', '--value', '-p', name, unit])).stdout.trim();
}

t.test('images from archives and from a registry run, also after a power cut', async (t) => {
  const first = await buildImage({ version: '1', format: 'oci-archive' });
  await web.copyIn(first.file, '/root/image.tar');
  await podman('load', '--input=/root/image.tar');
  const registry = await startRegistry(web);
  const { name } = await registry.push(await buildImage({ version: '2' }), 'web:2');
  await web.write('/root/trusted/ca.crt', registry.ca);
  await t.rejects(podman('pull', '--cert-dir=/root/trusted', name), /authentication required/);
  await podman('pull', '--cert-dir=/root/trusted', `--creds=${registry.username}:${registry.password}`, name);
  await startUnit('first', `--network=host ${first.id}`);
  await startUnit('second', `--publish=8081:8080 ${name}`);
  t.same([await versionAt(8080), await versionAt(8081)], ['1', '2']);
  t.match((await web.exec('podman info', slow)).stdout, 'graphDriverName: overlay');
  t.equal((await web.exec('podman exec first echo hello', slow)).stdout, 'hello\n');
  await web.powerCut();
  await web.boot();
  t.same([await versionAt(8080), await versionAt(8081)], ['1', '2']);
});

t.test("a unit's limits apply to its container", async (t) => {
  await startUnit('forks', '--network=none localhost/web:1 -mode fork', 'TasksMax=64');
  await lab.waitFor(async () => (await property('forks', 'TasksCurrent')) === '64', {
    what: 'the limit',
    ...slow,
  });
  await startUnit('eats', '--network=none localhost/web:1 -mode eat', 'MemoryMax=100M');
  await lab.waitFor(async () => (await property('eats', 'ActiveState')) === 'failed', {
    what: 'the kill',
    ...slow,
  });
  t.equal(await property('eats', 'ExecMainStatus'), '137');
});

t.test('no cgroup is left', async (t) => {
  const [, id] = web.namespace.split('-');
  const { controllers } = JSON.parse(readFileSync(`/run/shoal-lab/${id}.json`, 'utf8')) as {
    controllers: string[];
  };
  await lab.destroy();
  t.same([`/sys/fs/cgroup/shoal-lab-${id}`, ...controllers].filter(existsSync), []);
});
