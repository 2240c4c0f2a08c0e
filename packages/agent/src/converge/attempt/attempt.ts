import type { ServiceEvidence__Output } from '@shoal/common';
import { networkMounts } from '../../host/network-mounts.js';
import { throwIfStopped } from '../context/signals.js';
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
import { triggers } from './triggers.js';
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
  const { journal, host, workers, watcher, scope } = attempt;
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
  for (const { name } of removed) if (!hasWorker(name, attempt)) await workers.reserve(name);
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    await new ServiceChange(service, { ...attempt, trigger: 'preparation' }, validations).run();
    await noteOldAnswers(service, attempt);
  }
  for (const old of removed) {
    const isReplaced = all.services.some(({ name }) => name === old.name);
    await removeService(old, attempt, isReplaced);
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    const { name } = planned;
    const isBorrowed = !hasWorker(name, attempt);
    if (isBorrowed && !(await borrow(name, attempt))) continue;
    const followsRestart = isInForce(planned, before) && evidence.some(({ restarted }) => restarted);
    const seen = await new ServiceChange(planned, attempt, validations, followsRestart).run();
    const service = attempt.rendering.latest(planned);
    if (seen) evidence.push(seen);
    if (isBorrowed && !seen && isInForce(service, host.state.current)) workers.release(name);
    else if (planned !== services.at(-1)) {
      workers.unlock(name, 'new');
      // A later service may need this one, through a load balancer on this node.
      watcher.introduce(serviceInForce(service));
    }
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
  const { trigger, scope } = attempt;
  const isUrgent = scope.isRollback || trigger === 'stop' || triggers[trigger].isUpdate;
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

/** A revision also checks the services that it doesn't change, but leaves out those in a long change of their own. */
async function borrow(service: string, { host, workers, signals, scope }: AttemptContext): Promise<boolean> {
  if (!scope.applies(service)) return false;
  if (await workers.reserve(service, AbortSignal.abort())) return true;
  const timeout = new AbortController();
  void host.clock.sleep(busyMs, AbortSignal.any([timeout.signal, signals.wakes])).then(() => timeout.abort());
  const isReserved = await workers.reserve(service, timeout.signal);
  timeout.abort();
  throwIfStopped(signals);
  if (scope.applies(service)) return isReserved;
  await workers.lock(service);
  workers.release(service);
  return false;
}

async function validate(
  planned: RenderedService,
  attempt: AttemptContext,
  validations: ValidationCache,
): Promise<void> {
  const { journal, workers, rendering, scope } = attempt;
  const { name } = planned;
  const isBorrowed = !hasWorker(name, attempt);
  if (isBorrowed && !(scope.applies(name) && (await workers.reserve(name, AbortSignal.abort())))) return;
  await workers.whileLocked(name, async () => {
    const service = journal.hasBegun(name) ? planned : await rendering.refresh(planned);
    await runPreflight(stepsToApply(service, attempt), attempt, validations);
  });
  if (!isBorrowed) return;
  await workers.lock(name);
  workers.release(name);
}
