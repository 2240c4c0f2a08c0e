import { X509Certificate } from 'node:crypto';
import { splitPem } from '@shoal/common';
import type { ServiceInForce } from '../model/state.js';
import { contentOf, filesIn } from './followed.js';

/** A certificate that a service uses. */
export interface Certificate {
  readonly service: string;
  readonly path: string;
  /** When it expires, milliseconds since the epoch. */
  readonly expiresAt: number;
}

/** Most certificates that a node reports. */
const most = 100;

/**
 * Certificates in the files that services use, in the order of expiry. In a chain only the first one matters:
 * it is the service's own.
 */
export async function certificatesOf(services: readonly ServiceInForce[]): Promise<readonly Certificate[]> {
  const found: Certificate[] = [];
  for (const { name, follows } of services) {
    for (const place of follows?.certificates ?? []) {
      for (const path of await filesIn(place)) {
        const expiresAt = endOf((await contentOf(path))?.toString('latin1') ?? '');
        if (expiresAt !== undefined) found.push({ service: name, path, expiresAt });
      }
    }
  }
  return found.sort((a, b) => a.expiresAt - b.expiresAt || (a.path < b.path ? -1 : 1)).slice(0, most);
}

function endOf(text: string): number | undefined {
  const [pem] = splitPem(text);
  if (pem === undefined) return undefined;
  try {
    const end = Date.parse(new X509Certificate(pem).validTo);
    return Number.isFinite(end) ? end : undefined;
  } catch {
    return undefined;
  }
}
