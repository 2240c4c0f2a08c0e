import type { ControllerClaim, ControllerRole } from '@shoal/common';
import type { Place } from './own-place.js';

/** What a controller knows when it decides on its role. */
export interface Situation {
  readonly place: Place;
  /** The newest claim that it knows. */
  readonly claim: ControllerClaim | undefined;
  /** The claim came from another member just now, and not from this controller's store. */
  readonly isNews: boolean;
  readonly role: ControllerRole;
  /** Another controller answered that it is active under that claim. */
  readonly hasRival: boolean;
  /** An agent found this controller by itself, or the cluster has no nodes. */
  readonly isExpected: boolean;
  /** When this process started, ms since the epoch. */
  readonly startedAt: number;
}

/** The role to take. With `term`, the controller issues a claim for that term. */
export interface Decision {
  readonly role: ControllerRole;
  readonly term?: number;
}

/** Whether a claim names exactly this place. */
export function isClaimOf(place: Place, claim: ControllerClaim | undefined): boolean {
  const text = ({ holder, host, addresses, gossipAddresses }: Place) =>
    JSON.stringify([holder, host, addresses, gossipAddresses]);
  return claim !== undefined && text(claim) === text(place);
}

/** What a controller does without an operator. Only an operator ends a standby. */
export function decide(situation: Situation): Decision {
  const { place, claim, isNews, role, hasRival, isExpected, startedAt } = situation;
  if (role === 'standby' || hasRival) return { role: 'standby' };
  if (isClaimOf(place, claim)) return { role: 'active' };
  if (claim?.holder === place.holder) {
    // Either this host's address has changed, or a clone of the machine issued the claim while this one ran.
    const isFromClone = isNews && claim.issuedAt >= startedAt;
    return isFromClone ? { role: 'standby' } : { role: 'active', term: claim.term };
  }
  if (isNews) return { role: 'standby' };
  // A backup that was only restored for a test must not draw the nodes to itself.
  return isExpected ? { role: 'active', term: (claim?.term ?? 0) + 1 } : { role: 'waiting' };
}
