import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createKeyAndCsr, type KeyAndCsr, readIfExists, writeFileAtomic } from '@shoal/common';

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
  await writeFileAtomic(pathOf(dataDir), `${JSON.stringify(fresh)}\n`, { mode: 0o600 });
  return fresh;
}

/** Call this when the identity is saved: the next enrollment uses a new key. */
export async function clearPendingKey(dataDir: string): Promise<void> {
  await rm(pathOf(dataDir), { force: true });
}

async function readPendingKey(dataDir: string): Promise<KeyAndCsr | undefined> {
  const text = await readIfExists(pathOf(dataDir));
  try {
    const { keyPem, csrPem } = JSON.parse(text ?? '{}') as Partial<KeyAndCsr>;
    return typeof keyPem === 'string' && typeof csrPem === 'string' ? { keyPem, csrPem } : undefined;
  } catch {
    // The file is damaged, so create a new key.
    return undefined;
  }
}

function pathOf(dataDir: string): string {
  return join(dataDir, 'enrolling.json');
}
