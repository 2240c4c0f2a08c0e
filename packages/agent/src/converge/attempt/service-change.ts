import type { ServiceEvidence__Output } from '@shoal/common';
import { messageOf } from '@shoal/common';
import { isFetched } from '../ahead/fetch-step.js';
import { isPreparation } from '../container/preparation.js';
import { Interrupted, Superseded, throwIfStopped } from '../context/signals.js';
import type { StepContext } from '../context/step-handler.js';
import { inPlace } from '../drain/guards.js';
import type { NotifyingFiles, RenderedDrain, RenderedService, RenderedStep } from '../model/rendered.js';
import { isInForce, isStopped } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import { taskStep } from '../model/task-names.js';
import { requirePackage } from '../steps/package-lookup.js';
import { checkStep, readyStep } from '../steps/run-step.js';
import type { OperatorCommand } from '../steps/service-action.js';
import { notifyingFiles, wantedOf } from '../steps/service-action.js';
import { recordClaims } from '../written/claims.js';
import { canEndHalfway, changeHost } from './apply-step.js';
import type { AttemptContext } from './attempt-context.js';
import { awaitProxy } from './await-proxy.js';
import { ChangeGate } from './change-gate.js';
import { endSurge, undrainService } from './drain.js';
import { forgetIfDrifted } from './forget-if-drifted.js';
import type { Target } from './guard-phases.js';
import { guardPhases } from './guard-phases.js';
import { announceChange } from './hold.js';
import { gateStep } from './observe.js';
import { pendingCommand } from './pending-command.js';
import type { ChangeState, Findings, PlannedPhase, RunPhase } from './plan.js';
import { execute, planOf } from './plan.js';
import { rehearsalOf } from './rehearse.js';
import { reportFailure } from './report-failure.js';
import { restartHelpers } from './restart-helpers.js';
import { retireTasks } from './retire-tasks.js';
import { retireUnits } from './retire-units.js';
import { runBeforeRollout } from './run-task.js';
import { stepsToApply } from './selection.js';
import { stepContext } from './step-context.js';
import { staysDown } from './stopped-by-hand.js';
import { needsSurge, surgeService } from './surge.js';
import type { Phase } from './triggers.js';
import type { ValidationCache } from './validation-cache.js';

/**
 * For a rehearsal, or a restart after an update, if the blueprint has no drain. Clients that don't use the load balancers
 * keep coming, so the wait is short.
 */
const rehearsalDrain: RenderedDrain = {
  on: 'change',
  quietMs: 1000,
  settleMs: 4000,
  minimumMs: 0,
  timeoutMs: 8000,
};

/** Before a service's first step, it can follow the members during these phases. */
const waits: readonly Phase[] = ['fetch', 'availability', 'find-peers', 'surge', 'drain'];

const nothingToDo: Findings = {
  differs: false,
  needsFetch: false,
  affects: false,
  restarts: false,
  changesPort: false,
  needsDrain: false,
};

/** Runs the plan of one service's change. It says what each phase does; `planOf` says when. */
export class ServiceChange {
  readonly #attempt: AttemptContext;
  readonly #validations: ValidationCache;
  readonly #gate: ChangeGate;
  readonly #fetched = new Set<string>();
  #service: RenderedService;
  /** The files that the process should run with. Hashing them is expensive. */
  #files: NotifyingFiles | undefined;
  /** How the host differs from the current step. */
  #difference = '';
  /** Somebody has stopped its process on the host, so only its files change. */
  #isLeftDown = false;
  /** The service has been unlocked since it was last rendered. */
  #hasWaited = true;

  constructor(service: RenderedService, attempt: AttemptContext, validations: ValidationCache) {
    this.#service = service;
    this.#attempt = attempt;
    this.#validations = validations;
    this.#gate = new ChangeGate(() => this.#service, attempt);
  }

  /** Resolves with what shows that the change is good, if there was one. Throws StepFailed, Superseded or Interrupted. */
  run(): Promise<ServiceEvidence__Output | undefined> {
    return this.#attempt.workers.withFiles([this.#service.name], 'change', () => this.#change());
  }

