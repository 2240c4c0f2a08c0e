import { canonicalJson } from '@shoal/common';
import type { Grant, LeaseEffect, LeaseMachine } from './lease-states.js';

/**
 * The effects of a state change in their order: messages first, then pools before the gossip is left, and
 * limits last.
 */
export function effectsBetween(before: LeaseMachine, after: LeaseMachine, now: number): LeaseEffect[] {
  const effects: LeaseEffect[] = [];
  const message = changeMessage(before, after, now);
  if (message !== undefined) effects.push(message);
  const { demands: from } = before;
  const { demands: to } = after;
  if (from.pools !== to.pools) effects.push({ kind: 'pools', pools: to.pools });
  if (from.gossip !== to.gossip) effects.push({ kind: to.gossip ? 'joinGossip' : 'leaveGossip' });
  if (from.manifests !== to.manifests)
    effects.push({ kind: to.manifests ? 'takeManifests' : 'refuseManifests' });
  if (!isSame(from.grant, to.grant)) effects.push({ kind: 'limits', grant: to.grant });
  const isLate = after.why === 'unrenewed' && after.state !== before.state;
  if (isLate) effects.push({ kind: 'renew' });
  return effects;
}

function isSame(one: Grant, other: Grant): boolean {
  if (one.tier !== other.tier) return false;
  return one.limits === other.limits || canonicalJson(one.limits) === canonicalJson(other.limits);
}

function changeMessage(before: LeaseMachine, after: LeaseMachine, now: number): LeaseEffect | undefined {
  if (before.state === after.state && before.why === after.why && before.lease?.tier === after.lease?.tier)
    return undefined;
  const text = describeLease(after, now);
  const { state, lease } = after;
  if (state === 'active' || state === 'restored' || lease === null)
    return { kind: 'log', level: 'info', text };
  return { kind: 'log', level: state === 'warning' ? 'warn' : 'error', text };
}

/** The state in one sentence, for people. `now`: trusted time. */
export function describeLease({ state, why, lease }: LeaseMachine, now: number): string {
  if (lease === null)
    return 'no lease; the limits of the free tier apply, and the node stays out of the gossip; services keep running';
  const { tier, startsAt, endsAt, graceMs, licenseExpiresAt } = lease;
  const since = inWords(now - startsAt);
  switch (state) {
    case 'active':
      return `the lease grants the tier ${tier} until ${atTime(endsAt)}`;
    case 'restored':
      return `a new lease grants the tier ${tier} until ${atTime(endsAt)}; the node rejoins the gossip`;
    case 'warning':
      if (why === 'license')
        return `the cluster's license expires at ${atTime(licenseExpiresAt ?? endsAt)}; install a new one`;
      return `the lease was not renewed for ${since}; the tier ${tier} expires at ${atTime(endsAt + graceMs)} unless the node reaches the controller`;
    case 'expired':
      return `the lease expired after ${since} without contact with the controller; the tier ${tier} stays in force until ${atTime(endsAt + graceMs)}, then the limits of the free tier apply`;
    case 'degraded':
      return `the lease expired after ${since} without contact with the controller; the limits of the free tier apply, and the node stays out of the gossip; services keep running with the last known members`;
  }
}

function atTime(at: number): string {
  return new Date(at).toISOString().replace(/\.\d+Z$/, 'Z');
}

/** Elapsed time in whole units. */
function inWords(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 48 * 3600 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}
