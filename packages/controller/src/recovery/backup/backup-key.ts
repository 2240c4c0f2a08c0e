import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { decodeLossy, ShoalError, writeFileAtomic } from '@shoal/common';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { openToRead } from './disk.js';

/** The key file's name in the controller's data directory. */
export const backupKeyFile = 'backup.key';

/** Where people find the key. */
export const keyHint = 'Use the file that "shoal backup key" wrote for that cluster: --key FILE';

/** The age key pair of a cluster's backups. */
export interface BackupKey {
  /** Decrypts. Secret. */
  readonly identity: string;
  /** Encrypts. */
  readonly recipient: string;
}

/**
 * Reads the first key in the first 64 KiB of a file or pipe. Text around it is ignored.
 * @throws ShoalError `backup-key-invalid`, `file-not-found`, `file-unreadable`
 */
export async function readBackupKey(path: string): Promise<BackupKey> {
  const file = await openToRead(path);
  try {
    const text = decodeLossy(await buffer(file.createReadStream({ end: 65_535 })));
    const [identity = ''] = /AGE-SECRET-KEY-1[0-9A-Z]+/.exec(text) ?? [];
    return { identity, recipient: await identityToRecipient(identity) };
  } catch {
    // The cause is left out, because it can quote the key.
    throw new ShoalError(
      'backup-key-invalid',
      `${path} has no valid backup key: expected a line of 74 characters that starts with AGE-SECRET-KEY-1`,
      { hint: 'Compare it with the key that you saved with "shoal backup key".' },
    );
  }
}

/** The controller's key, which is created at its first use. */
export async function ensureBackupKey(dataDir: string): Promise<BackupKey> {
  const path = join(dataDir, backupKeyFile);
  if (!existsSync(path)) await writeFileAtomic(path, `${await generateX25519Identity()}\n`);
  return readBackupKey(path);
}
