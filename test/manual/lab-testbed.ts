import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster } from '../lab/cluster/cluster.js';
import { ensureInstalledLayer } from '../lab/cluster/installed-layer.js';
import type { Host } from '../lab/machine/host.js';
import { onExit } from '../lab/machine/on-exit.js';
import { ensureRepositoryLayer } from '../lab/machine/repository-layer.js';
import { publish, repositoryMount, repositorySources } from '../lab/machine/security-repository.js';
import { sharedBackups } from '../lab/machine/shared-backups.js';
import { useSmallDisk } from '../lab/machine/small-disk.js';
import { createOperator, enableSsh, trustHosts } from '../lab/machine/ssh.js';
import { buildImage } from '../lab/subjects/containers/containers-images.js';
import { ensureContainersLayers } from '../lab/subjects/containers/containers-layer.js';
import { ensureDependencies } from '../lab/subjects/deploy/frameworks.js';
import { ensureFrameworksLayers } from '../lab/subjects/deploy/frameworks-layer.js';
import { ensureDirectoryLayers } from '../lab/subjects/directory/directory-lab.js';
import { ensureSiteLayers } from '../lab/subjects/locations/shop-scene.js';
import { ensureProtectionLayers } from '../lab/subjects/protection/protection-layer.js';
import { ensureCaddyLayer } from '../lab/subjects/verification/verification-scene.js';
import { root } from '../runner/repository.js';
import type { Testbed } from './follow.js';
import type { Scene } from './scene.js';

/** The network of the manual's examples. */
const shownNetwork = '10.0.0.';

const layersWith: Record<Scene['packages'], () => Promise<string>> = {
  frameworks: ensureFrameworksLayers,
  sites: ensureSiteLayers,
  directory: async () => (await ensureDirectoryLayers()).installed,
  protection: async () => (await ensureProtectionLayers()).installed,
  caddy: ensureCaddyLayer,
  containers: async () => (await ensureContainersLayers()).installed,
  servers: ensureServersLayer,
};

/** The repository has programs that readers run beside Shoal. The controller's host gets it too. */
export function ensureServersLayer(): Promise<string> {
  return ensureRepositoryLayer('servers', [
    'bind9',
    'bind9-dnsutils',
    'python3-dnspython',
    'prometheus',
    'tinyproxy',
    'ufw',
  ]);
}

/** Real hosts, which end with this process. The page's `.example` names point to the first node. */
export async function labTestbed(scene: Scene, page: string): Promise<Testbed> {
  const { nodes, spares, ssh, smallDisk, outdated, license, packages } = scene;
  const sites = new Map(nodes.map((node) => node.split('@') as [string, string | undefined]));
  const layers = await layersWith[packages]();
  const {
    lab,
    controller,
    nodes: hosts,
  } = await createCluster({
    nodes: [...sites.keys()],
    spares,
    layers: {
      ...Object.fromEntries([...sites.keys(), ...spares].map((name) => [name, layers])),
      ...(packages === 'servers' && { controller: await ensureInstalledLayer(['shoal'], layers) }),
    },
    containers: packages === 'containers',
    binds: {
      '/opt/repository': root,
      '/etc/xdg/pip': await ensureDependencies('python'),
      ...(outdated.length > 0 && { [repositoryMount]: await exampleUpdates() }),
    },
    shared: { '/mnt/backups': sharedBackups() },
    license: license ? {} : null,
    async prepare(host) {
      const site = `[Service]\nEnvironment=SHOAL_AGENT_NODE_SITE=${sites.get(host.name) ?? 'default'}\n`;
      await host.write('/etc/systemd/system/shoal-agent.service.d/site.conf', site);
    },
  });
  for (const host of smallDisk.map(lab.host)) await useSmallDisk(host, 'agent');
  for (const host of outdated.map(lab.host)) {
    await host.write('/etc/apt/sources.list.d/updates.list', repositorySources);
    await host.exec(`dpkg -i ${repositoryMount}/pool/lab/*.deb`);
  }
  if (ssh.length > 0) {
    await enableSsh(ssh.map(lab.host), { publicKey: await createOperator(controller) });
    await trustHosts(controller, ssh.map(lab.host));
  }
  if (packages === 'containers') {
    const { file } = await buildImage({ version: '1.4', name: 'registry.example/team/app:1.4' });
    await controller.copyIn(file, '/root/app.tar');
  }
  const names = [...new Set(page.match(/\b[\w.-]+\.example\b/g))];
  await controller.exec(`echo ${hosts[0]?.address} ${names.join(' ')} >> /etc/hosts`);
  return {
    ...testbedOn(controller),
    nodes: Object.fromEntries(lab.hosts.map((host) => [host.name, testbedOn(host)])),
  };
}

/** The directory of a repository with `libexample`, and a security update for it. */
async function exampleUpdates(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-updates-'));
  onExit(() => rmSync(directory, { recursive: true, force: true }));
  chmodSync(directory, 0o755);
  await publish(directory, 'lab', [{ name: 'libexample', version: '1' }]);
  await publish(directory, 'lab-security', [{ name: 'libexample', version: '2' }]);
  return directory;
}

/** Runs commands on a host of the lab, with the lab's network in place of the manual's. */
export function testbedOn(host: Host): Testbed {
  const network = host.address.replace(/\d+$/, '');
  return {
    async exec(script) {
      const command = [
        'env',
        'HOME=/root',
        'REPOSITORY=/opt/repository',
        'bash',
        '-c',
        script.replaceAll(shownNetwork, network),
      ];
      const { code, stdout } = await host.exec(command, { check: false, timeoutMs: 600_000 });
      return { code, stdout: stdout.replaceAll(network, shownNetwork) };
    },
  };
}
