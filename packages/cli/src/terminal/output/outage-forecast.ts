import type { AgentStatus } from '@shoal/agent';
import { formatBytes } from '@shoal/common';
import { left, localTime, printable } from './text.js';

interface Deadline {
  readonly what: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

/** A load balancer may have thousands. */
const mostCertificates = 3;

/** What would end on this node without the controller: first what has a date, in that order. */
export function outageForecast({ mode, cluster, lease, report, spool }: AgentStatus, now: number): string[] {
  if (mode !== 'clustered') return [];
  const coming = (deadlines: readonly Deadline[]): Deadline[] =>
    deadlines.filter(({ at }) => at > now).sort((a, b) => a.at - b.at);
  const certificates = coming([
    ...(report.supply?.certificates ?? []).map(({ name = '', notAfterMs = 0 }) => ({
      what: `certificate ${printable(name)} expires`,
      at: Number(notAfterMs),
    })),
    { what: "the cluster's CA expires", at: cluster?.caExpiresAt ?? 0 },
  ]);
  const degraded = {
    what: `${lease.licenseId === null ? 'the lease ends' : "the free tier's limits begin"} and bans stop spreading`,
    at: lease.graceEndsAt ?? 0,
  };
  const lines = coming([degraded, ...certificates.slice(0, mostCertificates)]).map(
    ({ what, at }) => `${what} on ${localTime(at)} (in ${left(at, now)})`,
  );
  if (spool?.hasRoom && spool.maxBytes !== undefined)
    lines.push(`logs are collected until ${formatBytes(spool.maxBytes)} are waiting`);
  if (report.supply?.keySets?.length) lines.push("signing keys stay valid, but aren't rotated");
  return lines;
}

/** The names of the certificates that services on this node still use after their end. */
export function expiredCertificates({ report }: AgentStatus, now: number): string[] {
  return (report.supply?.certificates ?? []).flatMap(({ name = '', notAfterMs = 0 }) =>
    Number(notAfterMs) <= now ? name : [],
  );
}
