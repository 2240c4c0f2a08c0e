import { X509Certificate } from 'node:crypto';
import { setMaxListeners } from 'node:events';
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
  try {
    return (await firstWithCa(servers, { fingerprint: fingerprintOf(caPem), timeoutMs })).server;
  } catch {
    return undefined;
  }
}

/**
 * The first of these addresses that presents the CA with this fingerprint, and that CA.
 * @throws ShoalError of the first address if none does
 */
export async function firstWithCa(
  servers: readonly string[],
  wanted: { readonly fingerprint: string; readonly timeoutMs: number; readonly source?: string },
): Promise<{ server: string; caPem: string }> {
  const done = new AbortController();
  const { signal } = done;
  setMaxListeners(0, signal);
  const attempts = servers.map(async (server, index) => {
    await pause(index * headStartMs, undefined, { signal });
    return { server, caPem: await fetchCaByFingerprint({ ...parseAddress(server), ...wanted, signal }) };
  });
  return Promise.any(attempts)
    .catch(({ errors }: AggregateError) => Promise.reject(errors[0]))
    .finally(() => done.abort());
}
