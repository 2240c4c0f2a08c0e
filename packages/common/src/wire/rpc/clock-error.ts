import type { X509Certificate } from 'node:crypto';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { lengthOfTime } from '../../base/time/time-left.js';
import { parseAddress } from './address.js';
import { presentedChain } from './presented-chain.js';

/** Time limit for asking the server for its certificate again, in ms. */
const timeoutMs = 3000;

/** What to do about a wrong clock. */
export const clockHint: string =
  'Compare `date -u` on both hosts, set the clock that is wrong, and keep it right: timedatectl set-ntp true';

/** Formats a time to the second: `2026-12-19 09:30:00 UTC`. */
export function clockTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/**
 * Explains an error about a certificate's validity period: one of the two clocks is wrong. TLS libraries
 * don't report the period, so the server is asked for its certificate again.
 *
 * @param server - host:port that presented the certificate
 */
export async function clockError(cause: ShoalError, server: string, now: number): Promise<ShoalError> {
  const { host, port } = parseAddress(server, 9898);
  const chain = await presentedChain({ host, port, timeoutMs }).catch(() => []);
  const message = describeClock(chain, server, now);
  return new ShoalError('clock-mismatch', message, { hint: clockHint, cause });
}

/** Describes which certificate isn't valid at `now`, and by how much. */
function describeClock(chain: readonly X509Certificate[], server: string, now: number): string {
  const clock = `this host's clock says ${clockTime(now)}`;
  const begins = Math.max(...chain.map(({ validFrom }) => Date.parse(validFrom)));
  const ends = Math.min(...chain.map(({ validTo }) => Date.parse(validTo)));
  if (chain.length > 0 && now < begins) {
    const behind = lengthOfTime(begins - now);
    return `${clock}, but the certificate of ${server} is valid from ${clockTime(begins)}: the clock is at least ${behind} behind`;
  }
  if (chain.length > 0 && now > ends) {
    return `${clock}, but the certificate of ${server} expired at ${clockTime(ends)}: the clock is ahead, or the certificate wasn't renewed`;
  }
  return `${clock}, and the certificate of ${server} isn't valid at that time`;
}
