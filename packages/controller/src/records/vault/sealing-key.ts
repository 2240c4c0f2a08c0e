import { createHash, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { readIfExists, ShoalError, sealKeyBytes, writeFileAtomic } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/** The key file's name in the controller's data directory. */
export const keyFile = 'secrets.key';

/** The stored fingerprint, to recognize the key. */
interface StoredFingerprint {
  readonly fingerprint: string;
}

/** Identifies a key without revealing it. */
export function fingerprintOf(key: Buffer): string {
  return createHash('sha256').update('shoal secrets key\0').update(key).digest('hex').slice(0, 16);
}

/**
 * Reads the key that encrypts stored secrets: 32 random bytes as base64 in a separate file (mode 0600), so
 * that the store alone doesn't reveal secrets. It is created at the first start, or later while there are no
 * secrets, certificates, signing keys or secrets of settings.
 *
 * Returns an error if the file is missing or has another key than the stored secrets. The controller then
 * works, except that it can't read or set secrets.
 */
export async function openSealingKey(dataDir: string, store: Store): Promise<Buffer | ShoalError> {
  const path = join(dataDir, keyFile);
  const known = (await getJson<StoredFingerprint>(store, keys.secretsKey))?.value.fingerprint;
  const found = await readKey(path);
  const sealed = [keys.secretValues, keys.certificates, keys.keySets, keys.settingSecrets].map((prefix) =>
    store.list(prefix, { limit: 1 }),
  );
  const isEmpty = (await Promise.all(sealed)).flat().length === 0;
  if (known === undefined || isEmpty) {
    if (ShoalError.is(found)) return found;
    const key = found ?? randomBytes(sealKeyBytes);
    if (found === undefined) await writeKey(path, key);
    const fingerprint = fingerprintOf(key);
    if (known !== fingerprint) await store.transact({ writes: [putJson(keys.secretsKey, { fingerprint })] });
    return key;
  }
  if (ShoalError.is(found)) return found;
  if (found !== undefined && fingerprintOf(found) === known) return found;
  const hint = `Restore it from the backup (fingerprint ${known}) and restart the controller.`;
  return found === undefined
    ? new ShoalError('secrets-key-missing', `${path} is missing`, { hint })
    : new ShoalError('secrets-key-wrong', `${path} isn't the key that the secrets were encrypted with`, {
        hint,
      });
}

/** Writes a key file that only its owner can read. */
export async function writeKey(path: string, key: Buffer): Promise<void> {
  await writeFileAtomic(path, `${key.toString('base64')}\n`, { mode: 0o600 });
}

/** Reads a key file. Undefined: it is missing. An error: it is damaged. */
export async function readKey(path: string): Promise<Buffer | ShoalError | undefined> {
  const text = await readIfExists(path);
  if (text === undefined) return undefined;
  const key = Buffer.from(text.trim(), 'base64');
  if (key.length === sealKeyBytes) return key;
  return new ShoalError(
    'secrets-key-damaged',
    `${path} is damaged: expected ${sealKeyBytes} bytes as base64`,
    {
      hint: 'Restore it from the backup and restart the controller.',
    },
  );
}

/** @throws ShoalError `secrets-key-missing`, `secrets-key-damaged` */
export async function requireSealingKey(dataDir: string): Promise<Buffer> {
  const path = join(dataDir, keyFile);
  const key = await readKey(path);
  if (Buffer.isBuffer(key)) return key;
  throw (
    key ??
    new ShoalError('secrets-key-missing', `${path} is missing`, {
      hint: 'Check dataDir in controller.yaml, or copy the file from another controller.',
    })
  );
}
