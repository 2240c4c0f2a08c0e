import type { ServiceEvidence__Output } from '@shoal/common';
import { networkMounts } from '../../host/network-mounts.js';
import { usedPaths } from '../files/used-paths.js';
import type { RenderedService } from '../model/rendered.js';
import type { Rendering } from '../render/host-rendering.js';
import { admit, runPreflight } from './admit.js';
import type { AttemptContext } from './attempt-context.js';
import { serviceInForce } from './new-state.js';
import { noteOldAnswers } from './rehearse.js';
import { removeService } from './remove-service.js';
import { reportFailure } from './report-failure.js';
import { servicesToRemove, stepsToApply } from './selection.js';
import { ServiceChange } from './service-change.js';
import { preparation } from './triggers.js';
import { ValidationCache } from './validation-cache.js';

/**
 * Applies the attempt's services to the host: first the checks of all, then the removals, then the change of each, in the
 * manifest's order. Throws StepFailed or Superseded (the caller rolls back) or Interrupted (the next agent resumes).
 * Safe to run again with a journal that has entries. Returns what shows that the changes are good.
 */
export async function runAttempt(
  all: Rendering,
  attempt: AttemptContext,
): Promise<ServiceEvidence__Output[]> {
  const { host, workers, watcher, rendering, scope } = attempt;
  const before = host.state.current;
  const services = all.services.filter(({ name }) => scope.applies(name));
  const removed = servicesToRemove(all.services, before, host.supervisor.kind).filter(({ name }) =>
    scope.applies(name),
  );
  const validations = new ValidationCache(host.clock);

  await requireMounts(services, attempt);
  await admit(services, all, attempt, (planned) => validate(planned, attempt, validations));
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    await new ServiceChange(service, { ...attempt, rules: preparation }, validations).run();
    await noteOldAnswers(service, attempt);
  }
  for (const old of removed) {
    const isReplaced = all.services.some(({ name }) => name === old.name);
    await removeService(old, attempt, isReplaced);
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    const seen = await new ServiceChange(planned, attempt, validations).run();
    if (seen) evidence.push(seen);
    if (planned === services.at(-1)) break;
    // A later service may need this one, through a load balancer on this node.
    const service = serviceInForce(rendering.latest(planned));
    await workers.withFiles([planned.name], 'serve', async () => watcher.introduce(service));
  }
  return evidence;
}

/**
 * A process can't start on a mount that hangs, so its service is refused while the old one still serves. Rollbacks, stops
 * and updates of members go as far as they can.
 */
async function requireMounts(services: readonly RenderedService[], attempt: AttemptContext): Promise<void> {
  if (attempt.scope.isRollback || attempt.rules.isUrgent) return;
  for (const service of services)
    await networkMounts.require(usedPaths(service)).catch((thrown: unknown) => {
      throw reportFailure(service, 'preflight', thrown, attempt);
    });
}

function validate(
  planned: RenderedService,
  attempt: AttemptContext,
  validations: ValidationCache,
): Promise<void> {
  const { journal, workers, rendering } = attempt;
  const { name } = planned;
  return workers.withFiles([name], 'inspect', async () => {
    const service = journal.hasBegun(name) ? planned : await rendering.refresh(planned);
    await runPreflight(stepsToApply(service, attempt), attempt, validations);
  });
}
