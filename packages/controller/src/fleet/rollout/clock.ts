import { readFileSync } from 'node:fs';
import { nextDeadline } from './machine.js';
import type { ClockReading, RolloutState } from './state.js';

/** Smaller differences are normal clock adjustments, ms. */
const jumpMs = 2000;
/**
 * While deadlines are running, the clocks are read again after this time, ms, so that a reboot loses no more
 * than that.
 */
const freshMs = 30_000;

/**
 * Adjusts the rollout's times to the current wall clock. If the clock was changed, deadlines and the canary's
 * start of health move with it, so that nothing expires early or late. Time while the host was off isn't
 * counted. Returns the same state if nothing changed.
 */
export function keepTime(state: RolloutState, now: ClockReading): RolloutState {
  const { clock } = state;
  if (clock === null) return { ...state, clock: now };
  const passed = clock.boot === now.boot ? Math.max(0, now.elapsed - clock.elapsed) : 0;
  const jump = now.at - clock.at - passed;
  if (Math.abs(jump) > jumpMs) return { ...moved(state, jump), clock: now };
  const isOld = clock.boot !== now.boot || passed > freshMs;
  return isOld && isTimed(state) ? { ...state, clock: now } : state;
}

function isTimed(state: RolloutState): boolean {
  return nextDeadline(state) !== undefined || state.status === 'paused';
}

function moved(state: RolloutState, ms: number): RolloutState {
  const move = (time: number | null): number | null => (time === null ? null : time + ms);
  return {
    ...state,
    deadlineAt: move(state.deadlineAt),
    pausedAt: move(state.pausedAt),
    canaryAt: move(state.canaryAt),
    nodes: state.nodes.map((node) =>
      node.deadlineAt === null ? node : { ...node, deadlineAt: node.deadlineAt + ms },
    ),
  };
}

let bootId: string | undefined;

/** Reads the host's clocks. `now`: the wall clock. */
export function readClocks(now: () => number): ClockReading {
  bootId ??= readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  const [seconds = '0'] = readFileSync('/proc/uptime', 'utf8').split(' ');
  return { at: now(), elapsed: Math.round(Number(seconds) * 1000), boot: bootId };
}
