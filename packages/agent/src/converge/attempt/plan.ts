import type { RenderedStep } from '../model/rendered.js';
import { hasPhase, type Phase, type Trigger } from './triggers.js';

/** What the phases of a service's change have found so far. Absent: no. */
export interface Findings {
  /** The host differs from the current step. */
  readonly differs?: boolean;
  /** The step needs a download, an image or the package manager. That can take many minutes. */
  readonly needsFetch?: boolean;
  /** The step changes something that the running version uses. */
  readonly affects?: boolean;
  /** The step leads to a restart or a stop of the running process. */
  readonly restarts?: boolean;
  /** The service moves to another main port. Even after a reload, pools need a moment to follow. */
  readonly changesPort?: boolean;
  readonly needsDrain?: boolean;
  /** No other node serves, so a second copy takes the requests. */
  readonly needsSurge?: boolean;
  /** Other services bring clients to this one (`drain.guards`). */
  readonly hasGuards?: boolean;
  /** It is such a service itself. */
  readonly isGuard?: boolean;
  /** A rollback restarts no healthy process. It may itself be what the quorum or a hand-over would wait for. */
  readonly isExempt?: boolean;
  readonly needsGate?: boolean;
  /** The service got other members while it waited, so its change must be planned again. */
  readonly isOutdated?: boolean;
}

/** How far a change is. */
export interface ChangeState extends Findings {
  /** The index in the plan from which to continue. */
  readonly position: number;
  /** The phases that have run, for any step. */
  readonly done: readonly Phase[];
}

/** A phase in a plan. */
export interface PlannedPhase {
  readonly phase: Phase;
  /** Undefined: it concerns the whole service. */
  readonly step: RenderedStep | undefined;
  readonly isDue: (state: ChangeState) => boolean | undefined;
}

type Row = readonly [Phase, PlannedPhase['isDue'], times?: 'once' | undefined];

const always = (): boolean => true;

/** The order of a change, and when each phase is due. A rollback or a removal has one undefined step. */
export function planOf(trigger: Trigger, steps: readonly (RenderedStep | undefined)[]): PlannedPhase[] {
  const forStep = (step: RenderedStep | undefined): PlannedPhase[] => {
    const isProcess = step === undefined || step.type === 'service';
    // A second copy needs the new files, and a reload needs no copy.
    const leaves = (s: ChangeState) => s.needsDrain && (!s.needsSurge || (isProcess && s.restarts));
    return planned(step, [
      ['check', always],
      ['fetch', (s) => s.needsFetch],
      ['baseline', (s) => s.affects],
      ['predict', (s) => s.affects],
      ['availability', (s) => s.restarts && !s.isExempt, 'once'],
      // A guard takes its clients back if the restart doesn't follow soon, so it hands over again just before.
      ['hand-over-guards', (s) => s.restarts && s.hasGuards, isProcess ? undefined : 'once'],
      ['hand-over-again', (s) => s.affects && isProcess && s.isGuard && s.done.includes('hand-over')],
      ['find-peers', (s) => s.needsDrain, 'once'],
      ['hand-over', (s) => leaves(s) && !s.isExempt, 'once'],
      ['surge', (s) => leaves(s) && s.needsSurge, 'once'],
      ['drain', leaves, 'once'],
      ['announce', (s) => s.differs && isProcess],
      ['hold', (s) => (s.restarts || s.changesPort) && isProcess, 'once'],
      ['restart-helpers', (s) => s.differs && isProcess, 'once'],
      ['refresh', (s) => s.differs],
      ['apply', (s) => s.differs],
      ['require-package', always],
      ['await-proxy', always],
      ['migrate', always],
    ]);
  };
  return [
    ...planned(undefined, [['recall-refusal', always, 'once']]),
    ...steps.flatMap(forStep),
    ...planned(undefined, [
      ['retire', always],
      ['assess', always],
      ['health', (s) => s.needsGate],
      ['rehearse', (s) => s.needsGate],
      ['release', always],
      ['observe', (s) => s.needsGate],
    ]),
  ].filter(({ phase }) => hasPhase(trigger, phase));
}

function planned(step: RenderedStep | undefined, rows: readonly Row[]): PlannedPhase[] {
  return rows.map(([phase, isDue, times]) => ({
    phase,
    step,
    isDue: (state) => !(times === 'once' && state.done.includes(phase)) && isDue(state),
  }));
}

/** The phase to run now. Undefined: the plan has ended. */
export function nextPhase(plan: readonly PlannedPhase[], state: ChangeState): PlannedPhase | undefined {
  return state.isOutdated ? undefined : plan.slice(state.position).find(({ isDue }) => isDue(state));
}
