import { usualStopMs } from '@shoal/common';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { ServiceInForce } from '../model/state.js';
import type { ServiceUndo } from '../steps/service.js';
import type { BegunStep, Journal } from './journal.js';
import { type Planned, type PlannedPhase, planStep } from './plan.js';
import type { Phase, TriggerRules } from './triggers.js';

/** What a rollback is planned from. The failed plan isn't part of it, because a later agent may have only the journal. */
export interface FailedAttempt {
  readonly journal: Journal;
  readonly rules: TriggerRules;
  /** The versions to return to. */
  readonly inForce: readonly ServiceInForce[];
}

/** A phase of a rollback, with what it works on: a service's `old` version, or a step that the attempt has `begun`. */
export type RollbackPhase = Planned & { readonly service: string } & (
    | { readonly phase: 'restore-proxies' | 'end-surge' | 'release' | 'undrain' | 'verify' }
    | { readonly phase: 'guard' | 'restore' | 'health'; readonly old: ServiceInForce }
    | { readonly phase: 'leave' | 'stop' | 'undo' | 'reload-original'; readonly begun: BegunStep }
  );

// A rollback has two plans. Load balancers must follow the members for as long as they can, and each update of one that
// the attempt has changed adds steps to the journal. So the long waits come first, and the undo is planned only once the
// files are locked.

/** Moves clients away from what will be interrupted. No file changes yet. */
export function planWithdrawal(failed: FailedAttempt): RollbackPhase[] {
  const { journal } = failed;
  // The copy of a drained service has taken over, and must serve until the instance is back.
  const unusedCopies = journal.surges().filter(({ service }) => !journal.draining().includes(service));
  return [
    ...(journal.begin.service === undefined ? [{ phase: 'restore-proxies', service: '' } as const] : []),
    ...unusedCopies.map(({ service }) => ({ phase: 'end-surge', service }) as const),
    ...changed(failed).map((old) => ({ phase: 'guard', service: old.name, old }) as const),
    ...journal.processSteps().filter(stepStopsSlowly).flatMap(stopIfNew),
  ];
}

/** Undoes the steps in reverse order, and restores the old processes. Load balancers wait for no slow one. */
export function planUndo(failed: FailedAttempt): RollbackPhase[] {
  const { journal, rules } = failed;
  const has = (phase: Phase): boolean => rules.rollback.includes(phase);
  const processes = journal.processSteps();
  const steps = journal.begun().filter((begun) => begun.type !== 'service' && !journal.wasUndone(begun));
  const slowLast = changed(failed).toSorted((a, b) => Number(stopsSlowly(a)) - Number(stopsSlowly(b)));
  return [
    ...processes.filter((begun) => !stepStopsSlowly(begun)).flatMap(stopIfNew),
    ...steps.toReversed().map((begun) => forStep('undo', begun)),
    ...slowLast.flatMap((old): RollbackPhase[] => [
      { phase: 'restore', service: old.name, old },
      { phase: 'health', service: old.name, old, isDue: (s) => s.isOut && has('health') },
      { phase: 'release', service: old.name, isDue: () => has('release') },
    ]),
    ...processes.map((begun) => forStep('reload-original', begun)),
    ...journal.draining().map((service) => ({ phase: 'undrain', service }) as const),
    ...journal.surges().map(({ service }) => ({ phase: 'end-surge', service }) as const),
    { phase: 'verify', service: '', isDue: () => has('verify') },
  ];
}

/** What the phase `guard` runs: the guards of any other change, in the same order. */
export function planGuards(
  { name, drain }: ServiceInForce,
  { journal, rules }: FailedAttempt,
): PlannedPhase[] {
  const isNeeded: Partial<Record<Phase, boolean>> = {
    drain: drain !== undefined && !journal.draining().includes(name),
    // A process that the attempt never reached still has its old files, and isn't restarted.
    hold: journal.hasBegunProcess(name),
  };
  return planStep({ phases: rules.rollback.filter((phase) => isNeeded[phase] ?? true) });
}

/** The services with a process that the attempt has changed or removed. */
function changed({ journal, inForce }: FailedAttempt): ServiceInForce[] {
  return inForce.filter(({ name, supervised }) => supervised && journal.hasTouched(name));
}

/** A process that has no old version must stop before its files are removed. */
function stopIfNew(begun: BegunStep): RollbackPhase[] {
  return [forStep('leave', begun), forStep('stop', begun)];
}

function forStep(phase: 'leave' | 'stop' | 'undo' | 'reload-original', begun: BegunStep): RollbackPhase {
  return { phase, service: begun.service, begun };
}

function stopsSlowly({ process }: { readonly process: ProcessSpec }): boolean {
  return process.stopTimeoutMs > usualStopMs;
}

function stepStopsSlowly({ undo }: BegunStep): boolean {
  return stopsSlowly(undo as ServiceUndo);
}
