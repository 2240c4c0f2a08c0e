import { createPublicKey } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { messageOf } from '../../base/errors/message-of.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { readJsonList } from '../../base/files/read-json-list.js';
import { sha256 } from '../../base/files/sha256.js';
import { writeFileAtomic } from '../../base/files/write-file-atomic.js';

/** The public keys whose packages this host accepts: a JSON list of PEM texts. Only root can change it. */
export const packageKeysFile = '/etc/shoal/package-keys.json';

/** For a host whose list is empty. */
export const noPackageKeyWarning =
  "No key is trusted, so Shoal doesn't check who made the packages. To change that: shoal upgrade key --help";

/** The public half of an Ed25519 key in PEM, in one spelling; undefined if the text has no such key. */
export function publicPackageKey(pem: string): string | undefined {
  try {
    const key = createPublicKey(pem);
    return key.asymmetricKeyType === 'ed25519'
      ? key.export({ type: 'spki', format: 'pem' }).toString()
      : undefined;
  } catch {
    return undefined;
  }
}

/** 16 hexadecimal digits that name a key from `publicPackageKey`. */
export function packageKeyId(publicKeyPem: string): string {
  return sha256(publicKeyPem).slice(0, 16);
}

/**
 * The trusted keys; none if the file doesn't exist.
 * @throws ShoalError `upgrade-keys-unusable`, so that a damaged list never turns the check off
 */
export async function readPackageKeys(file: string): Promise<readonly string[]> {
  const unusable = (problem: string) =>
    new ShoalError('upgrade-keys-unusable', `${file} ${problem}`, {
      hint: 'Repair the file, or delete it and run: shoal upgrade key trust FILE',
    });
  const isKey = (one: unknown): one is string => typeof one === 'string' && publicPackageKey(one) === one;
  const keys = await readJsonList(file, isKey).catch((thrown: unknown) => {
    throw unusable(`can't be read: ${messageOf(thrown)}`);
  });
  if (keys === undefined) throw unusable("isn't a list of Ed25519 public keys");
  return keys;
}

/** @throws ShoalError `upgrade-keys-unusable` */
export async function writePackageKeys(file: string, keys: readonly string[]): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o755 });
    await writeFileAtomic(file, `${JSON.stringify([...new Set(keys)], null, 2)}\n`, { mode: 0o644 });
  } catch (thrown) {
    throw new ShoalError('upgrade-keys-unusable', `${file} can't be written: ${messageOf(thrown)}`, {
      hint: 'Only root can change the trusted keys.',
    });
  }
}
