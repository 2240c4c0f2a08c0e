import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { chmod, mkdir, mkdtemp, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import {
  checkSignatures,
  diskError,
  mostPackageBytes,
  packageFileName,
  plainText,
  readStagedPackages,
  ShoalError,
  type StagedPackage,
  stagedIndex,
  writeFileAtomic,
} from '@shoal/common';
import { readSignature, withoutSignatures } from './signature-files.js';

const shoalPackage = /^(shoal|shoal-agent|shoal-controller) (\d+\.\d+\.\d+[A-Za-z0-9.+~-]*) ([a-z0-9]+)$/;

/**
 * Checks package files and copies them to the directory that the controller reads. They are added to staged
 * packages of the same version, and replace those of another one. If one is refused, nothing changes.
 *
 * @param trusted - if there are keys, one of them must have signed each file
 * @returns all staged packages
 */
export async function stagePackages(
  files: readonly string[],
  directory: string,
  trusted: readonly string[] = [],
): Promise<readonly StagedPackage[]> {
  try {
    await mkdir(directory, { recursive: true });
    await chmod(directory, 0o755);
    const incoming = await mkdtemp(join(directory, 'incoming-'));
    try {
      const added = new Map<string, StagedPackage>();
      for (const file of withoutSignatures(files)) {
        const one = await copyChecked(file, incoming);
        const signature = await readSignature(file);
        added.set(packageFileName(one), { ...one, ...(signature && { signature }) });
      }
      checkSignatures([...added.values()], trusted);
      return await publish(added, incoming, directory);
    } finally {
      await rm(incoming, { recursive: true, force: true });
    }
  } catch (error) {
    throw diskError(error, stagedIndex(directory));
  }
}

async function publish(
  added: ReadonlyMap<string, StagedPackage>,
  incoming: string,
  directory: string,
): Promise<readonly StagedPackage[]> {
  const versions = new Set([...added.values()].map(({ version }) => version));
  if (versions.size > 1) {
    throw new ShoalError(
      'upgrade-package-invalid',
      `The packages have different versions: ${[...versions].join(', ')}`,
      {
        hint: 'Name the files of one version only.',
      },
    );
  }
  const before = await readStagedPackages(directory).catch(() => []);
  const kept = before.filter((one) => versions.has(one.version) && !added.has(packageFileName(one)));
  const packages = [...kept, ...added.values()];
  for (const name of added.keys()) await rename(join(incoming, name), join(directory, name));
  await writeFileAtomic(stagedIndex(directory), JSON.stringify(packages), { mode: 0o644 });
  const needed = new Set([basename(stagedIndex(directory)), ...packages.map(packageFileName)]);
  for (const name of await readdir(directory)) {
    if (!needed.has(name)) await rm(join(directory, name), { recursive: true, force: true });
  }
  return packages;
}

/** Checks the copy, because the original could still change. */
export async function copyChecked(file: string, incoming: string): Promise<StagedPackage> {
  const found = await stat(file).catch(() => undefined);
  if (found === undefined) throw new ShoalError('file-not-found', `No such file: ${file}`);
  if (!found.isFile()) throw invalid(file, "isn't a regular file");
  if (file.endsWith('.rpm')) {
    throw new ShoalError('upgrade-package-invalid', `${file}: shoal upgrade only installs Debian packages`, {
      hint: 'Copy the .rpm files to each host that needs them, and run there: dnf upgrade ./shoal-*.rpm',
    });
  }
  if (found.size > mostPackageBytes) throw new ShoalError('file-too-large', `${file} is larger than 1 GiB`);
  const copy = join(incoming, 'package.deb');
  const hash = createHash('sha256');
  const target = await open(copy, 'wx');
  try {
    for await (const chunk of createReadStream(file)) {
      hash.update(chunk as Buffer);
      await target.appendFile(chunk as Buffer);
    }
    await target.chmod(0o644);
    await target.sync();
  } finally {
    await target.close();
  }
  const one = { ...(await identify(copy, file)), bytes: (await stat(copy)).size, sha256: hash.digest('hex') };
  await rename(copy, join(incoming, packageFileName(one)));
  return one;
}

async function identify(copy: string, file: string): Promise<Omit<StagedPackage, 'bytes' | 'sha256'>> {
  const dpkgDeb = (problem: string, ...args: string[]) =>
    promisify(execFile)('dpkg-deb', [...args, copy]).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw invalid(file, problem);
      throw new ShoalError(
        'upgrade-impossible',
        "dpkg-deb isn't installed. It is needed to check the packages",
      );
    });
  const format = `--showformat=\${Package} \${Version} \${Architecture}`;
  const { stdout } = await dpkgDeb("isn't a Debian package", '--show', format);
  const [, name, version = '', architecture = ''] = shoalPackage.exec(stdout) ?? [];
  if (name === undefined) throw invalid(file, `isn't a package of Shoal, but "${plainText(stdout)}"`);
  await dpkgDeb('is incomplete or damaged', '--contents');
  return { name, version: version.replace('~', '-'), architecture };
}

function invalid(file: string, problem: string): ShoalError {
  return new ShoalError('upgrade-package-invalid', `${file} ${problem}`, {
    hint: 'Expected the complete .deb files of shoal, shoal-agent and shoal-controller. Nothing was changed.',
  });
}
