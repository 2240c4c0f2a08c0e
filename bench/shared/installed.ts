import { copyFile, mkdir, mkdtemp, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root: string = fileURLToPath(new URL('../../..', import.meta.url));

/** A new directory below node_modules, where the controller's bundle finds lmdb. */
export async function installDirectory(): Promise<string> {
  const cache = join(root, 'node_modules/.cache/shoal');
  await mkdir(cache, { recursive: true });
  return mkdtemp(join(cache, 'installed-'));
}

/** The Node.js that the packages contain. */
export async function packagedNode(): Promise<string> {
  const runtime = (await import(`${root}scripts/package/node-runtime.mjs`)) as { packagedNode(): string };
  return join(runtime.packagedNode(), 'bin/node');
}

/** The files of the Debian packages, bundles and wrapper alike, where the wrapper finds them. Returns the wrapper: what a user's host runs. */
export async function installInto(directory: string, node: string): Promise<string> {
  const { addStarter, bundleProgram } = (await import(`${root}scripts/package/program.mjs`)) as {
    addStarter(directory: string, node: string): void;
    bundleProgram(directory: string): Promise<unknown>;
  };
  await bundleProgram(directory);
  await rename(join(directory, 'shoal.cjs'), join(directory, 'shoal-program.cjs'));
  addStarter(directory, node);
  // The program reads it there.
  const licenseKeys = 'trusted-license-keys.json';
  await copyFile(join(root, 'packages/common', licenseKeys), join(directory, licenseKeys));
  await symlink(node, join(directory, 'node'));
  const packaged = await readFile(join(root, 'deploy/debian/shoal/shoal.sh'), 'utf8');
  const wrapper = packaged.replace(/^library=.*$/m, `library='${directory}'`);
  if (wrapper === packaged) throw new Error('deploy/debian/shoal/shoal.sh has no line "library=..."');
  const command = join(directory, 'shoal');
  await writeFile(command, wrapper, { mode: 0o755 });
  return command;
}
