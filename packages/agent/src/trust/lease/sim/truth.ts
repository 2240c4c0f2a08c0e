import { type ClockReading, type Lease, leapHoldMs } from '@shoal/common';
import { beginning } from './host.js';

/**
 * The truth about the agent's clock and lease, which the agent itself may get wrong. It is stored on the
 * simulated disk together with the agent's data, so that both are lost or restored together.
 */
export interface GroundTruth {
  readonly clock: ClockTruth;
  /** Null: it never had a lease. */
  readonly lease: LeaseTruth | null;
}

/** How the trusted time was determined. Durations are milliseconds. */
export interface ClockTruth {
  /** True time of the last clock reading. */
  readonly at: number;
  readonly bootId: string;
  /** Trusted time at the last clock reading. */
  readonly trusted: number;
  /** Total time that the host was on, as far as the agent could know. */
  readonly onMs: number;
  /** How much the trusted time may still gain without a log message. */
  readonly slackMs: number;
  /** How far the wall clock was ahead at each reading since it is ahead of the trusted time; oldest first. */
  readonly looks: readonly { readonly onMs: number; readonly aheadMs: number }[];
}

/** The agent's last lease. Durations are milliseconds. */
export interface LeaseTruth {
  /** True time of the grant, and the wall clock and the trusted time at that moment. */
  readonly grantedAt: number;
  readonly wall: number;
  readonly trusted: number;
  readonly termMs: number;
  /** Its term and its grace period. */
  readonly lifeMs: number;
  /** Whether the clocks of controller and host agreed when it was granted. */
  readonly isAgreed: boolean;
  /** How long the host was on since then. */
  readonly onMs: number;
  /** How much more time than that passed in trusted time. */
  readonly gainedMs: number;
  /** `wall`, less what was corrected since then of its lead over the trusted time. */
  readonly correctedWall: number;
  /** The most that the wall clock gained on the true time since then, or since such a correction. */
  readonly fastMs: number;
  /** How long all readings up to now have shown, by the wall clock, that the lease is over. */
  readonly overMs: number;
}

/** A clock reading by the agent, and its result. */
export interface ClockObservation {
  /** True time. */
  readonly now: number;
  readonly reading: ClockReading;
  /** Trusted time afterwards, and whether the agent reported that it adopted a clock that was ahead. */
  readonly trusted: number;
  readonly hasAdopted: boolean;
  /** Whether the process was already running. The agent can't know the clock from before its start. */
  readonly isWatched: boolean;
}

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;
/** How much clocks may gain in a day without a log message, also at once, milliseconds. */
export const slackMs: number = 5 * minuteMs;
/** Tolerance for rounded numbers, milliseconds. */
export const roundingMs = 1;

/** The truth for an empty disk: trusted time starts with the wall clock. */
export function noTruth(now: number, { wall, bootId }: ClockReading): GroundTruth {
  return { clock: { at: now, bootId, trusted: wall, onMs: 0, slackMs, looks: [] }, lease: null };
}

/** The truth after a clock reading, and what is wrong with the trusted time; undefined if nothing. */
export function afterReading(
  { clock, lease }: GroundTruth,
  look: ClockObservation,
): { readonly truth: GroundTruth; readonly wrong: string | undefined } {
  const { now, reading, trusted, hasAdopted } = look;
  const ranMs = elapsed(clock, now, reading);
  const onMs = clock.onMs + ranMs;
  const gainedMs = trusted - clock.trusted - ranMs;
  const termMs = lease?.termMs ?? 7 * dayMs;
  const looks = [...clock.looks, { onMs, aheadMs: reading.wall - (clock.trusted + ranMs) }];
  const since = looks.findLastIndex((each) => each.onMs <= onMs - leapHoldMs(termMs) + roundingMs);
  const claimedMs =
    since < 0 ? 0 : Math.max(0, Math.min(...looks.slice(since).map(({ aheadMs }) => aheadMs)));
  const slack = Math.min(slackMs, clock.slackMs + (ranMs * slackMs) / dayMs);
  const wrong = timeProblem(gainedMs, hasAdopted ? claimedMs + Math.min(slackMs, termMs / 24) : slack, look);
  return {
    truth: {
      clock: {
        at: now,
        bootId: reading.bootId,
        trusted,
        onMs,
        slackMs: hasAdopted ? slackMs : slack - gainedMs,
        looks: readingsAhead(looks, gainedMs),
      },
      lease: lease === null ? null : leaseAfter(lease, look, ranMs, gainedMs),
    },
    wrong,
  };
}

