import type { CertificateView } from './certificate-views.js';

const dayMs = 86_400_000;

/** Whether its automatic renewal is on schedule, so that a near expiry is no reason to warn. */
export function renewsInTime({ notAfter, days, acme }: CertificateView, now: number): boolean {
  if (notAfter === null) return true;
  if (notAfter <= now) return false;
  if (acme !== null) return acme.failures === 0 && acme.nextAttemptAt < notAfter;
  // Agents renew their own when a third of the lifetime is left.
  return days !== undefined && notAfter - now > (days * dayMs) / 4;
}
