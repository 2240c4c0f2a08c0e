import { type LeaseState, leaseTag } from '@shoal/common';

/** Tags of a leaving node. `next`: it rejoins immediately with this name. `removed`: it won't return. */
export type Farewell = { readonly next: string } | { readonly removed: '1' };

/** Facts that a node gossips about itself. */
export interface NodeFacts {
  readonly clusterId: string;
  readonly site: string;
  readonly version: string;
  readonly tier: string;
  /** State of its lease, and the remaining time, milliseconds. */
  readonly lease: { readonly state: LeaseState; readonly leftMs: number };
  readonly revision: number;
  /** Service name to health. */
  readonly services: readonly { readonly name: string; readonly health: string }[];
  /** Services that load balancers should send no new requests to; `*`: all. Default: none. */
  readonly draining?: readonly string[];
  readonly farewell?: Farewell | undefined;
}

/** Most bytes for a member's tags: memberlist allows 512, and Serf's format uses one. */
export const maxTagBytes = 511;

const healthMarks: Readonly<Record<string, string>> = { healthy: 'h', unhealthy: 'u' };

/** Most bytes for the list of draining services. A longer one becomes `*`, which drains all of them. */
const maxDrainBytes = 160;

/**
 * The node's tags: `role`, `id` (cluster), `site`, `ver`, `tier`, `lease` (see `leaseTag`), `rev`, `drain` as
 * `web,api` if anything drains, and `svc` as `web:h,api:u` (h healthy, u unhealthy, ? unknown). Services that
 * don't fit are replaced by their number, such as `+3`. If that isn't enough, the site's name is cut.
 */
export function nodeTags(facts: NodeFacts, limit: number = maxTagBytes): Record<string, string> {
  const base = {
    role: 'agent',
    id: facts.clusterId,
    site: facts.site,
    ver: facts.version,
    tier: facts.tier,
    lease: leaseTag(facts.lease.state, facts.lease.leftMs),
    rev: String(facts.revision),
    ...drainTag(facts.draining ?? []),
    ...facts.farewell,
  };
  const marks = facts.services.map(({ name, health }) => `${name}:${healthMarks[health] ?? '?'}`);
  for (let kept = marks.length; kept > 0; kept -= 1) {
    const left = marks.length - kept;
    const svc = [...marks.slice(0, kept), ...(left > 0 ? [`+${left}`] : [])].join(',');
    if (encodedBytes({ ...base, svc }) <= limit) return { ...base, svc };
  }
  if (encodedBytes(base) <= limit) return base;
  const over = encodedBytes(base) - limit;
  return {
    ...base,
    site: Buffer.from(base.site)
      .subarray(0, -over)
      .toString('utf8')
      .replace(/\uFFFD+$/, ''),
  };
}

function drainTag(services: readonly string[]): { drain?: string } {
  if (services.length === 0) return {};
  const drain = services.join(',');
  return { drain: Buffer.byteLength(drain) <= maxDrainBytes ? drain : '*' };
}

/**
 * Most bytes that the tags take as a MessagePack map: five for the map's header, and up to three for that of
 * each string.
 */
function encodedBytes(tags: Readonly<Record<string, string>>): number {
  return Object.entries(tags).reduce(
    (sum, [name, value]) => sum + 6 + Buffer.byteLength(name) + Buffer.byteLength(value),
    5,
  );
}
