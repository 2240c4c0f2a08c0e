import type { Logger, ServiceEvidence__Output } from '@shoal/common';
import { coded, redactTexts } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import {
  attemptSignals,
  Interrupted,
  neverSuperseded,
  Superseded,
  unlessReturning,
} from '../context/signals.js';
import { syncStartAtBoot } from '../context/start-at-boot.js';
import { failedAfter, failedChange, keptOf } from '../model/failures.js';
import type { Outcome } from '../model/outcome.js';
import { mixManifests } from '../model/running.js';
import { withSandboxAdvice } from '../model/sandbox-advice.js';
import type { Failure } from '../model/state.js';
import { isInForce, setStopped } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import { forgetMissingClaims, recordClaims } from '../written/claims.js';
import { withoutDigests, withWritten } from '../written/written-files.js';
import { runAttempt } from './attempt.js';
import type { AttemptContext } from './attempt-context.js';
import { cleanUpAfter } from './clean-up.js';
import { forgetIfReloaded } from './forget-if-drifted.js';
import type { AttemptBegin, Journal } from './journal.js';
import { rulesOf } from './journal.js';
import { keepMigrated } from './keep-migrated.js';
import { keepOutAgain, releaseKeptOut } from './kept-out.js';
import { limitRollback, withKept } from './kept-version.js';
import { markEnded, newState, unstartedAfter } from './new-state.js';
import { waitForOrphan } from './orphan.js';
import { rediscoverServices } from './rediscover.js';
import { Rollback } from './rollback.js';
import type { Scope } from './scope.js';

/** What commits or rolls back an attempt. */
export interface ConcludeDeps {
  readonly host: HostAccess;
  readonly rendering: HostRendering;
  /** Receives what an attempt applied. */
  readonly inForce: RenderedInForce;
  readonly logger: Logger;
}

/** After this many resumes, the attempt itself is probably what kills the agent or the host. */
const mostResumes = 5;

/** Runs an attempt until its outcome is on disk. `rendered`: what to apply; default: a new rendering. */
export async function conclude(
  attempt: AttemptContext,
  deps: ConcludeDeps,
  rendered?: Rendering,
): Promise<Outcome> {
  try {
    await apply(attempt, deps, rendered);
    return { kind: 'done' };
  } catch (thrown) {
    if (thrown instanceof Interrupted) return interrupted(attempt);
    const { service = '', manifest } = attempt.journal.begin;
    const failure = withSandboxAdvice(StepFailed.of(service, 'commit', thrown).failure, manifest);
    return rollBack(thrown instanceof Superseded ? abandoned : { ...failure, undone: false }, attempt, deps);
  }
}

/** The same for an attempt or rollback that an earlier agent has left. */
export async function concludeLeft(attempt: AttemptContext, deps: ConcludeDeps): Promise<Outcome> {
  const { journal, host, signals, tried } = attempt;
  for (const command of journal.commands()) await waitForOrphan(command, host.clock, signals.stopping);
  if (signals.stopping.aborted) return interrupted(attempt);
  const failure = journal.failure();
  if (failure === undefined) await forgetIfReloaded(journal, host.state);
  if (failure === undefined && journal.timesResumed() >= mostResumes)
    return rollBack(interruptedTooOften(journal), attempt, deps);
  await journal.append({ kind: 'resumed' }).catch(() => {});
  for (const { service } of journal.begun()) tried.begins(service, 0);
  return failure ? rollBack(failure, attempt, deps) : conclude(attempt, deps);
}

async function apply(
  attempt: AttemptContext,
  deps: ConcludeDeps,
  rendered: Rendering | undefined,
): Promise<void> {
  const { rules, journal, host, workers, rendering, scope, redactor } = attempt;
  const { begin } = journal;
  await recallWritten(attempt, deps.rendering);
  await releaseKeptOut(attempt);
  if (rules.marks) await markStopped(rules.marks === 'stopped', attempt);
  const { manifest: present } = host.state.current;
  // Other services, and their secrets, may have changed since the attempt began.
  const manifest =
    begin.service === undefined
      ? mixManifests(begin.manifest, present, scope.taken)
      : (present ?? begin.manifest);
  const first = await rendering.load(manifest, rendered);
  await rediscoverServices(first.services, attempt);
  const evidence = redactTexts(await runAttempt(first, attempt), redactor());
  await workers.withFiles(workers.names, 'change', () =>
    commit(rendering.current ?? first, evidence, attempt, deps),
  );
}

/** Puts in force what the attempt has applied, with the updates that have joined it. */
async function commit(
  all: Rendering,
  evidence: readonly ServiceEvidence__Output[],
  attempt: AttemptContext,
  deps: ConcludeDeps,
): Promise<void> {
  const { rules, journal, host, workers, rendering, scope, tried, redactor } = attempt;
  const { begin } = journal;
  if (workers.error !== undefined) throw workers.error;
  const { isRollback } = scope;
  const applied = all.services.filter(({ name }) => scope.applies(name));
  const released = rules.isRelease ? evidence.map(({ service }) => service) : [];
  await host.state.update((state) => {
    const limited = begin.later && limitRollback(begin, state);
    return {
      ...newState(attempt, { ...all, pools: rendering.poolsIn(state) }, applied, state),
      written: withWritten(state.written ?? {}, applied, redactor()),
      ...(limited && {
        kept: limited.kept,
        failed: failedAfter(state, (name) => scope.has(name), limited.failed),
      }),
      ...(rules.isRelease && {
        evidence: [...(state.evidence ?? []).filter(({ service }) => !scope.has(service)), ...evidence],
      }),
      unstarted: unstartedAfter(attempt, released, state),
    };
  });
  tried.succeeded(workers.names, host.clock.now(), isRollback);
  deps.inForce.set(applied);
  await cleanUpAfter(journal, deps.logger);
}

