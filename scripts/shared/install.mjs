// `npm ci` for a lock file without download addresses. npm would first fetch and parse the list of all versions of
// each package, which takes as long as the rest of the installation.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { run } from './steps.mjs';

/**
 * The lock with the usual address for each package that has a checksum but no address. npm replaces that host
 * with the configured registry, and still verifies the checksum.
 */
export function withAddresses(lock) {
  const complete = ([path, entry]) => {
    if (entry.integrity === undefined || entry.resolved !== undefined) return [path, entry];
    const name = entry.name ?? path.split('node_modules/').at(-1);
    const resolved = `https://registry.npmjs.org/${name}/-/${name.split('/').at(-1)}-${entry.version}.tgz`;
    return [path, { ...entry, resolved }];
  };
  return { ...lock, packages: Object.fromEntries(Object.entries(lock.packages).map(complete)) };
}

/** Installs exactly the packages of the lock file in `root`. Rejects with npm's output. */
export async function install(root) {
  // npm prefers this file to package-lock.json, so it must not stay.
  const file = join(root, 'npm-shrinkwrap.json');
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const cleanUp = (signal) => {
    rmSync(file, { force: true });
    for (const name of signals) process.off(name, cleanUp);
    if (signal !== undefined) process.kill(process.pid, signal);
  };
  for (const name of signals) process.on(name, cleanUp);
  try {
    const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
    writeFileSync(file, JSON.stringify(withAddresses(lock)));
    await run('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], { cwd: root });
  } finally {
    cleanUp();
  }
}
