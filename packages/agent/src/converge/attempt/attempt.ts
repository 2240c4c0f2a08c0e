import type { ServiceEvidence__Output } from '@shoal/common';
import { withoutSupplied } from '../certificates/supplied.js';
import type { RenderedService } from '../model/rendered.js';
import { hasNewPrimary, isInForce } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import { admit, runPreflight } from './admit.js';
import type { AttemptContext } from './attempt-context.js';
import type { AttemptRendering } from './attempt-rendering.js';
import { serviceInForce } from './new-state.js';
import { noteOldAnswers } from './rehearse.js';
import { removeService } from './remove-service.js';
import { servicesToApply, servicesToRemove, stepsToApply } from './selection.js';
import { ServiceChange } from './service-change.js';
import type { UpdateStages } from './update-stages.js';
import { ValidationCache } from './validation-cache.js';

/**
 * Applies the rendered services to the host: first the preflight of all, then the steps and gate of each
 * service. Throws StepFailed or Superseded (the caller rolls back) or Interrupted (the next agent resumes).
 * Safe to run again with a journal that has entries. Returns what shows that the changes are good.
 */
export async function runAttempt(
  held: AttemptRendering,
  attempt: AttemptContext,
  backgroundUpdates: UpdateStages,
): Promise<ServiceEvidence__Output[]> {
  const { journal, host, progress } = attempt;
  const { begin } = journal;
  const before = host.state.current;
  const removed = servicesToRemove(held.current.services, before, host.supervisor.kind);
  const services = servicesToApply(held.current.services, begin, before);
  const validations = new ValidationCache(host.clock);
  // In side attempts, the failure of one service neither holds up nor undoes the others.
  if (begin.purpose === 'facts' && services.length > 1) backgroundUpdates.factsChanged();

  progress.enter('converging');
  await admit(services, held, attempt, (service) =>
    backgroundUpdates.within(service.name, 'locked', () =>
      runPreflight(stepsToApply(held.latest(service), attempt), attempt, validations),
    ),
  );
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    await backgroundUpdates.enter(service.name, 'changing');
    await new ServiceChange(service, { ...attempt, trigger: 'preparation' }, validations).run();
    await noteOldAnswers(service, attempt);
  }
  for (const service of removed) {
    const isReplaced = held.current.services.some(({ name }) => name === service.name);
    await removeService(service, attempt, isReplaced);
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    await backgroundUpdates.enter(planned.name, 'changing');
    const service = held.latest(planned);
    const followsRestart = isInForce(planned, before) && evidence.some(({ restarted }) => restarted);
    const isUrgent =
      attempt.trigger === 'members' && hasNewPrimary(service, before) && !service.drain?.handOver;
    const trigger = isUrgent ? 'primary' : attempt.trigger;
    const seen = await new ServiceChange(service, { ...attempt, trigger }, validations, followsRestart).run();
    if (seen) evidence.push(seen);
    if (planned === services.at(-1)) break;
    await backgroundUpdates.enter(service.name, 'changed');
    // A later service may need this one, through a load balancer on this node.
    attempt.watcher.introduce(serviceInForce(service));
  }
  return evidence;
}

/**
 * Updates a service to changed facts. If it rejects its files, it stays as it is, and that error is returned. Throws like
 * `runAttempt`.
 */
export async function followService(
  service: RenderedService,
  attempt: AttemptContext,
): Promise<StepFailed | undefined> {
  const validations = new ValidationCache(attempt.host.clock);
  try {
    await runPreflight(withoutSupplied(service), attempt, validations);
  } catch (thrown) {
    if (thrown instanceof StepFailed) return thrown;
    throw thrown;
  }
  await new ServiceChange(service, attempt, validations).run();
  return undefined;
}
