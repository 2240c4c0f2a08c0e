import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RegistryAccess } from '@shoal/common';

/**
 * Calls `use` with the flags of `podman pull` for a registry. The password is in a file that only exists
 * meanwhile: under systemd in memory, otherwise in `directory`.
 */
export async function withRegistryFlags<T>(
  host: string,
  { username, password = '', ca, insecure }: RegistryAccess,
  directory: string,
  use: (flags: readonly string[]) => Promise<T>,
): Promise<T> {
  const files = join(process.env['RUNTIME_DIRECTORY']?.split(':')[0] ?? directory, 'registry');
  const flags = insecure ? ['--tls-verify=false'] : [];
  await rm(files, { recursive: true, force: true });
  await mkdir(files, { mode: 0o700 });
  try {
    if (username) {
      const auths = { [host]: { auth: Buffer.from(`${username}:${password}`).toString('base64') } };
      await writeFile(join(files, 'auth.json'), JSON.stringify({ auths }), { mode: 0o600 });
      flags.push(`--authfile=${join(files, 'auth.json')}`);
    }
    if (ca) {
      await writeFile(join(files, 'ca.crt'), ca, { mode: 0o600 });
      flags.push(`--cert-dir=${files}`);
    }
    return await use(flags);
  } finally {
    await rm(files, { recursive: true, force: true });
  }
}
