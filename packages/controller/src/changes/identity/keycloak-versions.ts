import { type Loss, type Params, parseDuration, type RolloutPolicy } from '@shoal/common';
import type { IdentityServer } from './identity-servers.js';

/** Keycloak 26.7.0 came out then. A minor version follows each quarter, and only the newest gets fixes. */
const known = { minor: 7, releasedAt: Date.UTC(2026, 6, 9) };
const quarterMs = 91 * 86_400_000;
/** Time for the first node to try the migration, copy the database, and migrate it. */
const leastNodeDeadline = '60m';

function minorOf(params: Params | undefined): number {
  return Number(/^26\.(\d+)\./.exec(String(params?.['version']))?.[1]);
}

/** Positive for an upgrade, negative for a downgrade. Not a number for a new service. */
function step({ before, after }: IdentityServer): number {
  return minorOf(after) - minorOf(before);
}

/** Whether all nodes of one of them stop, because it gets another minor version. */
export function needsDowntime(servers: readonly IdentityServer[]): boolean {
  return servers.some((one) => Boolean(step(one)));
}

/** The settings for such a change. Traffic can't judge it, and a canary would keep the other nodes stopped. */
export function withDowntime(settings: RolloutPolicy): RolloutPolicy {
  const isLonger = parseDuration(settings.nodeDeadline ?? '0s') > parseDuration(leastNodeDeadline);
  return {
    ...settings,
    strategy: 'one-by-one',
    gate: { observe: '0s' },
    onFailure: 'undo',
    ...(!isLonger && { nodeDeadline: leastNodeDeadline }),
  };
}

/** The way back to an older minor version replaces the data. */
export function downgradeLosses(servers: readonly IdentityServer[]): Loss[] {
  return servers
    .filter((one) => step(one) < 0)
    .map(({ name, after }) => ({
      kind: 'migration',
      service: name,
      text: `It returns ${name} to Keycloak ${after['version']}, with its database from before the upgrade. What has changed there since, such as passwords, is set aside.`,
    }));
}

/** What a plan says about downtime, and about a version without fixes. */
export function versionWarnings(servers: readonly IdentityServer[], now: number): string[] {
  return servers.flatMap((server) => {
    const { name, before, after } = server;
    const work =
      step(server) > 0
        ? 'Shoal first tries the migration on a copy. It then stops all nodes, backs up the database, and migrates it. If that fails, the old version returns with its data'
        : 'All nodes stop';
    const downtime = `${name} has downtime of some minutes, because Keycloak ${before?.['version']} and ${after['version']} can't run together. ${work}. This rollout checks health, but not traffic.`;
    // A quarter after its successor, which leaves time for that one's first fixes.
    const outdatedAt = known.releasedAt + (minorOf(after) - known.minor + 2) * quarterMs;
    const months = Math.floor((now - outdatedAt + 2 * quarterMs) / (quarterMs / 3));
    const outdated = `${name}: Keycloak 26.${minorOf(after)} is about ${months} months old, and only the newest minor version gets security fixes. Set version and sha256 to that one.`;
    return [...(step(server) ? [downtime] : []), ...(now >= outdatedAt ? [outdated] : [])];
  });
}
