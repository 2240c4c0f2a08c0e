import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { throwIfStopped } from '../context/signals.js';
import { keepCopies, replacedFiles, replacedWords, replacesStep } from '../existing/replaced-files.js';
import type { RenderedService } from '../model/rendered.js';
import { portsStep, refuseTakenPorts } from '../ports/taken-ports.js';
import { conflictReport, conflictsOf, conflictsStep } from '../render/conflicts.js';
import type { Rendering } from '../render/host-rendering.js';
import type { AttemptContext } from './attempt-context.js';
import { preflight } from './preflight.js';
import { reportFailure } from './report-failure.js';
import type { PackageFinding } from './requirements.js';
import { checkRequirements } from './requirements.js';
import type { StepDeps } from './step-context.js';
import { stepContext } from './step-context.js';
import type { ValidationCache } from './validation-cache.js';

/** Checks all services of an attempt before any of them changes. Throws StepFailed. */
export async function admit(
  services: readonly RenderedService[],
  rendering: Rendering,
  attempt: AttemptContext,
  preflight: (service: RenderedService) => Promise<void>,
): Promise<void> {
  const { isRelease } = attempt.rules;
  // A resumed attempt has already passed some checks.
  const isNew = isRelease && attempt.journal.begun().length === 0;
  if (isRelease) {
    const all = await claim(services, rendering, attempt);
    for (const service of services) await checkPorts(service, all, attempt);
  }
  const unmet = isNew ? await findUnmet(services, attempt) : [];
  // An old program would reject its files with a less helpful message. But a validation may explain a missing package.
  const outdated = unmet.find(({ installed }) => installed !== null);
  refuse(outdated, attempt);
  for (const service of services) await preflight(service);
  refuse(unmet[0], attempt);
  if (isNew) for (const service of services) await reportReplaced(service, attempt);
}

/** Of two attempts that need the same path, unit or port, the first gets it. Returns all services, with these last. */
async function claim(
  services: readonly RenderedService[],
  rendering: Rendering,
  attempt: AttemptContext,
): Promise<RenderedService[]> {
  const { host, progress, scope, revisions } = attempt;
  const known = (await rendering.conflicts(scope.isRollback)).filter(({ isKnown }) => isKnown);
  const others = [...attempt.rendering.inForce(), ...revisions().flatMap((one) => one.rendering.claimed)];
  const own = [...scope.taken, ...services.map(({ name }) => name)];
  const all = [...others.filter(({ name }) => !own.includes(name)), ...services];
  const conflicts = conflictsOf(all, host.supervisor.kind).map((conflict) => ({
    ...conflict,
    isKnown: known.some(({ key }) => key === conflict.key),
  }));
  for (const service of services) {
    const { problem, warnings } = conflictReport(service.name, conflicts);
    if (problem !== undefined)
      throw reportFailure(
        service,
        conflictsStep,
        new StepError(coded('services-conflict', { detail: problem })),
        attempt,
      );
    for (const warning of warnings) progress.event(service.name, conflictsStep, 'output', warning);
  }
  attempt.rendering.claimed = services.filter(({ name }) => scope.changes.includes(name));
  return all;
}

async function checkPorts(
  service: RenderedService,
  services: readonly RenderedService[],
  attempt: AttemptContext,
): Promise<void> {
  throwIfStopped(attempt.signals);
  try {
    await refuseTakenPorts(service, services, attempt.host.state.current, attempt.host);
  } catch (thrown) {
    throw reportFailure(service, portsStep, thrown, attempt);
  }
}

async function findUnmet(
  services: readonly RenderedService[],
  { host, signals }: AttemptContext,
): Promise<PackageFinding[]> {
  const signal = AbortSignal.any([signals.ending, signals.superseded]);
  const findings = await checkRequirements(services, host, { signal, isDryRun: false });
  return findings.filter(({ isCertain }) => isCertain);
}

function refuse(finding: PackageFinding | undefined, attempt: AttemptContext): void {
  if (finding === undefined) return;
  const error = new StepError(coded('package-refused', { detail: finding.message }));
  throw reportFailure(finding.service, finding.step.id, error, attempt);
}

/** Reports the configuration that the service replaces, and backs up files that would be overwritten. */
async function reportReplaced(service: RenderedService, attempt: AttemptContext): Promise<void> {
  throwIfStopped(attempt.signals);
  try {
    const replaced = await replacedFiles(service, attempt.host.state.current, attempt.host);
    if (replaced === undefined) return;
    await keepCopies(replaced);
    attempt.progress.event(service.name, replacesStep, 'output', replacedWords(replaced));
  } catch (thrown) {
    throw reportFailure(service, replacesStep, thrown, attempt);
  }
}

/** Validates the files that would change. */
export async function runPreflight(
  service: RenderedService,
  attempt: StepDeps,
  validations: ValidationCache,
): Promise<void> {
  throwIfStopped(attempt.signals);
  const context = stepContext(service, 'preflight', attempt);
  const refused = (step: string, line: string) => attempt.progress.event(service.name, step, 'output', line);
  try {
    validations.good(service, await preflight('staged', { ...context, refused }, context));
  } catch (thrown) {
    throw reportFailure(service, 'preflight', thrown, attempt);
  }
}
