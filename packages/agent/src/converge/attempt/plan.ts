import type { RenderedStep } from '../model/rendered.js';
import type { Phase, TriggerRules } from './triggers.js';

/** What the phases of a plan have found so far. Absent: no. */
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
  /** Only files have changed that the process isn't told about. */
  readonly isUnnoticed?: boolean;
  /** In a rollback: the service is drained, or its requests are held. */
  readonly isOut?: boolean;
  /** The service got other members while it waited, so its change must be planned again. */
  readonly isOutdated?: boolean;
}

/** How far a change is. */
export interface ChangeState extends Findings {
  /** The phases that have run, for any step. */
  readonly done: readonly Phase[];
}

/** A phase in any plan. */
export interface Planned {
  readonly phase: Phase;
  /** Default: always. */
  readonly isDue?: (state: ChangeState) => boolean | undefined;
}

/** A phase in the plan of a service's change. */
export interface PlannedPhase extends Planned {
  /** Undefined: it concerns the whole service. */
  readonly step: RenderedStep | undefined;
}

type Row = readonly [Phase, NonNullable<Planned['isDue']>, times?: 'once' | undefined];

const always = (): boolean => true;

type Rules = Pick<TriggerRules, 'phases' | 'isRelease' | 'isUpdate'>;

/** The order of a service's change, and when each phase is due. */
export function planOf(rules: Rules, steps: readonly RenderedStep[]): PlannedPhase[] {
  // A gate would keep the next update from a service that is unhealthy for another reason.
  const isGated = (s: ChangeState) => s.needsGate && !(rules.isUpdate && s.isUnnoticed);
  return [
    ...planned(rules, undefined, [['compare', always, 'once']]),
    ...steps.flatMap((step) => planStep(rules, step)),
    ...planned(rules, undefined, [
      ['retire', always],
      ['assess', always],
      ['health', isGated],
      ['rehearse', isGated],
      ['release', always],
      ['observe', isGated],
    ]),
  ];
}

/** The phases around one step. Without a step, they guard the restart of a rollback, or the stop of a removal. */
export function planStep(rules: Rules, step?: RenderedStep): PlannedPhase[] {
  const isProcess = step === undefined || step.type === 'service';
  // A preparation works beside the running version. In a repair, though, its files are those of the running version.
  const isAside = step?.isPreparation && (rules.isRelease || rules.isUpdate);
  const affects = (s: ChangeState) => s.affects && !isAside;
  // A second copy needs the new files, and a reload needs no copy.
  const leaves = (s: ChangeState) => s.needsDrain && (!s.needsSurge || (isProcess && s.restarts));
  return planned(rules, step, [
    ['check', always],
    ['fetch', (s) => s.needsFetch],
    ['baseline', affects],
    ['predict', affects],
    ['availability', (s) => s.restarts && !s.isExempt, 'once'],
    // A guard takes its clients back if the restart doesn't follow soon, so it hands over again just before.
    ['hand-over-guards', (s) => s.restarts && s.hasGuards, isProcess ? undefined : 'once'],
    ['hand-over-again', (s) => affects(s) && isProcess && s.isGuard && s.done.includes('hand-over')],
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
}

function planned({ phases }: Rules, step: RenderedStep | undefined, rows: readonly Row[]): PlannedPhase[] {
  return rows
    .filter(([phase]) => phases.includes(phase))
    .map(([phase, isDue, times]) => ({
      phase,
      step,
      isDue: (state) => !(times === 'once' && state.done.includes(phase)) && isDue(state),
    }));
}

/** Runs one phase. It passes what it finds to `found`. */
export type RunPhase<P extends Planned = PlannedPhase> = (
  planned: P,
  found: (findings: Findings) => void,
  state: ChangeState,
) => unknown;

/** Runs the phases of a plan that are due, from its start. An error ends it, and so does `isOutdated`. */
export async function execute<P extends Planned>(
  plan: readonly P[],
  known: Partial<ChangeState>,
  run: RunPhase<P>,
): Promise<ChangeState> {
  let state: ChangeState = { done: [], ...known, isOutdated: false };
  const found = (findings: Findings): void => {
    state = { ...state, ...findings };
  };
  for (const next of plan) {
    const { phase, isDue = always } = next;
    if (state.isOutdated || !isDue(state)) continue;
    await run(next, found, state);
    state = { ...state, done: [...new Set([...state.done, phase])] };
  }
  return state;
}
