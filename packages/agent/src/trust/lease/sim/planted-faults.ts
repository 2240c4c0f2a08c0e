import {
  type ClockEvent,
  type ClockReading,
  createTrustedClock,
  type TrustedClock,
  type TrustedClockState,
} from '@shoal/common';
import { openLedger } from '../lease-ledger.js';
import type { OpenLedger, SimLedger } from './sim-agent.js';

/** An agent with one fault in its lease or its time, and the violation that has to be found. */
export interface PlantedFault {
  readonly fault: string;
  readonly open: OpenLedger;
  readonly verdict: RegExp;
}

/** The faults that histories have to find. */
export const plantedFaults: readonly PlantedFault[] = [
  {
    fault: 'a start forgets the lease',
    open: (kept, reading) => openLedger(kept === undefined ? kept : { ...kept, held: null }, reading),
    verdict: /the lease was lost$/,
  },
  {
    fault: 'a term is longer by a tenth',
    open: withTerm((termMs) => 1.1 * termMs),
    verdict:
      /(active|warning|expired) after .* ms of the host being on|the clock showed for .* that the lease is over/,
  },
  {
    fault: 'a term is shorter by a hundredth',
    open: withTerm((termMs) => 0.99 * termMs),
    verdict: /degraded after .* ms of the host being on/,
  },
  {
    fault: 'a lease that ended is not asked for',
    open: (kept, reading) => {
      const { ledger, news } = openLedger(kept, reading);
      const tick: SimLedger['tick'] = (reading) =>
        ledger.tick(reading).filter(({ kind }) => kind !== 'renew');
      return { ledger: changed(ledger, { tick }), news };
    },
    verdict: /degraded after .* ms of contact/,
  },
  {
    fault: 'serials of another cluster count',
    open: (kept, reading) => {
      const { ledger, news } = openLedger(kept, reading);
      const take: SimLedger['take'] = (lease, reading) => ledger.take({ ...lease, clusterId: 'a' }, reading);
      return { ledger: changed(ledger, { take }), news };
    },
    verdict: /is not newer than lease/,
  },
  {
    fault: 'who leaves the cluster keeps its lease',
    open: (kept, reading) => {
      const { ledger, news } = openLedger(kept, reading);
      return { ledger: changed(ledger, { forget: () => [] }), news };
    },
    verdict: /active without a lease/,
  },
  {
    fault: 'the trusted time is the wall clock',
    open: withTick((clock, reading) => {
      clock.restart(0, reading);
      clock.attest(reading.wall);
      return [];
    }),
    verdict: /the trusted time (lost|gained) .* ms/,
  },
  {
    fault: 'time stops while no agent runs',
    open: withKept((clock, { bootId, bootTime }) => ({ ...clock, bootId, bootTime })),
    verdict: /the trusted time lost .* ms/,
  },
  {
    fault: 'time of a boot begins with the agent',
    open: withKept((clock) => ({ ...clock, hostId: undefined })),
    verdict: /the trusted time lost .* ms/,
  },
  {
    fault: 'a clock that leapt ahead is never followed',
    open: withTick((clock, reading, tick) => tick({ ...reading, wall: Math.min(reading.wall, clock.now) })),
    verdict: /although the clock showed for .* ms that the lease is over/,
  },
  {
    fault: 'a clock that leapt ahead is followed at once',
    open: withTick((clock, reading, tick) => {
      const events = tick(reading);
      const byMs = reading.wall - clock.now;
      if (byMs <= 0) return events;
      clock.attest(reading.wall);
      return [{ kind: 'adopted', byMs }];
    }),
    verdict: /the trusted time gained .* throughout the hold$/,
  },
  {
    fault: 'a clock that jumped ahead is adopted without a log message',
    open: withTick((_, reading, tick) => tick(reading).filter(({ kind }) => kind !== 'adopted')),
    verdict: /the trusted time gained .* without a log message$/,
  },
  {
    fault: 'adopting any clock ends the lease',
    open: withTick((clock, reading, tick, termMs) => {
      const events = tick(reading);
      if (events.some(({ kind }) => kind === 'adopted')) clock.attest(clock.now + 2 * termMs);
      return events;
    }),
    verdict: /the trusted time gained .* throughout the hold$/,
  },
];

/** A copy of the ledger with other methods. */
function changed(
  ledger: SimLedger,
  otherwise: Partial<Pick<SimLedger, 'tick' | 'take' | 'forget'>>,
): SimLedger {
  return {
    get machine() {
      return ledger.machine;
    },
    get now() {
      return ledger.now;
    },
    get entries() {
      return ledger.entries;
    },
    tick: (reading) => ledger.tick(reading),
    take: (lease, reading) => ledger.take(lease, reading),
    forget: () => ledger.forget(),
    ...otherwise,
  };
}

/** An agent that loads another clock state than it stored. */
function withKept(other: (clock: TrustedClockState, reading: ClockReading) => TrustedClockState): OpenLedger {
  return (kept, reading) =>
    openLedger(kept === undefined ? kept : { ...kept, clock: other(kept.clock, reading) }, reading);
}

type Tick = (reading: ClockReading) => readonly ClockEvent[];

/** An agent whose clock handles readings with `faulty`. */
function withTick(
  faulty: (clock: TrustedClock, reading: ClockReading, tick: Tick, termMs: number) => readonly ClockEvent[],
): OpenLedger {
  return (kept, reading) => {
    const clock = createTrustedClock(kept?.clock, reading);
    const right = clock.tick.bind(clock);
    clock.tick = (reading, termMs) => faulty(clock, reading, (reading) => right(reading, termMs), termMs);
    return openLedger(kept, reading, clock);
  };
}

/** An agent that uses other terms than the leases have. */
function withTerm(length: (termMs: number) => number): OpenLedger {
  return (kept, reading) => {
    const { ledger, news } = openLedger(kept, reading);
    const take: SimLedger['take'] = (lease, reading) => {
      const { issuedAt, expiresAt } = lease;
      return ledger.take({ ...lease, expiresAt: issuedAt + length(expiresAt - issuedAt) }, reading);
    };
    return { ledger: changed(ledger, { take }), news };
  };
}
