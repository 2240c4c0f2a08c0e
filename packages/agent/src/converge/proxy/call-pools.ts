import {
  callHoldSeconds,
  type MemberView,
  servingMembers,
  type TemplateMember,
  withSurges,
} from '@shoal/common';
import { stillEnrolled } from '../../membership/enrolled.js';
import type { TemplateFacts } from '../model/facts.js';
import { awaitedInstance } from '../model/release-routing.js';
import type { CallLink } from '../model/rendered.js';
import { templateMember } from '../template/context.js';

type Instance = MemberView & Pick<TemplateMember, 'port'>;

/** The instances that calls to one port of a service go to. */
export interface CallPool {
  readonly instances: readonly Instance[];
  /** While its only instance restarts: until when calls wait, in seconds since the epoch. Otherwise 0. */
  readonly heldUntil: number;
}

/** By `poolKey`. */
export type CallPools = Readonly<Record<string, CallPool>>;

export const poolKey = ({ service, port }: Pick<CallLink, 'service' | 'port'>): string =>
  `${service} ${port}`;

/** The pools of these links, as a load balancer would have them. While no node runs a service, its `last` pool stays. */
export function callPools(
  links: readonly CallLink[],
  { members, enrolled }: Pick<TemplateFacts, 'members' | 'enrolled'>,
  last: CallPools,
  nowMs: number,
): CallPools {
  const all = members.map(templateMember);
  return Object.fromEntries(
    links.map((link) => {
      const { service, port } = link;
      const { instances: known = [], heldUntil = 0 } = last[poolKey(link)] ?? {};
      const serving = servingMembers(withSurges(all, service, port), service);
      const isHeld = awaitedInstance(all, service) !== undefined;
      const pool: CallPool = {
        instances: (serving.length > 0 ? serving : stillEnrolled(known, enrolled)).map(instanceOf),
        heldUntil: isHeld ? heldUntil || Math.floor(nowMs / 1000) + callHoldSeconds : 0,
      };
      return [poolKey(link), pool];
    }),
  );
}

/** Leaves out what changes without changing the pool. */
export function instanceOf({ name, address, port }: Instance): Instance {
  return { name, address, state: 'alive', incarnation: 0, since: 0, tags: {}, ...(port && { port }) };
}