  async #change(): Promise<ServiceEvidence__Output | undefined> {
    const { rules, journal, host } = this.#attempt;
    await this.#refresh();
    let state: Partial<ChangeState> = {};
    try {
      do {
        const { steps } = stepsToApply(this.#service, this.#attempt);
        state = await execute(planOf(rules, steps), state, (...given) => this.#run(...given));
      } while (state.isOutdated);
    } finally {
      this.#gate.close();
    }
    const { name } = this.#service;
    // A new command changes no step of a process that isn't running.
    const isUnstarted = isStopped(name, host.state.current) && !isInForce(this.#service, host.state.current);
    return journal.hasBegun(name) || this.#gate.wasRefused || isUnstarted ? this.#gate.seen() : undefined;
  }

  async #run(...[planned, found, state]: Parameters<RunPhase>): Promise<void> {
    const { phase, step } = planned;
    try {
      await this.#whileFollowing(phase, async () =>
        step ? this.#forStep(step, planned, found, state) : this.#forService(planned, found, state),
      );
    } catch (thrown) {
      if (step && canEndHalfway(step) && this.#attempt.signals.superseded.aborted) throw new Superseded();
      this.#fail(planned, thrown);
    }
  }

  #forStep(step: RenderedStep, ...[planned, found, state]: Parameters<RunPhase>): unknown {
    const [service, attempt] = [this.#service, this.#attempt];
    switch (planned.phase) {
      case 'check':
        found(nothingToDo);
        return this.#check(step).then(found);
      case 'fetch':
        return this.#fetch(step);
      case 'baseline':
        return this.#gate.baseline(step);
      case 'find-peers':
        return needsSurge(service, attempt).then((needsSurge) => found({ needsSurge }));
      case 'surge':
        return surgeService(service, this.#drain() ?? inPlace, attempt);
      case 'announce':
        return announceChange(service.name, 'changing', attempt);
      case 'restart-helpers':
        return this.#asked === 'restart' && restartHelpers(service, this.#helpers ?? [], attempt);
      case 'refresh':
        return this.#refresh().then((isOutdated) => found({ isOutdated }));
      case 'apply':
        attempt.progress.event(service.name, step.id, 'started', this.#difference);
        return changeHost(step, service, attempt, this.#validations).then(() => this.#passed(step));
      case 'require-package':
        // Its version may have been unknown until now, or an earlier step has installed it.
        return step.type === 'package' && step.minVersion && requirePackage(step, this.#context(step));
      case 'await-proxy':
        return awaitProxy(step, service, attempt);
      case 'migrate': {
        const task = service.tasks?.find(({ name }) => taskStep(name) === step.id);
        return task && runBeforeRollout(task, service, attempt);
      }
      default:
        return guardPhases(this.#target(), attempt)(planned, found, state);
    }
  }

  async #forService(...[{ phase }, found, { done }]: Parameters<RunPhase>): Promise<void> {
    const [service, attempt] = [this.#service, this.#attempt];
    switch (phase) {
      case 'compare':
        return this.#gate.compare();
      case 'retire':
        await retireTasks(service, attempt).catch((thrown: unknown) => {
          throw StepFailed.of(service.name, 'task', thrown);
        });
        return retireUnits(service, attempt);
      case 'assess':
        return found(this.#assess());
      case 'health':
        attempt.progress.enter('gating');
        return this.#gate.health(done.includes('hand-over-guards'));
      case 'rehearse':
        return this.#gate.rehearse();
      case 'release':
        await undrainService(service.name, attempt);
        return endSurge(service.name, attempt);
      case 'observe':
        await this.#gate.observe();
        return attempt.progress.enter('converging');
    }
  }

  /** It replaces an expired certificate. */
  get #isRescue(): boolean {
    const { rules, supply } = this.#attempt;
    return !rules.isRelease && supply.replacesExpired(this.#service.name, this.#service.supplied);
  }

  /** Throws, except in a rescue. Only a refused file stops that, because a rollback would restore the old certificate. */
  #fail({ phase, step }: PlannedPhase, thrown: unknown): void {
    const { progress, signals } = this.#attempt;
    const name = step?.id ?? stepNames[phase] ?? gateStep;
    const isRefusedFile = step?.type === 'file' && (phase === 'check' || phase === 'apply');
    const isEnded = thrown instanceof Interrupted || thrown instanceof Superseded || signals.ending.aborted;
    if (isEnded || isRefusedFile || !this.#isRescue)
      throw reportFailure(this.#service, name, thrown, this.#attempt);
    const text = `${messageOf(thrown)}. The new certificate stays, because the old one has expired`;
    progress.event(this.#service.name, name, 'warning', text);
  }

  #context(step: RenderedStep): StepContext {
    return stepContext(this.#service, step.id, this.#attempt);
  }

  async #check(step: RenderedStep): Promise<Findings> {
    const { rules, journal, host, signals, progress } = this.#attempt;
    const { isRelease } = rules;
    const { name } = this.#service;
    throwIfStopped(signals);
    await recordClaims(this.#service.process.service, [step], host);
    const { holds, difference } = await checkStep(step, this.#context(step));
    const isForReleases = step.type === 'wait' || (step.type === 'exec' && step.check === undefined);
    if (holds || (isForReleases && !isRelease) || (await this.#leavesDown(step))) {
      if (isRelease) progress.event(name, step.id, 'unchanged', '');
      this.#passed(step);
      return nothingToDo;
    }
    await forgetIfDrifted(step, name, host.state);
    this.#difference = difference;
    const isReady = this.#fetched.has(step.id) || journal.hasBegun(name, step.id);
    return {
      differs: true,
      needsFetch: !isReady && (isFetched(step) || step.type === 'package'),
      affects: !isPreparation(step, this.#service),
    };
  }

  #passed(step: RenderedStep): void {
    this.#attempt.workers.passed(this.#service.name, step.id);
  }

  /** Whether to skip a step, because it would start what somebody has stopped on the host. */
  async #leavesDown(step: RenderedStep): Promise<boolean> {
    const { name, process } = this.#service;
    if (step.type === 'unit') return staysDown(name, step.unit, this.#attempt);
    if (step.type !== 'service' || !(await staysDown(name, process.unit, this.#attempt))) return false;
    this.#isLeftDown = true;
    // It reads these files when it is started.
    const { saveApplied, supervisor } = this.#context(step);
    await saveApplied(wantedOf(process, notifyingFiles(this.#service), supervisor.kind));
    return true;
  }

  async #fetch(step: RenderedStep): Promise<void> {
    const { rules, ahead, journal, locks, signals, revisions } = this.#attempt;
    const context = this.#context(step);
    this.#fetched.add(step.id);
    // What was fetched ahead belongs to the running revision.
    if (isFetched(step) && (rules.isRelease || revisions().length === 0))
      await ahead.finish(
        journal.begin.revision,
        context,
        step.type === 'download' && rules.isRelease ? this.#service.name : undefined,
      );
    const ready = (): Promise<void> => readyStep(step, context);
    await (step.type === 'image' ? locks.forStep('image', ready, { signals }) : ready());
  }

  get #asked(): OperatorCommand {
    const { host, journal } = this.#attempt;
    return pendingCommand(this.#service.name, host.state.current, journal.begin);
  }

  /** Undefined unless it restarts after an update of the host. */
  get #helpers(): readonly string[] | undefined {
    const { asked } = this.#attempt.journal.begin;
    return asked?.service === this.#service.name ? asked.helpers : undefined;
  }

  #target(): Target {
    const { name, process, port } = this.#service;
    this.#files ??= notifyingFiles(this.#service);
    return {
      name,
      process,
      port,
      files: this.#files,
      drain: this.#drain(),
      asked: this.#asked,
      change: 'restart',
    };
  }

  /** A service that load balancers are using leaves their pools for any change, so that it can be rehearsed there. */
  #drain(): RenderedDrain | undefined {
    const { drain } = this.#service;
    if (this.#helpers) return drain ?? { ...rehearsalDrain, on: 'restart' };
    const isPooled = rehearsalOf(this.#service, this.#attempt)?.drains === true;
    return isPooled ? { ...(drain ?? rehearsalDrain), on: 'change' } : drain;
  }

  /** A service that hands over doesn't follow the members meanwhile: that could reverse it. */
  #whileFollowing(phase: Phase, work: () => Promise<unknown>): Promise<unknown> {
    const { journal, workers } = this.#attempt;
    const { name, drain } = this.#service;
    if (drain?.handOver) return work();
    if (phase === 'observe') return workers.withFiles([name], 'observe', work);
    if (!waits.includes(phase) || journal.hasTouched(name)) return work();
    this.#hasWaited = true;
    return workers.withFiles([name], 'wait', work);
  }

  /** Takes over the members that the service has followed before its first step. Returns whether there are any. */
  async #refresh(): Promise<boolean> {
    const { journal, workers, rendering } = this.#attempt;
    const { name, digest } = this.#service;
    if (!this.#hasWaited || !workers.has(name)) return false;
    this.#hasWaited = false;
    const latest = journal.hasBegun(name)
      ? rendering.latest(this.#service)
      : await rendering.refresh(this.#service);
    if (latest.digest === digest) return false;
    [this.#service, this.#files] = [latest, undefined];
    return true;
  }

  #assess(): Findings {
    const { journal, host, progress } = this.#attempt;
    const { name, steps } = this.#service;
    const state = host.state.current;
    if (!journal.hasBegun(name) && isInForce(this.#service, state) && !this.#gate.wasRefused) return {};
    if (this.#isLeftDown || isStopped(name, state)) {
      progress.event(name, 'health', 'output', 'not checked, because it is stopped');
      return {};
    }
    const changed = steps.filter(({ id }) => journal.hasBegun(name, id));
    const isUnnoticed = changed.length > 0 && changed.every((step) => step.type === 'file' && !step.notify);
    // A rescued service may only be healthy once its peers have their certificates.
    return { needsGate: !this.#isRescue, isUnnoticed };
  }
}

/** What events and failures call the phases of the whole service. The others are the gate's. */
const stepNames: Partial<Record<Phase, string>> = { retire: 'remove', health: 'health' };
