// The Keycloak that tests log in to: `node scripts/programs/keycloak.mjs [--install]`. Prints JSON: `home` is the newest version,
// unpacked, `mirror` a Maven repository with the archives of three versions, and `checksums` their SHA-256. The first run
// downloads them with Maven into the lab's cache. With --install, Java and Maven are installed from Debian if needed.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { installPackages } from './debian-packages.mjs';

const checksums = {
  '26.6.4': '386b566bbea05527226e275c43e5cf6f218896ad2441ac4be5c39f1226772e8f',
  '26.7.0': 'f771df0aa1e4820f57d56f7d6d015beb6415487b43f8de7e5a6d48f8a7fe118a',
  '26.7.3': '77657f30b7e90d70f727712ce1c967f430fd6a5e9f458d32d8c6df0635345f47',
};
const newer = Object.keys(checksums).at(-1);
const cache = resolve(process.env.SHOAL_LAB_CACHE ?? join(import.meta.dirname, '../../.lab'));
const home = join(cache, `keycloak-${newer}`);
const mirror = join(cache, 'keycloak-mirror');
const archiveOf = (version) =>
  join(mirror, 'org/keycloak/keycloak-quarkus-dist', version, `keycloak-quarkus-dist-${version}.tar.gz`);

const { values: flags } = parseArgs({ options: { install: { type: 'boolean', default: false } } });

try {
  need('java', 'default-jre-headless');
  for (const version of Object.keys(checksums))
    if (!existsSync(archiveOf(version)))
      await make(archiveOf(version), (work) => checked(version, download(version, work)));
  if (!existsSync(home)) await make(home, unpack);
  console.log(JSON.stringify({ home, mirror, checksums }));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function need(command, debianPackage) {
  if (spawnSync(command, ['--version']).status === 0) return;
  const problem = flags.install ? installPackages([debianPackage]) : `apt-get install ${debianPackage}`;
  if (problem !== undefined) throw new Error(`Keycloak needs ${command}: ${problem}`);
}

/** Moves what `produce` made in a temporary directory to `path`. */
async function make(path, produce) {
  mkdirSync(dirname(path), { recursive: true });
  const work = mkdtempSync(`${path}.`);
  try {
    renameSync(await produce(work), path);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function unpack(directory) {
  execFileSync('tar', ['-xzf', archiveOf(newer), '--no-same-owner', '-C', directory]);
  return join(directory, `keycloak-${newer}`);
}

async function checked(version, archive) {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(archive)) hash.update(chunk);
  const found = hash.digest('hex');
  if (found !== checksums[version])
    throw new Error(`Keycloak ${version}: expected SHA-256 ${checksums[version]}, found ${found}`);
  return archive;
}

function download(version, directory) {
  need('mvn', 'maven');
  console.error(`Downloading Keycloak ${version} ...`);
  const args = [
    '--batch-mode',
    '--quiet',
    'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy',
    `-Dartifact=org.keycloak:keycloak-quarkus-dist:${version}:tar.gz`,
    `-DoutputDirectory=${directory}`,
  ];
  const env = { ...process.env, MAVEN_OPTS: `-XX:TieredStopAtLevel=1 ${process.env.MAVEN_OPTS ?? ''}` };
  const { status, stdout, stderr } = spawnSync('mvn', args, { cwd: directory, env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`Maven couldn't download Keycloak ${version}:\n${stdout}${stderr}`);
  return join(directory, `keycloak-quarkus-dist-${version}.tar.gz`);
}
