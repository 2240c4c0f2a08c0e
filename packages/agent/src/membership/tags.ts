import {
  allServicesTag,
  digestOfNames,
  drainCovers,
  healthMark,
  type LeaseState,
  leaseTag,
  packServices,
  portEntries,
  type SurgePorts,
  surgeTag,
  type TaggedService,
  withServices,
} from '@shoal/common';
import { cutOffTag } from './cut-off-tag.js';
import { type PrimaryClaim, primaryTag } from './primary-tag.js';
import { refusedTag } from './refused-tag.js';
import { holdTag, isHolding, mixTag, phaseTag, type ReleasePhase, versionTag } from './release-tags.js';
import { voterTag } from './voter-tag.js';

/** Tags of a leaving node. `next`: its services keep running, and it will rejoin with this name. `removed`: it won't return. */
export type LeaveTags = { readonly next: string } | { readonly removed: '1' };

/** Facts that a node gossips about itself. */
export interface NodeFacts {
  readonly clusterId: string;
  readonly site: string;
  readonly version: string;
  readonly tier: string;
  /** State of its lease, and the remaining time, milliseconds. */
  readonly lease: { readonly state: LeaseState; readonly leftMs: number };
  readonly revision: number;
  /** The running hash, if the last offer had parts. */
  readonly mix?: string | undefined;
  /** Service name to health. */
  readonly services: readonly { readonly name: string; readonly health: string }[];
  /** The main port on which each service listens now. Default: none. */
  readonly ports?: ReadonlyMap<string, number>;
  /** Services that other nodes look for. They come first if not all fit. Default: none. */
  readonly pooled?: readonly string[];
  /** Services that load balancers should send no new requests to; `*`: all. Default: none. */
  readonly draining?: readonly string[];
  /** Default: none. */
  readonly primaries?: readonly PrimaryClaim[];
  /** Services for which it only votes. Default: none. */
  readonly votes?: readonly string[];
  /** Services that run a refused version. Default: none. */
  readonly refused?: readonly string[];
  /** Services that reach no primary. Default: none. */
  readonly cutOff?: readonly string[];
  /** Temporary second copies, by service. Default: none. */
  readonly surges?: ReadonlyMap<string, SurgePorts>;
  /** Default: none. */
  readonly phases?: ReadonlyMap<string, ReleasePhase>;
  /** Digests by service. They are left out if they don't fit. Default: none. */
  readonly versions?: ReadonlyMap<string, string> | undefined;
  /** See `holdTag`. Default: this node has no load balancer. */
  readonly holdAnswers?: ReadonlyMap<string, boolean> | undefined;
  readonly leaveTags?: LeaveTags | undefined;
}

/** Stands for the tag `prt` if that doesn't fit: the digest of its entries, which members ask each other for. */
export const portsDigestTag = 'prd';

/** Most bytes for a member's tags: memberlist allows 512, and Serf's format uses one. */
export const maxTagBytes = 511;

type Tags = Readonly<Record<string, string>>;

/**
 * The node's tags: `role`, `id` (cluster), `site`, `ver`, `tier`, `lease` (see `leaseTag`), `rev`, `pri` (see `primaryTag`),
 * `vote` (see `voterTag`), `ref` (see `refusedTag`), `srg` (see `surgeTag`), `chg`, `rel`, `mix` and `hold` (see release-tags.ts),
 * `cut` (see `cutOffTag`), `drain` as `web,api` or `*` if anything drains, `prt` as `web:8080,api:3000` or else `portsDigestTag`,
 * and `svc` as `web:h,api:u` (h healthy, u unhealthy, ? unknown). If the services
 * don't fit, `allServicesTag` has all of them, and `svc` ends with the number of those that it leaves out, such as
 * `+3`. If that isn't enough, the site's name is cut.
 */
