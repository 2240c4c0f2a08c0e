import { createHash } from 'node:crypto';
import { chmodSync, mkdtempSync, readFileSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, cached } from './base.js';
import { run } from './command.js';
import { createLab, type Host } from './lab.js';
import { onExit } from './on-exit.js';

const repository = join(import.meta.dirname, '../../../..');
/** The lab's hosts have these, but Debian's smallest installation doesn't. */
const extras = ['ca-certificates', 'curl', 'iproute2', 'iputils-ping', 'openssl', 'procps'];

/** A host without network, with Node, an ordinary user, and an npm cache filled from the lock file. */
export interface BareHost {
  readonly host: Host;
  /** Copies a clean clone of the newest commit to this folder in the user's home. */
  clone(folder: string): Promise<void>;
  /** The command line that runs a script as the user, in the home directory. */
  asUser(script: string): string[];
  destroy(): Promise<void>;
}

/** Starts the host. Its Node and npm are this machine's, so they may need no library but those of Node's own builds. */
export async function createBareHost(): Promise<BareHost> {
  const clone = mkdtempSync(join(cacheDirectory(), 'clone-'));
  const removeClone = onExit(() => rmSync(clone, { recursive: true, force: true }));
  chmodSync(clone, 0o755);
  await run(['git', 'clone', '--quiet', '--depth=1', `file://${repository}`, clone], { timeoutMs: 120_000 });
  const output = async (...argv: string[]): Promise<string> => (await run(argv)).stdout.trim();
  const npm = join(realpathSync(await output('sh', '-c', 'command -v npm')), '../..');
  const binds = { '/mnt/clone': clone, '/mnt/npm-cache': await ensureNpmCache(clone), '/opt/npm': npm };
  const lab = await createLab({
    hosts: ['bare'],
    binds: { ...binds, '/usr/local/bin/node': process.execPath },
  });
  const host = lab.host('bare');
  await host.install('libatomic1');
  await host.exec(['apt-get', '-q', '-y', 'purge', '--autoremove', ...extras], { timeoutMs: 120_000 });
  await host.exec('ln -s /opt/npm/bin/npm-cli.js /usr/local/bin/npm && useradd --create-home dev');
  const environment = ['HOME=/home/dev', 'USER=dev', 'PATH=/usr/local/bin:/usr/bin:/bin'];
  const setUser = ['setpriv', '--reuid=dev', '--regid=dev', '--init-groups', 'env', '--chdir=/home/dev'];
  const asUser = (script: string): string[] => [...setUser, ...environment, 'sh', '-ec', script];
  const copy = (from: string, to: string) =>
    host.exec(asUser(`cp -R ${from} '${to}'`), { timeoutMs: 120_000 });
  await copy('/mnt/npm-cache', '.npm');
  // The cache is keyed by the registry's address.
  const registry = await output('npm', 'config', 'get', 'registry');
  await host.write('/home/dev/.npmrc', `offline=true\nupdate-notifier=false\nregistry=${registry}\n`);
  return {
    host,
    asUser,
    clone: async (folder) => void (await copy('/mnt/clone', folder)),
    async destroy() {
      await lab.destroy();
      removeClone();
    },
  };
}

/** What `npm ci` downloads for a clone. */
function ensureNpmCache(clone: string): Promise<string> {
  const lock = readFileSync(join(clone, 'package-lock.json'));
  return cached(`npm-${createHash('sha256').update(lock).digest('hex').slice(0, 12)}`, async (cache) => {
    const flags = ['--ignore-scripts', '--no-audit', '--no-fund', `--cache=${cache}.partial`];
    await run(['sh', '-c', 'cd "$0" && exec npm ci "$@"', clone, ...flags], { timeoutMs: 600_000 });
    await run(['git', '-C', clone, 'clean', '-qfdx'], { timeoutMs: 120_000 });
    await run(['chmod', '-R', 'a+rX', `${cache}.partial`]);
    renameSync(`${cache}.partial`, cache);
  });
}
