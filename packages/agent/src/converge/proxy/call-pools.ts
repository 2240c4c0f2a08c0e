import {
  announcedPort,
  callHoldSeconds,
  type MemberView,
  type PoolTarget,
  preferSite,
  servingMembers,
  type TemplateMember,
  withSurges,
} from '@shoal/common';
import { stillEnrolled } from '../../membership/enrolled.js';
import type { TemplateFacts } from '../model/facts.js';
import { awaitedInstance } from '../model/release-routing.js';
import type { CallLink } from '../model/rendered.js';
import { nodeLocality, templateMember } from '../template/context.js';

/** `port`: only of a temporary second copy. Of its tags, only the service's main port is kept. */
type Instance = MemberView & Pick<TemplateMember, 'port'> & { readonly isBackup?: boolean };

/** The instances that calls to one port of a service go to. */
export interface CallPool {
  /** `isBackup` only applies to links with `preferSite`. */
  readonly instances: readonly Instance[];
  /** While its only instance restarts: until when calls wait, in seconds since the epoch. Otherwise 0. */
  readonly heldUntil: number;
}

/** By `poolKey`. */
export type CallPools = Readonly<Record<string, CallPool>>;

/** Links to a service's main port have no port in their name, so their pool outlasts a change of it. */
export const poolKey = ({ name }: Pick<CallLink, 'name'>): string => name;

/** Where a link's calls go. */
export const targetOf = ({ name, service, port }: CallLink): PoolTarget => ({
  service,
  port,
  isMainPort: name === service,
});

/** The pools of these links, as a load balancer would have them. While no node runs a service, its `last` pool stays. */
export function callPools(
  links: readonly CallLink[],
  facts: Pick<TemplateFacts, 'node' | 'members' | 'lost' | 'enrolled'>,
  last: CallPools,
  nowMs: number,
): CallPools {
  const all = facts.members.map(templateMember);
  const locality = links.some((link) => link.preferSite) ? nodeLocality(facts) : undefined;
  return Object.fromEntries(
    links.map((link) => {
      const { service } = link;
      const { instances: known = [], heldUntil = 0 } = last[poolKey(link)] ?? {};
      const serving = servingMembers(withSurges(all, targetOf(link)), service);
      const marked = locality ? preferSite(serving, service, locality) : serving;
      const isHeld = awaitedInstance(all, service) !== undefined;
      const pool: CallPool = {
        instances: (serving.length > 0 ? marked : stillEnrolled(known, facts.enrolled)).map((one) =>
          instanceOf(one, service),
        ),
        heldUntil: isHeld ? heldUntil || Math.floor(nowMs / 1000) + callHoldSeconds : 0,
      };
      return [poolKey(link), pool];
    }),
  );
}

/** Leaves out what changes without changing the pool. */
export function instanceOf({ name, address, tags, port, isBackup }: Instance, service: string): Instance {
  const main = announcedPort(tags, service);
  const own = { ...(port && { port }), ...(isBackup && { isBackup }) };
  return {
    name,
    address,
    state: 'alive',
    incarnation: 0,
    since: 0,
    tags: main ? { prt: `${service}:${main}` } : {},
    ...own,
  };
}
