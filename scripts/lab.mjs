// Makes what these lab tests start from: `node scripts/lab.mjs FILE...`, in a compiled checkout. It needs root, Debian
// and, the first time, the network. Without them it says why and exits with 77; with CI=true that is a failure.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { installPackages } from './programs/debian-packages.mjs';
import { lock } from './shared/lock.mjs';

const root = join(import.meta.dirname, '..');
const needed = [
  'systemd-container',
  'debootstrap',
  'iproute2',
  'nftables',
  'dpkg-dev',
  'e2fsprogs',
  'etcd-server',
  'etcd-client',
  'rpm',
  'createrepo-c',
  'wrk',
  'haproxy',
  'nginx',
  'libnginx-mod-stream',
  'socat',
  'prometheus',
  'victoria-metrics',
  'vde-switch',
  'vde-wirefilter',
  'bindfs',
];
const lab = (name) => import(`../test/dist/lab/${name}`);

/** What takes minutes is made here, because a test's time is limited. Keys are parts of the files' names. */
const slowParts = {
  'hosts-rpm': async () => (await lab('cluster/rpm-layer.js')).ensureRpmLayer(),
  'identity-|logs-blueprints|/postgresql/|apps-miniflux|apps-actions|/upgrade-|outage-|operate-disruptions|peer-names-postgresql':
    async () => (await lab('cluster/postgresql-layer.js')).ensurePostgresqlLayers(),
  'directory-|logs-blueprints|redis-versions|apps-actions|outage-(removed|expired|new-clients)|postgresql-removed|manual-directory|locations-nat|peer-names-directory':
    async () => (await lab('subjects/directory/directory-lab.js')).ensureDirectoryLayers(),
  'postgresql-major-upgrade': async () => (await lab('cluster/postgresql-layer.js')).ensureUpgradableLayers(),
  'postgresql-versions|postgresql-proxy': async () =>
    (await lab('cluster/postgresql-layer.js')).ensurePostgresqlLayers('trixie'),
  'redis-versions': async () =>
    (await lab('subjects/directory/directory-lab.js')).ensureDirectoryLayers('trixie'),
  'protection-|locations-local|logs-blueprints|manual-(balancers|sites)': async () =>
    (await lab('subjects/protection/protection-layer.js')).ensureProtectionLayers(),
  'outage-year|outage-identity': async () =>
    (await lab('subjects/outage/outage-aging.js')).ensureOutageLayers(),
  'outage-identity|outage-expired|outage-new-clients': () => script('programs/keycloak.mjs', '--install'),
  'deploy-(django|node|spring)|postgresql-databases|/manual/': async () =>
    (await lab('subjects/deploy/frameworks-layer.js')).ensureFrameworksLayers(),
  'manual-(hosts|monitoring|sites)': async () => (await lab('../manual/lab-testbed.js')).ensureServersLayer(),
  'postgresql-drivers': async () => {
    await (await lab('cluster/postgresql-layer.js')).ensurePostgresqlLayers();
    await (await lab('subjects/containers/containers-layer.js')).ensureContainersLayers();
    await (await lab('subjects/containers/containers-images.js')).buildImage({ version: '1' });
    await (await lab('subjects/postgresql/drivers.js')).ensureDriversLayers();
    await (await lab('subjects/postgresql/drivers.js')).ensureDriverPrograms();
  },
  'deploy-django': () => framework('django', ['python3-venv']),
  '/manual/': () => framework('python', ['python3-venv']),
  'deploy-node': () => framework('node', []),
  'deploy-spring': () => framework('spring', ['maven', 'default-jdk-headless']),
  'systems-firewall-rules': async () =>
    (await lab('subjects/systems/security-layers.js')).ensureFirewallLayers(),
  'systems-firewall\\.': async () => (await lab('machine/cloud-layer.js')).ensureCloudLayers(),
  'systems-apparmor': async () => (await lab('subjects/systems/security-layers.js')).ensureAppArmorLayers(),
  'locations-providers': () => script('programs/keycloak.mjs', '--install'),
  'locations-(tunnel|providers)|manual-sites': async () =>
    (await lab('subjects/locations/shop-scene.js')).ensureSiteLayers(),
  'requests-table': async () => (await lab('machine/base.js')).ensureBase(console.error, 'trixie'),
  'firewall-links': async () => {
    await (await lab('subjects/firewall/firewall-layer.js')).ensureStoresLayers();
    await (await lab('subjects/containers/containers-images.js')).buildImage({ version: '1' });
  },
  soak: async () => (await lab('subjects/soak/testbed.js')).ensureSoakLayers(),
  'verification-|logs-blueprints|start-limit|manual-operations': async () =>
    (await lab('subjects/verification/verification-scene.js')).ensureCaddyLayer(),
  'containers-|verification-|logs-blueprints|start-limit|systems-debian-13|postgresql-proxy|deploy-tasks|manual-sites':
    async () => (await lab('subjects/containers/containers-images.js')).buildImage({ version: '1' }),
  'routes-login|systems-proxy|edge-speed': () => script('programs/oauth2-proxy.mjs', '--install'),
  'routes-login|identity-disabled-users': async () => {
    script('programs/oauth2-proxy-release.mjs');
    await (await lab('machine/repository-layer.js')).ensureLoginLayer();
  },
  'forms-identity|routes-login|identity-disabled-users': async () =>
    (await lab('machine/repository-layer.js')).ensureIdentityLayer(),
  'alone/identity-|forms-identity|routes-login|identity-disabled-users|people-sso|systems-debian-13|apps-actions':
    () => script('programs/keycloak.mjs', '--install'),
  'systems-debian-13': async () => {
    script('programs/oauth2-proxy.mjs', '--install');
    const before = process.env.SHOAL_LAB_SUITE ?? 'bookworm';
    process.env.SHOAL_LAB_SUITE = 'trixie';
    await (await lab('subjects/directory/directory-lab.js')).ensureDirectoryLayers();
    await (await lab('subjects/protection/protection-layer.js')).ensureProtectionLayers();
    await (await lab('cluster/postgresql-layer.js')).ensurePostgresqlLayers();
    await (await lab('subjects/containers/containers-layer.js')).ensureContainersLayers();
    process.env.SHOAL_LAB_SUITE = before;
  },
  'systems-cloud-': async () => {
    const { casePackages } = await lab('subjects/systems/blueprint-cases.js');
    await (await lab('machine/cloud-layer.js')).ensureCloudLayers(casePackages);
  },
  'systems-oldest-': async () => (await lab('subjects/systems/oldest-host.js')).ensureOldestLayers(),
  'systems-.*-data[.]': async () =>
    (await lab('subjects/containers/containers-images.js')).buildImage({ version: '1' }),
  'systems-(oldest|cloud)-edge': () => script('programs/oauth2-proxy.mjs', '--install'),
  'systems-.*-identity': () => script('programs/keycloak.mjs', '--install'),
  'subjects/data/': async () => (await lab('subjects/data/backups-layer.js')).ensureBackupsLayers(),
  'data-(off-site|files|drills|restore-stores)': async () => {
    script('programs/seaweedfs.mjs', '--install');
    await (await lab('subjects/containers/containers-images.js')).buildImage({ version: '1' });
  },
  'teams-git': async () => (await lab('subjects/git/git-server.js')).ensureGitLayers(),
  'git-|/upgrade-': async () => {
    script('programs/sops.mjs', '--install');
    await (await lab('subjects/git/git-server.js')).ensureGitLayers();
  },
  'apps-gitea': async () => {
    script('programs/gitea.mjs', '--install');
    await (await lab('subjects/deploy/frameworks-layer.js')).ensureGiteaLayers();
  },
  'apps-miniflux|apps-trials|/upgrade-': () => script('programs/miniflux.mjs'),
  'upgrade-older-cluster': async () => {
    const { releasedPackages, releaseBeforeLast } = await lab('cluster/released-packages.js');
    await releasedPackages(releaseBeforeLast);
  },
  'upgrade-(last|older|return|open)|(requests|teams|engine)-upgrade|requests-drain|engine-idle|peer-names-':
    async () => (await lab('cluster/released-packages.js')).releasedPackages(),
  'operate-export|busy-collector': () => script('programs/otel-collector.mjs', '--install'),
  'calls-grpc': () => script('programs/grpc-server.mjs', '--install'),
};

