import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from './repository.mjs';
import { debianFile, purgeScript, scriptlets } from './rpm-scripts.mjs';

const architectures = { x64: 'x86_64', arm64: 'aarch64' };

/** `shoal upgrade` needs dpkg. Without these files, agent and controller don't offer it. */
const debianOnly = [
  'DEBIAN',
  'usr/share/lintian',
  'usr/lib/shoal/upgrade.sh',
  'usr/lib/shoal/keep-package.sh',
];

/** Whether this machine can make .rpm packages. */
export function hasRpmbuild() {
  return spawnSync('rpmbuild', ['--version']).status === 0;
}

/** Makes one .rpm of the tree that a .deb was made of, and uses the tree up. Returns the package's path. */
export function buildRpm({ name, tree, version, date, out }) {
  adapt(name, tree, out);
  const rpmVersion = version.replaceAll('-', '_');
  const architecture = architectures[process.arch];
  const file = `${name}-${rpmVersion}-1.${architecture}.rpm`;
  writeFileSync(`${tree}.spec`, specOf(name, rpmVersion, tree));
  // rpmbuild gives this path to `rm -rf` unquoted. Below "My Projects", it would delete the folder "My".
  const work = mkdtempSync(join(tmpdir(), 'shoal-rpm-'));
  process.once('exit', () => rmSync(work, { recursive: true, force: true }));
  const macros = {
    _topdir: work,
    _dbpath: work,
    _rpmdir: out,
    _rpmfilename: file,
    _binary_payload: 'w9.zstdio',
    // The files stay as they are staged: nothing is stripped or added.
    __os_install_post: '%{nil}',
    debug_package: '%{nil}',
    _build_id_links: 'none',
    // The same commit makes the same package.
    _buildhost: 'shoal.invalid',
    use_source_date_epoch_as_buildtime: 1,
    clamp_mtime_to_source_date_epoch: 1,
  };
  const defines = Object.entries(macros).map(([macro, value]) => `--define=${macro} ${value}`);
  execFileSync('rpmbuild', ['-bb', '--quiet', `--target=${architecture}`, ...defines, `${tree}.spec`], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, SOURCE_DATE_EPOCH: String(date), SHOAL_TREE: tree },
  });
  return join(out, file);
}

function adapt(name, tree, out) {
  for (const path of debianOnly) rmSync(join(tree, path), { recursive: true, force: true });
  if (name === 'shoal-controller') {
    // It gives new hosts packages of its own format.
    const offered = join(tree, 'usr/share/shoal/packages');
    rmSync(offered, { recursive: true });
    for (const file of readdirSync(out).filter((one) => one.endsWith('.rpm')))
      cpSync(join(out, file), join(offered, file));
  }
  const firewall = join(root, 'deploy/rpm', `${name}.xml`);
  if (!existsSync(firewall)) return;
  cpSync(firewall, join(tree, 'usr/lib/firewalld/services', `${name}.xml`));
  writeFileSync(join(tree, 'usr/lib/shoal', `purge-${name}.sh`), purgeScript(name));
}

/** rpmbuild reads from the programs which libraries they require, and which version of glibc. */
function specOf(name, version, tree) {
  const [summary, ...description] = debianFile(name, 'control').split('\nDescription: ')[1].split('\n');
  const { license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const paths = readdirSync(tree, { recursive: true }).sort();
  return [
    `Name: ${name}`,
    `Version: ${version}`,
    'Release: 1',
    `Summary: ${summary}`,
    `License: ${license}`,
    '%global __provides_exclude_from ^/usr/',
    ...(name === 'shoal' ? [] : [`Requires: shoal >= ${version}, systemd, findutils`]),
    ...(name === 'shoal' ? [] : ['Requires(post): systemd, coreutils, grep']),
    ...(name === 'shoal-controller'
      ? ['Requires(post): shadow-utils', 'Recommends: openssh-clients', 'Recommends: git-core']
      : []),
    ...(name === 'shoal-agent' ? ['Recommends: iproute', 'Recommends: nftables'] : []),
    '%description',
    ...description.map((line) => line.replace(/^ \.?/, '')),
    '%install',
    `mkdir -p '%{buildroot}' && mv "$SHOAL_TREE"/* '%{buildroot}'`,
    ...scriptlets(name),
    '%files',
    '%defattr(-,root,root,-)',
    ...paths.flatMap((path) => fileLine(tree, path) ?? []),
    '',
  ].join('\n');
}

/** Undefined for directories that belong to the system. */
function fileLine(tree, path) {
  if (statSync(join(tree, path)).isDirectory()) return path.includes('shoal') ? `%dir "/${path}"` : undefined;
  // The controller's file gets its group once that exists.
  return path.startsWith('etc/') ? `%config(noreplace) %verify(not group) "/${path}"` : `"/${path}"`;
}
