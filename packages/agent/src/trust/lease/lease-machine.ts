import { freeLimits, freeTier } from '@shoal/common';
import { effectsBetween } from './lease-effects.js';
import type { Grant, HeldLease, LeaseDemands, LeaseEffect, LeaseMachine } from './lease-states.js';

/** An event: time has passed, a verified lease replaces the last one, or the node left its cluster. */
export type LeaseInput =
  | { readonly kind: 'tick' }
  | { readonly kind: 'lease'; readonly lease: HeldLease }
  | { readonly kind: 'forget' };

/** How long before a license expires the agent warns, milliseconds. */
const licenseWarnMs: number = 7 * 24 * 3600_000;
/** How long a node reports `restored` before it is `active`, milliseconds. */
const restoredMs: number = 5_000;
/**
 * How long pools keep peers without a lease after a late renewal, milliseconds: by then they have returned.
 */
const keepMs: number = 60_000;

/** What a node without a lease may use. */
export const freeGrant: Grant = { tier: freeTier, limits: freeLimits.service };

const degraded: LeaseDemands = { gossip: false, pools: 'frozen', manifests: false, grant: freeGrant };

const never = Number.NEGATIVE_INFINITY;

/** A node that has no lease (yet). */
export const noLease: LeaseMachine = {
  state: 'degraded',
  why: 'none',
  lease: null,
  isClaimedLate: false,
  restoredAt: never,
  keepUntil: never,
  demands: degraded,
};

/**
 * The machine at the agent's start, with the stored lease. `now`: trusted time, milliseconds since the epoch;
 * `claimed`: the time of a wall clock that is ahead of it.
 */
export function startMachine(lease: HeldLease | null, now: number, claimed: number = now): LeaseMachine {
  return settle({ ...noLease, lease }, now, claimed);
}

/** The next state, and its effects in their order. `now`, `claimed`: as for `startMachine`. */
export function stepLease(
  before: LeaseMachine,
  input: LeaseInput,
  now: number,
  claimed: number = now,
): { readonly machine: LeaseMachine; readonly effects: readonly LeaseEffect[] } {
  const machine = settle(take(before, input, now), now, claimed);
  return { machine, effects: effectsBetween(before, machine, now) };
}

/** Milliseconds until the state changes by itself; infinity: never. */
export function untilChange({ lease, restoredAt, keepUntil }: LeaseMachine, now: number): number {
  if (lease === null) return Number.POSITIVE_INFINITY;
  const { endsAt, graceMs, licenseExpiresAt } = lease;
  const moments = [
    lateAt(lease),
    endsAt,
    endsAt + graceMs,
    restoredAt + restoredMs,
    keepUntil,
    (licenseExpiresAt ?? Number.POSITIVE_INFINITY) - licenseWarnMs,
  ];
  return Math.min(...moments.map((at) => at - now).filter((left) => left > 0));
}

function take(before: LeaseMachine, input: LeaseInput, now: number): LeaseMachine {
  if (input.kind === 'tick') return before;
  if (input.kind === 'forget') return noLease;
  const isLate = before.why === 'unrenewed' || before.state === 'degraded' || before.isClaimedLate;
  return {
    ...before,
    lease: input.lease,
    // A node's first lease restores nothing.
    restoredAt: before.state === 'degraded' && before.lease !== null ? now : before.restoredAt,
    keepUntil: isLate ? now + keepMs : before.keepUntil,
  };
}

function settle(machine: LeaseMachine, now: number, claimed: number): LeaseMachine {
  const { lease } = machine;
  const isClaimedLate = lease !== null && claimed > now && claimed >= lateAt(lease);
  const settled = { ...machine, ...stateAt(machine, now), isClaimedLate };
  return { ...settled, demands: demandsOf(settled, now) };
}

function stateAt(machine: LeaseMachine, now: number): Pick<LeaseMachine, 'state' | 'why'> {
  const { lease, restoredAt } = machine;
  if (lease === null) return { state: 'degraded', why: 'none' };
  if (now >= lease.endsAt + lease.graceMs) return { state: 'degraded', why: 'unrenewed' };
  if (now >= lease.endsAt) return { state: 'expired', why: 'unrenewed' };
  if (now >= restoredAt && now < restoredAt + restoredMs) return { state: 'restored', why: 'ok' };
  if (now >= lateAt(lease)) return { state: 'warning', why: 'unrenewed' };
  const { licenseExpiresAt } = lease;
  const endsSoon = licenseExpiresAt !== null && now >= licenseExpiresAt - licenseWarnMs;
  return endsSoon ? { state: 'warning', why: 'license' } : { state: 'active', why: 'ok' };
}

function demandsOf(machine: LeaseMachine, now: number): LeaseDemands {
  const { state, why, lease, keepUntil, isClaimedLate } = machine;
  if (lease === null || state === 'degraded') return degraded;
  // The lease may have corrected a time that was far ahead.
  const isComingBack = now < keepUntil && keepUntil <= now + keepMs;
  // Hosts that were off accept their clocks at different times. The first one leaves the gossip while the
  // others are still active.
  const isKept = why === 'unrenewed' || isClaimedLate || isComingBack;
  const { tier, limits } = lease;
  return { gossip: true, pools: isKept ? 'kept' : 'live', manifests: true, grant: { tier, limits } };
}

/** From then on less than half of the term is left. */
function lateAt({ startsAt, endsAt }: HeldLease): number {
  return (startsAt + endsAt) / 2;
}
