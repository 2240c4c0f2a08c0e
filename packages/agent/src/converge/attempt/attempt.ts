import type { ServiceEvidence__Output } from '@shoal/common';
import { networkMounts } from '../../host/network-mounts.js';
import { usedPaths } from '../files/used-paths.js';
import type { RenderedService } from '../model/rendered.js';
import { isInForce } from '../model/state.js';
import type { Rendering } from '../render/host-rendering.js';
import { admit, runPreflight } from './admit.js';
import type { AttemptContext } from './attempt-context.js';
import { serviceInForce } from './new-state.js';
import { noteOldAnswers } from './rehearse.js';
import { removeService } from './remove-service.js';
import { reportFailure } from './report-failure.js';
import { servicesToApply, servicesToRemove, stepsToApply } from './selection.js';
import { ServiceChange } from './service-change.js';
import { preparation } from './triggers.js';
import { ValidationCache } from './validation-cache.js';

/** How long a revision waits for the worker of a service that it doesn't change, in milliseconds. */
const busyMs = 5000;

/**
 * Applies the rendered services to the host: first the checks of all, then the removals, then the change of each, in the
 * manifest's order. Throws StepFailed or Superseded (the caller rolls back) or Interrupted (the next agent resumes).
 * Safe to run again with a journal that has entries. Returns what shows that the changes are good.
 */
export async function runAttempt(
  all: Rendering,
  attempt: AttemptContext,
): Promise<ServiceEvidence__Output[]> {
  const { journal, host, workers, watcher, rendering, scope } = attempt;
  const before = host.state.current;
  const services = await withAnsweringMounts(
    servicesToApply(all.services, journal.begin, before).filter(({ name }) => scope.applies(name)),
    attempt,
  );
  const removed = servicesToRemove(all.services, before, host.supervisor.kind).filter(({ name }) =>
    scope.applies(name),
  );
  const validations = new ValidationCache(host.clock);

  await admit(services, all, attempt, (planned) => validate(planned, attempt, validations));
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    await withWorker(service.name, Number.POSITIVE_INFINITY, attempt, async () => {
      await new ServiceChange(service, { ...attempt, rules: preparation }, validations).run();
      await noteOldAnswers(service, attempt);
      return true;
    });
  }
  for (const old of removed) {
    const isReplaced = all.services.some(({ name }) => name === old.name);
    await withWorker(old.name, Number.POSITIVE_INFINITY, attempt, async () => {
      await removeService(old, attempt, isReplaced);
      return true;
    });
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    const { name } = planned;
    await withWorker(name, busyMs, attempt, async () => {
      const followsRestart = isInForce(planned, before) && evidence.some(({ restarted }) => restarted);
      const seen = await new ServiceChange(planned, attempt, validations, followsRestart).run();
      if (seen) evidence.push(seen);
      return seen !== undefined || !isInForce(rendering.latest(planned), host.state.current);
    });
    if (planned === services.at(-1) || !hasWorker(name, attempt)) continue;
    // A later service may need this one, through a load balancer on this node.
    const service = serviceInForce(rendering.latest(planned));
    await workers.withFiles([name], 'serve', async () => watcher.introduce(service));
  }
  return evidence;
}

/**
 * A process can't start on a mount that hangs, so its service is refused while the old one still serves. A service that
 * is only checked along with others is left out instead. Rollbacks, stops and updates of members go as far as they can.
 */
async function withAnsweringMounts(
  services: readonly RenderedService[],
  attempt: AttemptContext,
): Promise<RenderedService[]> {
  const { rules, scope } = attempt;
  const isUrgent = scope.isRollback || rules.isUrgent;
  const usable: RenderedService[] = [];
  for (const service of services) {
    const isOwn = hasWorker(service.name, attempt);
    try {
      if (!(isOwn && isUrgent)) await networkMounts.require(usedPaths(service));
      usable.push(service);
    } catch (thrown) {
      if (isOwn) throw reportFailure(service, 'preflight', thrown, attempt);
    }
  }
  return usable;
}

function hasWorker(service: string, { journal, workers }: AttemptContext): boolean {
  return journal.begin.service === service || workers.has(service);
}

/**
 * A revision also checks the services that it doesn't change, but leaves out one whose own change takes more than
 * `waitMs`. `work` resolves with whether it has changed the service.
 */
async function withWorker(
  service: string,
  waitMs: number,
  attempt: AttemptContext,
  work: () => Promise<boolean>,
): Promise<void> {
  const { workers, signals, scope } = attempt;
  if (hasWorker(service, attempt)) await work();
  // A later offer can take the service away, also during the wait.
  else if (scope.applies(service))
    await workers.borrow(service, { waitMs, signals }, async () => scope.applies(service) && work());
}

function validate(
  planned: RenderedService,
  attempt: AttemptContext,
  validations: ValidationCache,
): Promise<void> {
  const { journal, workers, rendering } = attempt;
  const { name } = planned;
  return withWorker(name, 0, attempt, () =>
    workers.withFiles([name], 'inspect', async () => {
      const service = journal.hasBegun(name) ? planned : await rendering.refresh(planned);
      await runPreflight(stepsToApply(service, attempt), attempt, validations);
      return false;
    }),
  );
}