export function nodeTags(facts: NodeFacts, limit: number = maxTagBytes): Tags {
  const { phases = new Map(), holdAnswers = new Map() } = facts;
  const held = [...phases.values()].filter(isHolding).length;
  const wanted = Math.min(releaseEntries.most, Math.max(phases.size, holdAnswers.size));
  for (let entries = wanted; entries > releaseEntries.least; entries -= 1) {
    const tags = tagsWith(facts, entries, limit);
    // Only held requests are worth pushing services out of `svc`.
    if (!(allServicesTag in tags) || (entries <= held && 'chg' in tags)) return tags;
  }
  return tagsWith(facts, releaseEntries.least, limit);
}

/** How many entries `chg` and `hold` have room for. */
const releaseEntries = { least: 5, most: 24 } as const;

function tagsWith(facts: NodeFacts, entries: number, limit: number): Tags {
  const { draining = [], pooled = [] } = facts;
  const ports = portEntries(facts.ports ?? new Map());
  const base = {
    role: 'agent',
    id: facts.clusterId,
    site: facts.site,
    ver: facts.version,
    tier: facts.tier,
    lease: leaseTag(facts.lease.state, facts.lease.leftMs),
    rev: String(facts.revision),
    ...mixTag(facts.mix),
    ...primaryTag(facts.primaries ?? []),
    ...voterTag(facts.votes ?? []),
    ...refusedTag(facts.refused ?? []),
    ...cutOffTag(facts.cutOff ?? []),
    ...(facts.surges && surgeTag(facts.surges)),
    ...(facts.phases && phaseTag(facts.phases, entries)),
    ...(facts.holdAnswers && holdTag(facts.holdAnswers, entries)),
    ...facts.leaveTags,
    ...(ports.length > 0 && { [portsDigestTag]: digestOfNames(ports) }),
  };
  const services = facts.services.map(({ name, health }) => ({
    name,
    mark: healthMark(health),
    isDraining: drainCovers(draining, name),
  }));
  const drainAll = draining.includes('*') ? { drain: '*' } : {};
  const drain = draining.length === 0 ? {} : { drain: draining.join() };
  const whole = { ...(services.length === 0 ? base : withServices(base, services)), ...drain };
  const versioned = { ...whole, ...(facts.versions && versionTag(facts.versions)) };
  const { [portsDigestTag]: digest, ...rest }: Tags = versioned;
  const spelled = digest === undefined ? rest : { ...rest, prt: ports.join() };
  const fitting = [spelled, versioned, whole].find((tags) => encodedBytes(tags) <= limit);
  if (fitting) return fitting;
  if (services.length === 0) return withShortSite({ ...base, ...drainAll }, limit);
  const isPooled = ({ name }: TaggedService): number => Number(pooled.includes(name));
  const ordered = services.toSorted((a, b) => isPooled(b) - isPooled(a));
  const packed = { ...base, ...drainAll, [allServicesTag]: packServices(services) };
  const listed = withFirstServices(packed, ordered, limit);
  const { chg: _phases, hold: _answers, ...essential } = listed;
  return encodedBytes(listed) <= limit ? listed : withShortSite(essential, limit);
}

/** Lists as many services as fit, for agents that only read `svc` and `drain`. */
function withFirstServices(tags: Tags, services: readonly TaggedService[], limit: number): Tags {
  const listing = (some: readonly TaggedService[], rest: Tags = tags): Tags => {
    const listed = withServices(rest, some);
    return { ...listed, svc: `${listed['svc']},+${services.length - some.length}`.replace(/^,/, '') };
  };
  // A drain must not push other services out of their pools, so the choice ignores it.
  const fits = (count: number): boolean =>
    encodedBytes(listing(services.slice(0, count), { ...tags, drain: '*' })) <= limit;
  let count = 0;
  while (count < services.length && fits(count + 1)) count += 1;
  const first = services.slice(0, count);
  // A service that isn't listed gets no requests either.
  return encodedBytes(listing(first)) <= limit
    ? listing(first)
    : listing(first.filter(({ isDraining }) => !isDraining));
}

function withShortSite(tags: Tags, limit: number): Tags {
  const over = encodedBytes(tags) - limit;
  if (over <= 0) return tags;
  const site = Buffer.from(tags['site'] ?? '').subarray(0, -over);
  return { ...tags, site: site.toString('utf8').replace(/\uFFFD+$/, '') };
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