async function markStopped(
  isToStop: boolean,
  { journal, host, drains, watcher }: AttemptContext,
): Promise<void> {
  const { service = '' } = journal.begin;
  if (!isToStop) {
    // Load balancers must wait until it has passed its gate.
    drains.begin(service);
    watcher.changing(service);
  }
  await host.state.update(setStopped(service, isToStop));
  drains.stop(host.state.current.stopped ?? []);
  await syncStartAtBoot(service, host);
}

/** An earlier version of the agent didn't record what it wrote, so that is rendered again. */
async function recallWritten({ host, redactor }: AttemptContext, rendering: HostRendering): Promise<void> {
  const before = host.state.current;
  if (before.written !== undefined || before.manifest === null) return;
  const services = (await rendering.render(before.manifest).catch(() => undefined))?.services ?? [];
  for (const { process, steps } of services) await recordClaims(process.service, steps, host);
  const paths = withoutDigests(withWritten({}, services, redactor()));
  const same = services.filter((service) => isInForce(service, before));
  await host.state.update(({ written }) => ({ written: written ?? withWritten(paths, same, redactor()) }));
}

async function rollBack(failure: Failure, failed: AttemptContext, deps: ConcludeDeps): Promise<Outcome> {
  const attempt = { ...failed, signals: attemptSignals(failed.signals, neverSuperseded) };
  const { rules, journal, host, signals, progress, workers, tried } = attempt;
  if (failure.superseded === true) progress.event('', supersededStep, 'output', failure.message);
  if (rules.isRelease) await keepMigrated(failure, attempt, deps.rendering);
  await keepOutAgain(attempt);
  const { service = '', wasStopped = false } = journal.begin;
  if (rules.marks === 'stopped' || (wasStopped && !journal.hasBegun(service))) {
    await host.state.remember(setStopped(service, wasStopped));
    await syncStartAtBoot(service, host).catch((err: unknown) =>
      deps.logger.warn({ err, service }, 'its start at boot could not be restored'),
    );
  }
  const rolledBack = await new Rollback(attempt, unlessReturning(failed.signals.superseded))
    .run(failure)
    .catch((thrown: unknown) => (thrown instanceof Interrupted ? undefined : Promise.reject(thrown)));
  return workers.withFiles(workers.names, 'change', async () => {
    if (rolledBack === undefined || signals.ending.aborted) return interrupted(attempt);
    const untouched = rolledBack.undone && journal.begun().length === 0 && journal.removing().length === 0;
    tried.failed(workers.names, host.clock.now());
    await forgetMissingClaims(host, false, workers.names);
    const cause = untouched ? { ...rolledBack, untouched } : rolledBack;
    const outcome = await endFailed(journal.begin, attempt.scope, cause, deps);
    await journal.end(rolledBack.undone ? undefined : host.paths.unfinished);
    return outcome;
  });
}

/** Records an attempt's failure. Only that of a revision is reported to the controller, or retried if it is temporary. */
export async function endFailed(
  begin: AttemptBegin,
  scope: Scope,
  cause: Failure,
  { host, logger }: ConcludeDeps,
): Promise<Outcome> {
  const { isRelease } = rulesOf(begin);
  const isOwn = (name: string): boolean => scope.has(name);
  const kept = keptOf(host.state.current, isOwn);
  const isPostponed = isRelease && cause.passing === true && cause.undone;
  const failure = kept && isRelease && !isPostponed ? withKept(cause, kept) : cause;
  // An abandoned attempt isn't a failure. Only a failed rollback has to be remembered.
  const isSuperseded = failure.superseded === true && failure.undone && !failure.rollbackFailure;
  const isRemembered = isRelease && !isSuperseded && !isPostponed;
  const error = await host.state.remember((state) => ({
    ...(isRemembered && { failed: failedAfter(state, isOwn, failedChange(begin, scope.changes, failure)) }),
    ...markEnded(begin, state),
  }));
  if (error !== undefined) logger.error({ err: error }, 'the failure of the attempt could not be saved');
  if (isSuperseded) return { kind: 'superseded' };
  return { kind: isPostponed ? 'postponed' : 'failed', failure };
}

/** The outcome after an error that belongs to no step. */
export function unexpectedFailure(err: unknown, logger: Logger): Outcome {
  logger.error({ err }, 'applying the configuration failed unexpectedly');
  return { kind: 'failed', failure: { ...StepFailed.of('', 'converge', err).failure, undone: false } };
}

/** Name of an abandoned attempt in events and failures. */
const supersededStep = 'superseded';

const abandoned: Failure = {
  service: '',
  step: supersededStep,
  ...coded('abandoned', {}),
  output: '',
  undone: false,
  superseded: true,
};

async function interrupted({ journal, workers }: AttemptContext): Promise<Outcome> {
  await workers.withFiles(workers.names, 'change', () => journal.close());
  return { kind: 'interrupted' };
}

function interruptedTooOften(journal: Journal): Failure {
  const last = journal.begun().at(-1);
  const text = coded('interrupted-too-often', { times: journal.timesResumed() + 1 });
  return { service: last?.service ?? '', step: last?.step ?? 'begin', ...text, output: '', undone: false };
}
