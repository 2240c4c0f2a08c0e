import { join } from 'node:path';
import { identify } from '@shoal/common';
import { credentialsFile, readCredentials } from '../../records/cluster/credentials-file.js';
import type { AuthenticatedCall } from '../link/callers.js';

/**
 * Whether the caller has an `admin-credentials.json` that wasn't revoked. It needs no store, because this
 * controller's own file has the last known generation.
 */
export async function hasAdminCredentials(
  call: AuthenticatedCall,
  dataDir: string,
  now: number,
): Promise<boolean> {
  const certificate = call.getAuthContext()?.sslPeerCertificate?.raw;
  const own = await readCredentials(join(dataDir, credentialsFile));
  if (certificate === undefined || own === undefined) return false;
  try {
    const { role, generation = 0 } = identify(certificate, own.caPem, now);
    return role === 'admin' && generation >= (own.generation ?? 0);
  } catch {
    return false;
  }
}
