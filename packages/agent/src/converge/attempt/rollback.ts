import { messageOf } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { Interrupted } from '../context/signals.js';
import { inPlace } from '../drain/guards.js';
import { mainPortOf } from '../model/listening-ports.js';
import { type Failure, isStopped, type ServiceInForce } from '../model/state.js';
import { StepFailed, withFailedRollback } from '../model/step-failed.js';
import { undoStep } from '../steps/run-step.js';
import type { AttemptContext } from './attempt-context.js';
import { isDisruptive } from './disruptive-steps.js';
import { endSurge, undrainService, uninterrupted } from './drain.js';
import { forgetIfRestarted } from './forget-if-drifted.js';
import { healthOf, passGate } from './gate.js';
import { guardPhases } from './guard-phases.js';
import type { BegunStep } from './journal.js';
import { execute, type Findings } from './plan.js';
import {
  handOverIfNew,
  reloadIfOverwritten,
  restoreProcess,
  restoreWords,
  stopIfNew,
} from './restore-process.js';
import {
  type FailedAttempt,
  planGuards,
  planUndo,
  planWithdrawal,
  type RollbackPhase,
} from './rollback-plan.js';
import { undoContext } from './step-context.js';
import type { Phase } from './triggers.js';
import { type RestoredService, verifyRollback } from './verify-rollback.js';

/** What events and failures call these phases. The others have the name of their step, or their own. */
const stepNames: Partial<Record<Phase, string>> = {
  'end-surge': 'surge',
  guard: 'availability',
  'hand-over-guards': 'hand-over',
  leave: 'hand-over',
  restore: 'service',
  release: 'drain',
  undrain: 'drain',
};

/** Their objection is only a warning in the end, because the version that is undone may be what keeps other nodes down. */
const advisory: readonly Phase[] = ['availability', 'hand-over'];

/**
 * Rolls back an attempt. It says what each phase does; `rollback-plan.ts` says when. An error in one phase doesn't stop
 * the others, because all that can be restored should be. Safe to repeat after an interruption.
 */
export class Rollback {
  readonly #attempt: AttemptContext;
  readonly #replaced: AbortSignal;
  readonly #problems: StepFailed['failure'][] = [];
  /** Services whose process started during the attempt, and may have read its files. */
  readonly #restarted = new Set<string>();
  readonly #restored = new Map<string, RestoredService>();
  #notWorking: Failure['rollbackFailure'];

  /** `replaced` ends the check of the restored services, because the next manifest may be their repair. */
  constructor(attempt: AttemptContext, replaced: AbortSignal) {
    this.#attempt = attempt;
    this.#replaced = replaced;
  }

  /** Resolves with the failure to report. Throws Interrupted. */
  async run(failure: Failure): Promise<Failure> {
    const { journal, progress, workers } = this.#attempt;
    progress.enter('undoing');
    // From this entry on, the next agent continues the rollback, not the change.
    if (journal.failure() === undefined)
      await journal
        .append({ kind: 'undoing', failure })
        .catch((thrown: unknown) => this.#report(failure.service, failure.step, thrown));
    await this.#execute(planWithdrawal(this.#failed));
    const isChanged = (name: string): boolean => journal.hasTouched(name) || workers.isJoined(name);
    await workers.withFiles(workers.names.filter(isChanged), 'change', () => {
      const untouched = workers.names.filter((name) => !journal.hasTouched(name));
      return workers.withFiles(untouched, 'wait', () => this.#execute(planUndo(this.#failed)));
    });
    if (this.#problems.length > 0) return withFailedRollback(failure, this.#problems, this.#notWorking);
    const lastingSteps = journal.lastingSteps();
    return {
      ...failure,
      undone: true,
      ...(this.#notWorking && { rollbackFailure: this.#notWorking }),
      ...(lastingSteps.length > 0 && { lastingSteps }),
    };
  }

  get #failed(): FailedAttempt {
    const { journal, rules, host } = this.#attempt;
    return { journal, rules, inForce: host.state.current.services };
  }

  #execute(plan: readonly RollbackPhase[]): Promise<unknown> {
    return execute(plan, {}, (planned, found) =>
      this.#run(planned, found).catch((thrown: unknown) => {
        const { service, phase } = planned;
        if (phase === 'verify') throw thrown;
        this.#report(service, stepNames[phase] ?? ('begun' in planned ? planned.begun.step : phase), thrown);
      }),
    );
  }

