import { createKeyAndCsr, jsonObject, type KeyAndCsr, readIfExists } from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { removeMirrored, writeMirrored } from '../../host/mirrored-file.js';

/**
 * The key for the enrollment, which stays the same until the node has an identity. It is saved before the
 * controller is asked. So a full disk doesn't use up the token, and if the answer is lost, the controller
 * recognizes the repeated request.
 *
 * @throws ShoalError `resource_exhausted` on a full disk
 */
export async function pendingKey(dataDir: string): Promise<KeyAndCsr> {
  const known = await readPendingKey(dataDir);
  if (known !== undefined) return known;
  const fresh = await createKeyAndCsr();
  await writeMirrored(pathOf(dataDir), fresh);
  return fresh;
}

/** Call this when the identity is saved: the next enrollment uses a new key. */
export async function clearPendingKey(dataDir: string): Promise<void> {
  await removeMirrored(pathOf(dataDir));
}

async function readPendingKey(dataDir: string): Promise<KeyAndCsr | undefined> {
  const text = await readIfExists(pathOf(dataDir));
  // A damaged file gets a new key.
  const { keyPem, csrPem } = jsonObject(text ?? '') ?? {};
  return typeof keyPem === 'string' && typeof csrPem === 'string' ? { keyPem, csrPem } : undefined;
}

function pathOf(dataDir: string): string {
  return dataFile(dataDir, 'pendingKey');
}
