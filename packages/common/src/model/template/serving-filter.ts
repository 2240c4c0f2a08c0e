import type { FilterImplOptions } from 'liquidjs';
import { type MainPorts, mainPortsOf, poolTarget, withOwnPorts } from './member-ports.js';
import { type Locality, localityOf, preferSite } from './prefer-site.js';
import { type PoolMemory, poolMemory, servingMembers, type TemplateMember } from './serving.js';
import { withSurges } from './surge.js';

interface FilterContext {
  readonly members?: unknown;
  readonly [poolMemory]?: PoolMemory;
  readonly [mainPortsOf]?: MainPorts | undefined;
  readonly [localityOf]?: () => Locality;
}

/**
 * `members | serving: "gateway"`: applies `servingMembers`. For the full list of members, an empty result is
 * replaced by the last non-empty one. Lists that a template has filtered can become empty.
 *
 * `members | serving: "gateway", 8080` also names the port that requests go to. So a node whose agent is
 * offline stays a member while this port accepts connections. If it is the service's main port, a member that listens on
 * another one has that as its `port`.
 *
 * `members | serving: "gateway", 8080, true` also applies `preferSite`.
 */
export const servingFilter: FilterImplOptions = function (
  members: unknown,
  service: unknown,
  port?: unknown,
  prefersSite?: unknown,
) {
  if (!Array.isArray(members) || typeof service !== 'string') {
    throw new Error('serving: expected a list of members and a service\'s name: members | serving: "web"');
  }
  this.context.memoryLimit.use(members.length);
  const context = this.context.environments as FilterContext;
  const target = port === undefined ? undefined : poolTarget(service, Number(port), context[mainPortsOf]);
  const pool = servingMembers(target ? withSurges(members, target) : members, service);
  const memory = context[poolMemory];
  if (port !== undefined) memory?.usesPort(service, portOf(port));
  const kept = members === context.members && memory ? remembered(pool, service, memory) : pool;
  // A service's pools share their memory, but not their port.
  const placed = target ? withOwnPorts(kept, target) : kept;
  const locality = prefersSite === true ? context[localityOf]?.() : undefined;
  return locality ? preferSite(placed, service, locality) : placed;
};

function remembered(
  pool: readonly TemplateMember[],
  service: string,
  memory: PoolMemory,
): readonly TemplateMember[] {
  const kept = pool.length > 0 ? pool : (memory.last(service) ?? []);
  memory.took(service, kept);
  return kept;
}

function portOf(value: unknown): number {
  const port = Number(value);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw new Error(`serving: expected a port (1 to 65535), found ${JSON.stringify(value)}`);
}
