import type { CertificateNodeView, CertificateView } from '@shoal/common';
import { renewsInTime } from '@shoal/common/renews-in-time';
import { type Look, look } from '../../ui/status.js';

const dayMs = 86_400_000;

/** Where a certificate comes from, in words. */
export const sourceWords: Readonly<Record<CertificateView['source'], string>> = {
  imported: 'Imported',
  acme: 'ACME',
  cluster: 'Cluster CA',
};

/** How the state of a certificate on a node is shown. */
export const nodeLooks: Readonly<Record<CertificateNodeView['state'], Look>> = {
  failed: look('bad', 'cross', 'failed', 'Its services refused the newest version'),
  offline: look('warn', 'unlink', 'offline', 'It will receive the newest version when it reconnects'),
  pending: look('busy', 'sync', 'pending', 'It doesn’t use the newest version yet'),
  current: look('good', 'check', 'up to date', 'Its services use the newest version'),
};

/**
 * How urgent the expiry is: `warn` within 21 days, `bad` within 7, unless its renewal is on schedule. `now`: in
 * ms since the epoch.
 */
export function expiryTone(certificate: CertificateView, now: number): 'bad' | 'warn' | undefined {
  if (certificate.notAfter === null || renewsInTime(certificate, now)) return undefined;
  const leftMs = certificate.notAfter - now;
  if (leftMs <= 7 * dayMs) return 'bad';
  return leftMs <= 21 * dayMs ? 'warn' : undefined;
}

/** What needs the most attention about a certificate. */
export function certificateLook(certificate: CertificateView, now: number): Look {
  const { notAfter, nodes, acme, usedBy } = certificate;
  const tone = expiryTone(certificate, now);
  const hasNode = (wanted: CertificateNodeView['state']) => nodes.some(({ state }) => state === wanted);
  if (notAfter !== null && notAfter <= now) return look('bad', 'cross', 'expired', 'Clients refuse it');
  if (hasNode('failed')) return look('bad', 'cross', 'refused', 'A node refused the newest version');
  if (acme?.state === 'ordering') return look('busy', 'sync', 'renewing', 'An order is in progress');
  if (acme?.state === 'failing') return look(tone ?? 'warn', 'alert', 'renewal failed', 'It will be retried');
  if (tone !== undefined) return look(tone, 'behind', 'expiring', 'Renew it soon');
  if (hasNode('pending')) return look('busy', 'sync', 'updating', 'Nodes are getting the newest version');
  if (usedBy.length === 0) return look('quiet', 'minus', 'unused', 'No service uses it');
  return look('good', 'check', 'in use', 'Valid, and used by a service');
}
