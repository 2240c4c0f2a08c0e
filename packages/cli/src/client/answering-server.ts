import { X509Certificate } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { certificateFingerprint, fetchCaByFingerprint, parseAddress } from '@shoal/common';

/** The head start of each address before the next is tried too, ms. */
const headStartMs = 300;

/** The fingerprint of a CA's certificate. */
export function fingerprintOf(caPem: string): string {
  return certificateFingerprint(new X509Certificate(caPem));
}

/**
 * The first of these addresses (host:port) that presents this CA; undefined if none does. A controller doesn't
 * know which of its addresses another computer can reach.
 */
export async function answeringServer(
  servers: readonly string[],
  caPem: string,
  timeoutMs: number = 5000,
): Promise<string | undefined> {
  const done = new AbortController();
  const attempts = servers.map(async (server, index) => {
    await pause(index * headStartMs, undefined, { signal: done.signal });
    await fetchCaByFingerprint({ ...parseAddress(server), fingerprint: fingerprintOf(caPem), timeoutMs });
    return server;
  });
  return Promise.any(attempts)
    .catch(() => undefined)
    .finally(() => done.abort());
}