  async #run(planned: RollbackPhase, found: (findings: Findings) => void): Promise<void> {
    const attempt = this.#attempt;
    const { journal, drains, workers } = attempt;
    const { service } = planned;
    switch (planned.phase) {
      case 'restore-proxies':
        return attempt.calls.restore(workers.names);
      case 'end-surge':
        return endSurge(service, attempt);
      case 'guard':
        return this.#guard(planned.old);
      case 'leave':
        // An update could make it join its peers again, or start it after its stop.
        return workers.withFiles([service], 'change', () => handOverIfNew(planned.begun, attempt));
      case 'stop':
        return stopIfNew(planned.begun, attempt);
      case 'undo':
        return this.#undo(planned.begun);
      case 'restore':
        found({ isOut: journal.draining().includes(service) || drains.phases.isHeld(service) });
        return this.#restore(planned.old);
      case 'health':
        return this.#health(planned.old);
      case 'release':
        return workers.withFiles([service], 'restore', () => undrainService(service, attempt));
      case 'reload-original':
        return reloadIfOverwritten(planned.begun, attempt);
      case 'undrain':
        return undrainService(service, attempt);
      case 'verify':
        this.#notWorking = await verifyRollback([...this.#restored.values()], attempt, this.#replaced);
    }
  }

  #report(service: string, step: string, thrown: unknown): void {
    const problem = new StepFailed(service, step, thrown).failure;
    const { message, output } = problem;
    this.#problems.push(problem);
    const text = `rollback failed: ${message}${output && `\n${output}`}`;
    this.#attempt.progress.event(service, step, 'failed', text);
  }

  async #noteRestart(old: ServiceInForce): Promise<void> {
    const { journal, host } = this.#attempt;
    if (await forgetIfRestarted(old, journal, host).catch(() => false)) this.#restarted.add(old.name);
  }

  async #guard(old: ServiceInForce): Promise<void> {
    const { host, progress, rendering } = this.#attempt;
    const { name } = old;
    await this.#noteRestart(old);
    // The version that runs now has to hand over, so the command is its own.
    const running = rendering.current?.services.find((one) => one.name === name) ?? old;
    const { handOver: _, ...oldDrain } = old.drain ?? inPlace;
    const handOver = running.drain?.handOver;
    const drain = { ...oldDrain, ...(handOver && { handOver }) };
    const port = mainPortOf(host.state.current.manifest, name);
    const run = guardPhases({ ...old, drain, port, undone: running, change: 'restart' }, this.#attempt);
    const restarts = await isDisruptive({ ...old, drain: undefined }, undefined, host);
    const isExempt = !restarts || !(await healthOf(running, host)).healthy;
    await execute(planGuards(old, this.#failed), { affects: true, isExempt }, (planned, ...rest) =>
      uninterrupted(async () => run(planned, ...rest)).catch((thrown: unknown) => {
        const { phase } = planned;
        if (!advisory.includes(phase)) return this.#report(name, stepNames[phase] ?? phase, thrown);
        progress.event(name, phase, 'warning', `rolling back although ${messageOf(thrown)}`);
      }),
    );
  }

  async #undo(begun: BegunStep): Promise<void> {
    const { journal, locks, progress } = this.#attempt;
    const { service, step, type } = begun;
    const text = await locks.forStep(type, () => undoStep(begun, undoContext(service, step, this.#attempt)));
    // Without this entry the next agent undoes the step again, which is safe. A full disk must not stop the rollback.
    await journal.append({ kind: 'undone', service, step }).catch(() => {});
    progress.event(service, step, 'undone', text);
  }

  async #restore(old: ServiceInForce): Promise<void> {
    // systemd may have restarted a crashing process while only some of its files were back.
    await this.#noteRestart(old);
    const action = await restoreProcess(old, this.#attempt, this.#restarted.has(old.name));
    this.#attempt.progress.event(old.name, 'service', 'undone', restoreWords(action));
    if (action === 'stop') return;
    // An agent before this one may have restored the process a moment ago.
    const isReloaded = action !== 'none' || this.#attempt.journal.timesResumed() > 0;
    this.#restored.set(old.name, { service: action === 'reload' ? afterReload(old) : old, isReloaded });
  }

  /** The service is released whatever this finds. If it stays unhealthy, load balancers notice that themselves. */
  async #health(old: ServiceInForce): Promise<void> {
    const { host, progress, rules } = this.#attempt;
    if (isStopped(old.name, host.state.current)) return;
    const restored = this.#restored.get(old.name);
    let gate: RestoredService['gate'] = 'passed';
    try {
      await passGate(restored?.service ?? old, this.#attempt);
    } catch (thrown) {
      if (thrown instanceof Interrupted) return;
      gate = StepError.of(thrown);
      if (!rules.rollback.includes('verify'))
        progress.event(old.name, 'health', 'output', `with the previous files: ${gate.message}`);
    }
    if (restored) this.#restored.set(old.name, { ...restored, gate });
  }
}

/** If requests can take the place of `healthyFor`, they have already proved the previous files. */
function afterReload(service: ServiceInForce): ServiceInForce {
  const { health } = service;
  return health?.provedByTraffic ? { ...service, health: { ...health, healthyForMs: 0 } } : service;
}
