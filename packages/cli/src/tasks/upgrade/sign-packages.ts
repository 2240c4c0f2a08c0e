import { createPrivateKey } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf, publicPackageKey, ShoalError, signPackage, writeFileAtomic } from '@shoal/common';
import { readKeyText } from '../license/files.js';
import { signatureFile, withoutSignatures } from './signature-files.js';
import { copyChecked } from './stage-packages.js';

/** Checks packages and writes their signatures next to them, replacing earlier ones. Returns those files. */
export async function signPackages(files: readonly string[], keyFiles: readonly string[]): Promise<string[]> {
  const keys = await Promise.all(keyFiles.map(readPrivateKey));
  const scratch = await mkdtemp(join(tmpdir(), 'shoal-sign-'));
  const signed = new Map<string, string>();
  try {
    for (const file of withoutSignatures(files))
      signed.set(
        signatureFile(file),
        `${JSON.stringify(signPackage(await copyChecked(file, scratch), keys))}\n`,
      );
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  for (const [path, text] of signed) {
    await writeFileAtomic(path, text, { mode: 0o644 }).catch((thrown: unknown) => {
      throw new ShoalError('file-unwritable', `${path} can't be written: ${messageOf(thrown)}`);
    });
  }
  return [...signed.keys()];
}

async function readPrivateKey(file: string): Promise<string> {
  const text = (await readKeyText(file)).trim();
  try {
    createPrivateKey(text);
    if (publicPackageKey(text) !== undefined) return text;
  } catch {
    // Reported below, without the file's content.
  }
  throw new ShoalError(
    'argument-invalid',
    `${file} isn't an Ed25519 private key in PEM without a passphrase`,
    {
      hint: 'Create one: shoal upgrade key create FILE',
    },
  );
}
