import { createNotice, getOrAdd, lengthOfTime, listed, type NodeView, type Notice } from '@shoal/common';

/** Certificates are reported this long before they expire, ms. They are normally renewed 30 days before. */
const warnMs = 21 * 24 * 3_600_000;

interface Ending {
  readonly service: string;
  readonly path: string;
  expiresAt: number;
  readonly nodes: string[];
}

/**
 * Notices about services' certificates that have expired or expire soon, one for each file, however many
 * nodes have it.
 */
export function certificateNotices(nodes: readonly NodeView[], now: number): Notice[] {
  const endings = new Map<string, Ending>();
  for (const { name, certificates = [] } of nodes) {
    for (const { service, path, expiresAt } of certificates) {
      if (expiresAt - now > warnMs) continue;
      const key = `${service} ${path}`;
      const ending = getOrAdd(endings, key, () => ({ service, path, expiresAt, nodes: [] }));
      ending.expiresAt = Math.min(ending.expiresAt, expiresAt);
      ending.nodes.push(name);
    }
  }
  return [...endings.values()]
    .sort((a, b) => a.expiresAt - b.expiresAt)
    .map(({ service, path, expiresAt, nodes: where }) => {
      const when = expiresAt <= now ? 'has expired' : `expires in ${lengthOfTime(expiresAt - now)}`;
      return createNotice({
        code: expiresAt <= now ? 'certificate-expired' : 'certificate-expiring',
        severity: expiresAt <= now ? 'critical' : 'warning',
        subject: { kind: 'certificate', name: path },
        text: `The certificate ${path} of service ${service} ${when} (on ${listed(where, 3)})`,
        at: expiresAt,
      });
    });
}

/** When the first certificate of each service expires, ms since the epoch. */
export function firstEnds(nodes: readonly NodeView[]): ReadonlyMap<string, number> {
  const ends = new Map<string, number>();
  for (const { service, expiresAt } of nodes.flatMap(({ certificates = [] }) => certificates)) {
    ends.set(service, Math.min(ends.get(service) ?? expiresAt, expiresAt));
  }
  return ends;
}
