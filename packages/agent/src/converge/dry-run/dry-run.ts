import { messageOf, type StepDifference } from '@shoal/common';
import { isInstalled } from '../../supervise/launch.js';
import { preflight } from '../attempt/preflight.js';
import { checkRequirements, type PackageFinding } from '../attempt/requirements.js';
import type { HostAccess } from '../context/host-access.js';
import type { StepCheck, StepContext } from '../context/step-handler.js';
import { replacedFiles, replacedWords, replacesStep } from '../existing/replaced-files.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { portsStep, refuseTakenPorts } from '../ports/taken-ports.js';
import { type Conflict, conflictReport, conflictsStep } from '../render/conflicts.js';
import { checkContext } from '../steps/check-context.js';
import { checkStep } from '../steps/run-step.js';

/**
 * What applying these services would change. Changed files with a validation are staged and validated.
 * Everything that is rejected or can't be checked is returned as a problem. `signal` ends it early.
 */
export async function dryRun(
  services: readonly RenderedService[],
  conflicts: readonly Conflict[],
  host: HostAccess,
  signal: AbortSignal,
): Promise<readonly StepDifference[]> {
  const differences: StepDifference[] = [];
  const state = host.state.current;
  for (const { name, process } of state.services.toReversed()) {
    if (services.some((service) => service.name === name)) continue;
    const difference = process.adopted
      ? `release ${name}; it keeps running`
      : `stop ${name}; its data and its files without secrets are kept`;
    differences.push({ service: name, step: 'remove', difference });
  }
  const findings = await checkRequirements(services, host, { signal, isDryRun: true });
  for (const service of services) {
    const { problem, warnings } = conflictReport(service.name, conflicts);
    const check = { service: service.name, step: conflictsStep };
    if (problem !== undefined) differences.push({ ...check, problem });
    for (const difference of warnings) differences.push({ ...check, difference });
    const context = checkContext(service, host, signal);
    for (const step of service.steps) {
      const finding = findings.find((one) => one.service === service && one.step === step);
      const found = withFinding(await differenceOf(() => checkStep(step, context)), finding);
      if (found !== undefined) differences.push({ service: service.name, step: step.id, ...found });
    }
    differences.push(...missingProgram(context));
    const replaced = await replacedFiles(service, state, host);
    if (replaced !== undefined) {
      const difference = replacedWords(replaced);
      differences.push({ service: service.name, step: replacesStep, difference });
    }
    const taken = await problemOf(service.name, portsStep, () =>
      refuseTakenPorts(service, services, state, host),
    );
    if (taken !== undefined) differences.push(taken);
    const refusal = await refusalOf(context);
    if (refusal !== undefined && !isReported(refusal, differences)) differences.push(refusal);
  }
  return differences;
}

/** Without systemd, most blueprints expect their program on the host. It is a warning, because a step may provide it. */
function missingProgram({ service: { name, process, steps }, supervisor }: StepContext): StepDifference[] {
  const [program] = process.command ?? [];
  const types = steps.map(({ type }) => type);
  if (supervisor.kind !== 'process' || !types.includes('service') || types.includes('package')) return [];
  if (program === undefined || program.includes('/') || isInstalled(program)) return [];
  return [{ service: name, step: 'program', difference: `Warning: ${program} isn't installed on the host` }];
}

type Found = Pick<StepDifference, 'difference' | 'action' | 'problem'>;

function withFinding(found: Found | undefined, finding: PackageFinding | undefined): Found | undefined {
  if (finding === undefined) return found;
  if (finding.isCertain) return { ...found, problem: finding.message };
  return { ...found, difference: `${found?.difference ?? ''}\nWarning: ${finding.message}`.trim() };
}

/** The check of a step may have found the same problem. */
function isReported(
  { service, step, problem }: StepDifference,
  differences: readonly StepDifference[],
): boolean {
  return differences.some(
    (known) => known.service === service && known.step === step && known.problem === problem,
  );
}

async function differenceOf(check: () => Promise<StepCheck>): Promise<Found | undefined> {
  try {
    const { holds, ...found } = await check();
    return holds ? undefined : found;
  } catch (thrown) {
    // An attempt also runs the check first, so it would fail with the same error.
    return { problem: messageOf(thrown) };
  }
}

function refusalOf(context: StepContext): Promise<StepDifference | undefined> {
  return problemOf(context.service.name, 'preflight', () =>
    preflight('check', { ...context, refused: () => {} }, context),
  );
}

/** Why an attempt would fail before changing anything. */
async function problemOf(
  name: string,
  check: string,
  act: () => Promise<unknown>,
): Promise<StepDifference | undefined> {
  try {
    await act();
    return undefined;
  } catch (thrown) {
    const { service, step, message, output } = StepFailed.of(name, check, thrown).failure;
    return { service, step, problem: output === '' ? message : `${message}\n${output}` };
  }
}
