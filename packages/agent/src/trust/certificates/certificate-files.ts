import { chmod, mkdir, readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { contentHash, jwksOf, writeFileAtomic } from '@shoal/common';
import { heldNameOf } from './held-key-set.js';
import { isKeySet, type VersionedCredential } from './supply.js';

/** A file that services read. */
export interface CertificateFile {
  readonly path: string;
  readonly content: string;
  readonly mode: number;
}

/** Identifies the file of a certificate. */
export type FileName = Pick<VersionedCredential, 'name' | 'id'>;

export function pathOf(directory: string, { name, id }: FileName): string {
  return join(directory, name, `${id}.${name.startsWith(heldNameOf('')) ? 'json' : 'pem'}`);
}

/** The file of a certificate: its chain, then its key. Of signing keys: the public JWKS. It never changes. */
export function fileOf(directory: string, held: VersionedCredential): CertificateFile {
  if (isKeySet(held))
    return { path: pathOf(directory, held), content: `${jwksOf(held.keys)}\n`, mode: 0o644 };
  const content = `${held.chain.trim()}\n${held.key.trim()}\n`;
  return { path: pathOf(directory, held), content, mode: 0o600 };
}

/** The file of the cluster's CA for services. No certificate's name begins with `_`. */
export function caFileOf(directory: string, ca: string): CertificateFile {
  return { path: join(directory, '_ca.pem'), content: ca, mode: 0o644 };
}

/** Each version of the CRL has its own file, like those of a certificate. */
export function crlFileName(crl: string): FileName {
  return { name: '_crl', id: contentHash(crl).slice(0, 16) };
}

export function crlFileOf(directory: string, crl: string): CertificateFile {
  return { path: pathOf(directory, crlFileName(crl)), content: crl, mode: 0o644 };
}

/** Writes the file unless it has this content. New files get the SELinux label of their directory. */
export async function ensureFile({ path, content, mode }: CertificateFile): Promise<void> {
  if ((await readFile(path, 'utf8').catch(() => undefined)) === content) return;
  const created = await mkdir(dirname(path), { recursive: true });
  // Services that run as other users read the CA and public keys, whatever the agent's umask is.
  for (const folder of created === undefined ? [] : [created, dirname(path)]) await chmod(folder, 0o755);
  await writeFileAtomic(path, content, { mode });
}

/** The file of a version or a serial number, or what an interrupted write has left of it. */
const ownFile = /^([0-9a-f]{16}){1,2}\.(pem|json)$|^\.([0-9a-f]{16}){1,2}\.(pem|json)\.\w+\.tmp$/;

/** Deletes the files of all other certificates. Operators keep their own files in this directory too. */
export async function removeOthers(directory: string, kept: readonly FileName[]): Promise<void> {
  const paths = new Set(kept.map((name) => pathOf(directory, name)));
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const folder = join(directory, entry.name);
    for (const name of entry.isDirectory() ? await readdir(folder) : []) {
      if (ownFile.test(name) && !paths.has(join(folder, name))) await removeFile(join(folder, name));
    }
  }
}

/** Deletes the file of a certificate, and its directory if that is empty then. */
export async function removeFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await rmdir(dirname(path)).catch(() => undefined);
}