function timeProblem(gainedMs: number, mostMs: number, { hasAdopted }: ClockObservation): string | undefined {
  if (gainedMs < -roundingMs) return `the trusted time lost ${-gainedMs} ms on the host`;
  if (gainedMs <= mostMs + roundingMs) return undefined;
  const why = hasAdopted ? 'the clock was ahead throughout the hold' : 'is allowed without a log message';
  return `the trusted time gained ${gainedMs} ms, where ${mostMs} ms at most ${why}`;
}

function leaseAfter(
  lease: LeaseTruth,
  { now, reading, isWatched }: ClockObservation,
  ranMs: number,
  gainedMs: number,
): LeaseTruth {
  const { wall } = reading;
  const isOver = isWatched && wall - Math.max(lease.wall, lease.trusted) >= lease.lifeMs;
  const wallAtGrant = wall - (now - lease.grantedAt);
  const correctedWall = Math.min(lease.correctedWall, Math.max(lease.trusted, wallAtGrant));
  return {
    ...lease,
    correctedWall,
    onMs: lease.onMs + ranMs,
    gainedMs: lease.gainedMs + gainedMs,
    fastMs: Math.max(lease.fastMs, wallAtGrant - correctedWall),
    overMs: isOver ? lease.overMs + ranMs : 0,
  };
}

/** The same after a reading with which a lease was accepted, which may correct the trusted time. */
export function afterGrant(
  { clock }: GroundTruth,
  lease: Lease,
  { now, reading, trusted }: ClockObservation,
): { readonly truth: GroundTruth; readonly wrong: string | undefined } {
  const { wall, bootId } = reading;
  const ranMs = elapsed(clock, now, reading);
  const before = clock.trusted + ranMs;
  const onMs = clock.onMs + ranMs;
  const looks = [...clock.looks, { onMs, aheadMs: wall - before }];
  const termMs = lease.expiresAt - lease.issuedAt;
  const isAgreed = Math.abs(lease.issuedAt - wall) <= Math.min(10 * minuteMs, termMs / 12);
  const isLost = trusted < Math.min(before, wall) - roundingMs;
  return {
    truth: {
      clock: {
        at: now,
        bootId,
        trusted,
        onMs,
        slackMs,
        looks: readingsAhead(looks, trusted - before),
      },
      lease: {
        grantedAt: now,
        wall,
        correctedWall: wall,
        trusted,
        termMs,
        lifeMs: termMs + lease.graceMs,
        isAgreed,
        onMs: 0,
        gainedMs: 0,
        fastMs: 0,
        overMs: 0,
      },
    },
    wrong: isLost
      ? `a lease set the trusted time back to ${trusted - beginning}, behind the clock too`
      : undefined,
  };
}

/** The readings since the wall clock is ahead of the trusted time, after that gained `gainedMs`. */
function readingsAhead(looks: ClockTruth['looks'], gainedMs: number): ClockTruth['looks'] {
  const left = looks.map((each) => ({ ...each, aheadMs: each.aheadMs - gainedMs }));
  return left.slice(left.findLastIndex(({ aheadMs }) => aheadMs <= roundingMs) + 1);
}

/** The truth after the node left the lease's cluster. */
export function afterLeave(truth: GroundTruth): GroundTruth {
  return { ...truth, lease: null };
}

/** How long the host was on since the last reading; after a reboot, only since then. */
function elapsed(clock: ClockTruth, now: number, { bootId, bootTime }: ClockReading): number {
  return bootId === clock.bootId ? now - clock.at : bootTime;
}
