import type { HostAccess } from '../context/host-access.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { isInForce } from '../model/state.js';
import { checkContext } from '../steps/check-context.js';
import { lookUp, unmetRequirement } from '../steps/package-lookup.js';
import type { Requirement } from '../steps/package-verdict.js';
import { checkStep } from '../steps/run-step.js';

/** A package that the host can't install, or perhaps can't. */
export interface PackageFinding extends Requirement {
  readonly service: RenderedService;
  readonly message: string;
  /** False: it is only a warning, and the step itself decides. */
  readonly isCertain: boolean;
}

/** Compares the package steps of these services with what the host has or can install. */
export async function checkRequirements(
  services: readonly RenderedService[],
  host: HostAccess,
  { signal, isDryRun }: { readonly signal: AbortSignal; readonly isDryRun: boolean },
): Promise<PackageFinding[]> {
  const context = { ask: host.run, packages: host.packages, signal };
  const unmet: (Requirement & { readonly service: RenderedService })[] = [];
  for (const service of services) {
    for (const step of service.steps.filter((one) => one.type === 'package')) {
      // The step's own check reports a missing package manager.
      const requirement = await unmetRequirement(step, context).catch(() => undefined);
      if (requirement !== undefined) unmet.push({ ...requirement, service });
    }
  }
  const findings: PackageFinding[] = [];
  for (const manager of new Set(unmet.map(({ step }) => step.manager))) {
    const group = unmet.filter(({ step }) => step.manager === manager);
    const verdicts = await lookUp(group, context, isDryRun);
    for (const { service, step, installed } of group) {
      const verdict = verdicts.get(step);
      if (verdict === undefined || verdict.kind === 'installable') continue;
      const earlier = verdict.kind === 'refused' && (await sourceChangeBefore(step, services, host, signal));
      const message = earlier
        ? `unless step ${earlier} adds a repository: ${verdict.message}`
        : verdict.message;
      findings.push({ service, step, installed, message, isCertain: verdict.kind === 'refused' && !earlier });
    }
  }
  return findings;
}

/** An earlier step that will run and may change the package sources, as `service/step`. */
async function sourceChangeBefore(
  last: RenderedStep,
  services: readonly RenderedService[],
  host: HostAccess,
  signal: AbortSignal,
): Promise<string | undefined> {
  for (const service of services) {
    for (const step of service.steps) {
      if (step === last) return undefined;
      if (!mayChangeSources(step, service)) continue;
      if (step.type === 'exec' && step.check === undefined && isInForce(service, host.state.current))
        continue;
      const check = await checkStep(step, checkContext(service, host, signal)).catch(() => undefined);
      if (!check?.holds) return `${service.name}/${step.id}`;
    }
  }
  return undefined;
}

const onlyKeepsPackages = /^APT::NeverAutoRemove .*\n?$/;

/** Any command may add a repository. A blueprint with a `minVersion` must name the package manager in such a command. */
function mayChangeSources(step: RenderedStep, { steps }: RenderedService): boolean {
  if (step.type === 'package') return /(?<!lsb)-(release|repos?|keyring|apt)\b/.test(step.name);
  if (step.type === 'file' && onlyKeepsPackages.test(step.content)) return false;
  if (step.type !== 'exec') return 'path' in step && /^\/etc\/(apt|dnf|yum)\b/.test(step.path);
  const isDeclared = steps.some((one) => one.type === 'package' && one.minVersion !== undefined);
  return !isDeclared || /\b(apt|dpkg|dnf|yum|rpm|extrepo)\b/.test(step.command.join(' '));
}
