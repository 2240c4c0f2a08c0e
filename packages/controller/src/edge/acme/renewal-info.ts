import type { CaConnection } from './ca-connection.js';
import { CaError } from './ca-error.js';
import type { Advice } from './schedule.js';

interface RenewalInfo {
  readonly suggestedWindow?: { readonly start?: string; readonly end?: string };
}

/**
 * Asks a CA when to renew a certificate (RFC 9773), and learns its time.
 * @throws ShoalError if it doesn't answer
 */
export async function fetchRenewalInfo(
  connection: CaConnection,
  renewalId: string | undefined,
): Promise<Advice> {
  let info: RenewalInfo | undefined;
  try {
    const { renewalInfo } = await connection.directory();
    if (renewalInfo !== undefined && renewalId !== undefined) {
      info = (await connection.send(`${renewalInfo.replace(/\/$/, '')}/${renewalId}`)).data as RenewalInfo;
    }
  } catch (error) {
    // A refusal still has the CA's time, and may have a time to ask again.
    if (!(error instanceof CaError)) throw error;
  }
  const start = Date.parse(info?.suggestedWindow?.start ?? '');
  const end = Date.parse(info?.suggestedWindow?.end ?? '');
  const { retryAfterMs, clockAheadMs } = connection;
  return { window: start < end ? { start, end } : undefined, retryAfterMs, clockAheadMs };
}
