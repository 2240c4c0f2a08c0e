import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The option that makes apt use what `setUpPrivateApt` wrote to this directory. */
export function privateAptOption(directory: string): string {
  return `--config-file=${join(directory, 'apt.conf')}`;
}

/** Gives apt package lists and caches of its own in `directory`, so that those of the host stay as they are. */
export async function setUpPrivateApt(
  directory: string,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  for (const name of ['lists', 'archives'])
    await mkdir(join(directory, name, 'partial'), { recursive: true });
  const all = {
    'Dir::State::lists': join(directory, 'lists'),
    'Dir::Cache::archives': join(directory, 'archives'),
    'Dir::Cache::pkgcache': join(directory, 'pkgcache.bin'),
    'Dir::Cache::srcpkgcache': '',
    'Acquire::Languages': 'none',
    ...settings,
  };
  // These hooks maintain the host's own caches.
  const hooks = ['Pre-Invoke', 'Post-Invoke', 'Post-Invoke-Success'].map(
    (hook) => `#clear APT::Update::${hook};\n`,
  );
  const lines = Object.entries(all).map(([key, value]) => `${key} "${value}";\n`);
  await writeFile(join(directory, 'apt.conf'), [...hooks, ...lines].join(''));
}
