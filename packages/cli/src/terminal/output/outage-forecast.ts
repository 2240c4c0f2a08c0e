import type { AgentStatus } from '@shoal/agent';
import { left, localTime, printable } from './text.js';

/** What would end on this node without the controller, and when: the lease and the first certificate, in that time's order. */
export function outageForecast({ mode, lease, report }: AgentStatus, now: number): string[] {
  if (mode !== 'clustered') return [];
  const [certificate] = (report.supply?.certificates ?? [])
    .map(({ name = '', notAfterMs = 0 }) => ({
      what: `certificate ${printable(name)} expires`,
      at: Number(notAfterMs),
    }))
    .sort((a, b) => a.at - b.at);
  const limits = {
    what: lease.licenseId === null ? 'the lease ends' : "the free tier's limits begin",
    at: lease.graceEndsAt ?? 0,
  };
  return [limits, ...(certificate ? [certificate] : [])]
    .filter(({ at }) => at > now)
    .sort((a, b) => a.at - b.at)
    .map(({ what, at }) => `${what} on ${localTime(at)} (in ${left(at, now)})`);
}
