import t from 'tap';
import { CpuThrottle } from './cpu-throttle.js';

/** The share of a host with two cores that endless work gets in each of these periods of 100 s, by their load. */
function shares(...loads: number[]): number[] {
  const host = { now: 0, own: 0, busy: 0 };
  const throttle = new CpuThrottle({
    cores: 2,
    now: () => host.now,
    ownCpuMs: () => host.own,
    hostTicks: () => ({ busy: host.busy, iowait: 0, total: host.now }),
  });
  return loads.map((load) => {
    const before = { ...host };
    while (host.now < before.now + 100_000) {
      const ms = throttle.delayMs + 5;
      throttle.charge(() =>
        Object.assign(host, { now: host.now + ms, own: host.own + 5, busy: host.busy + load * ms }),
      );
    }
    return Math.round((host.own - before.own) / 2000);
  });
}

t.test('work gets 5 % of a saturated host, and a whole core of any other', async (t) => {
  t.strictSame(shares(0.6, 1, 0.6), [50, 5, 50]);
});
