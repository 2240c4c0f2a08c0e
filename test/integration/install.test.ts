import { execFile } from 'node:child_process';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { startDemo, temporaryDirectory } from '../demo.js';

const root = join(import.meta.dirname, '../../..');
const network = '127.61.0';

async function npm(cwd: string, ...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('npm', [...args, '--loglevel=error'], { cwd });
  return stdout.trim();
}

/** The path of a new tarball; npm also prints what its scripts do. */
async function pack(directory: string): Promise<string> {
  const printed = await npm(root, 'pack', '--pack-destination', directory);
  return join(directory, printed.split('\n').at(-1) ?? '');
}

test('npm installs the command from a git address or a tarball, and its demo works', async (t) => {
  const directory = await temporaryDirectory(t);
  const sources = {
    'git address': () => `git+file://${root}`,
    'git address, globally': () => `git+file://${root}`,
    tarball: () => pack(directory),
  };
  for (const [name, source] of Object.entries(sources)) {
    await t.test(name, { skip: name !== 'tarball' && needs('git', 'git-clone') }, async (t) => {
      const [installed, empty] = [join(directory, name, 'installed'), join(directory, name, 'empty')];
      for (const path of [installed, empty]) await mkdir(path, { recursive: true });
      // Otherwise npm installs into a directory above that has packages.
      await writeFile(join(installed, 'package.json'), '{}');
      const [flags, modules, bin] = name.endsWith('globally')
        ? [['--global', '--prefix', installed], 'lib/node_modules', 'bin']
        : [[], 'node_modules', 'node_modules/.bin'];
      await npm(installed, 'install', ...flags, '--no-audit', '--no-fund', await source());
      const proto = await readdir(join(installed, modules, 'shoal/dist/share/proto'), {
        recursive: true,
      });
      t.ok(proto.includes('shoal/api/v1/specs.proto'), 'it has the .proto files');
      await startDemo(t, empty, network, { program: join(installed, bin, 'shoal'), flags: [] });
      const page = await fetch(`http://${network}.1:8088/`);
      t.equal(await page.text(), 'Hello from Shoal.\n');
      const console = await fetch(`http://${network}.1:9897/`);
      t.match(await console.text(), /<title>Shoal/, 'the console is there');
      t.same(await readdir(empty), ['.shoal-demo']);
    });
  }
});
