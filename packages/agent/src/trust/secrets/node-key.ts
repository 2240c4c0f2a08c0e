import { createHmac, hkdfSync, randomBytes } from 'node:crypto';
import { readIfExists, ShoalError, sealKeyBytes, writeFileAtomic } from '@shoal/common';
import { mirror } from '../../host/mirrored-file.js';

/** This host's keys, derived from one random key. They never leave the host. */
export interface NodeKey {
  /** Encrypts stored data. */
  readonly sealing: Buffer;
  /** Key for digests of texts with secrets, so that nobody can guess values by comparing digests. */
  readonly digests: Buffer;
}

/**
 * Reads the key from its file (mode 0600), which is created if missing. Throws `failed_precondition` for an
 * invalid file.
 */
export async function openNodeKey(path: string): Promise<NodeKey> {
  const text = await readIfExists(path);
  const key = text === undefined ? randomBytes(sealKeyBytes) : parseNodeKey(text);
  if (text === undefined) {
    const line = `${key.toString('base64')}\n`;
    await writeFileAtomic(path, line);
    await mirror(path, line);
  }
  return { sealing: derived(key, 'sealing'), digests: derived(key, 'digests') };
}

/** Throws `failed_precondition` for a damaged file. */
export function parseNodeKey(text: string): Buffer {
  const key = Buffer.from(text.trim(), 'base64');
  if (key.length === sealKeyBytes) return key;
  throw new ShoalError(
    'node-key-damaged',
    `secrets.key is damaged: expected ${sealKeyBytes} bytes as base64`,
    {
      hint: 'start the agent, which restores or replaces it',
    },
  );
}

/** Keyed SHA-256 of a text, hex. */
export function keyedDigest(text: string, key: Buffer): string {
  return createHmac('sha256', key).update(text).digest('hex');
}

function derived(key: Buffer, purpose: string): Buffer {
  return Buffer.from(hkdfSync('sha256', key, '', `shoal node key: ${purpose}`, sealKeyBytes));
}
