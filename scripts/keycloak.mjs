// The Keycloak that tests log in to: `node scripts/keycloak.mjs [--install]`. Prints its directory as JSON, {"home"}.
// The first run downloads it with Maven, checks its hash, and unpacks it into the lab's cache. With --install, Java
// and Maven are installed from Debian if they are missing.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { installPackages } from './debian-packages.mjs';

const version = '26.7.3';
const sha256 = '77657f30b7e90d70f727712ce1c967f430fd6a5e9f458d32d8c6df0635345f47';
const cache = resolve(process.env.SHOAL_LAB_CACHE ?? join(import.meta.dirname, '../.lab'));
const home = join(cache, `keycloak-${version}`);

const { values: flags } = parseArgs({ options: { install: { type: 'boolean', default: false } } });

try {
  need('java', 'default-jre-headless');
  if (!existsSync(home)) await unpack();
  console.log(JSON.stringify({ home }));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function need(command, debianPackage) {
  if (spawnSync(command, ['--version']).status === 0) return;
  const problem = flags.install ? installPackages([debianPackage]) : `apt-get install ${debianPackage}`;
  if (problem !== undefined) throw new Error(`Keycloak needs ${command}: ${problem}`);
}

async function unpack() {
  need('mvn', 'maven');
  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${home}.`);
  try {
    const archive = download(work);
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(archive)) hash.update(chunk);
    const found = hash.digest('hex');
    if (found !== sha256) throw new Error(`Keycloak ${version}: expected SHA-256 ${sha256}, found ${found}`);
    execFileSync('tar', ['-xzf', archive, '--no-same-owner', '-C', work]);
    renameSync(join(work, `keycloak-${version}`), home);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function download(directory) {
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