await lock('prepare the lab', {
  onWait: () => console.error('Waiting while another run prepares the lab ...'),
});
const problem = missingPrerequisite();
if (problem !== undefined) {
  const inCi = process.env.CI === 'true';
  console.error(`Lab tests ${inCi ? 'failed' : 'skipped'}: ${problem}`);
  process.exit(inCi ? 1 : 77);
}
if (process.env.SHOAL_LAB_PACKAGES === undefined) script('package/lab-packages.mjs');
await (await lab('machine/base.js')).ensureBase(console.error);
for (const [names, make] of Object.entries(slowParts)) {
  if (process.argv.slice(2).some((file) => new RegExp(names).test(file))) await make();
}

function missingPrerequisite() {
  if (process.platform !== 'linux') return 'the lab runs on Linux only';
  if (process.getuid() !== 0) return 'the lab needs root: it makes namespaces, mounts and containers';
  return installPackages(needed);
}

async function framework(name, debianPackages) {
  const missing = installPackages(debianPackages);
  if (missing !== undefined) throw new Error(missing);
  await (await lab('subjects/deploy/frameworks.js')).ensureDependencies(name);
}

function script(name, ...args) {
  const stdio = ['ignore', 'ignore', 'inherit'];
  const { status } = spawnSync(process.execPath, [join('scripts', name), ...args], { cwd: root, stdio });
  if (status !== 0) process.exit(1);
}
