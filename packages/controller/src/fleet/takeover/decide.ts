import type { ControllerClaim, ControllerRole } from '@shoal/common';
import type { Place } from './own-place.js';

/** What a controller knows when it decides on its role. */
export interface RoleSnapshot {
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
  const text = ({ holder, host, addresses, gossipAddresses, storeId, followers }: Place) =>
    JSON.stringify([holder, host, addresses, gossipAddresses, storeId, followers]);
  return claim !== undefined && text(claim) === text(place);
}

/** Whether a claim is from a controller that shares its store with the one at this place. */
export function sharesStore(place: Place, claim: ControllerClaim | undefined): boolean {
  return place.storeId !== undefined && place.storeId === claim?.storeId;
}

/** Controllers that were replaced may still hold elections. Their terms must never catch up. */
const termsForElections = 1_000_000;

/** The term in which the controller at this place replaces the holder of a claim. */
export function termAfter(place: Place, claim: ControllerClaim): number {
  return claim.term + (claim.storeId === undefined || sharesStore(place, claim) ? 1 : termsForElections);
}

/** Whether this controller is one of those that a claim names, and has changed to another store since. */
export function hasChangedStore(place: Place, claim: ControllerClaim | undefined): boolean {
  if (claim === undefined || claim.storeId === place.storeId) return false;
  const { holder, addresses } = place;
  const wasFollower =
    addresses.length > 0 && addresses.every((address) => claim.followers?.includes(address));
  return wasFollower || claim.holder === holder;
}

/** What a controller does without an operator. Only an operator ends a standby. */
export function decide(snapshot: RoleSnapshot): Decision {
  const { place, claim, isNews, role, hasRival, isExpected } = snapshot;
  if (role === 'standby' || hasRival) return { role: 'standby' };
  const next: Decision = { role: 'active', term: claim === undefined ? 1 : termAfter(place, claim) };
  // The election has decided. The store refuses the decision of a controller that has lost it since.
  if (sharesStore(place, claim) && (role === 'waiting' || isNews))
    return isFromClone(snapshot) ? { role: 'standby' } : next;
  if (claim?.holder === place.holder && claim.storeId === place.storeId) return withOwnClaim(snapshot, claim);
  if (isNews) return { role: 'standby' };
  // A backup that was only restored for a test must not draw the nodes to itself.
  return isExpected || hasChangedStore(place, claim) ? next : { role: 'waiting' };
}

/** Whether a clone of this machine, or of its etcd, issued the claim while this controller ran. */
function isFromClone({ claim, isNews, startedAt }: RoleSnapshot): boolean {
  return isNews && claim !== undefined && claim.issuedAt >= startedAt;
}

function withOwnClaim(snapshot: RoleSnapshot, claim: ControllerClaim): Decision {
  if (isClaimOf(snapshot.place, claim)) return { role: 'active' };
  // Without a clone, an address has changed.
  return isFromClone(snapshot) ? { role: 'standby' } : { role: 'active', term: claim.term };
}
