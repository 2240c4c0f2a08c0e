import { withoutSupplied } from '../certificates/supplied.js';
import { StepFailed } from '../model/step-failed.js';
import type { UpdateMode } from '../workers/service-worker.js';
import { runPreflight } from './admit.js';
import { followSteps } from './apply-step.js';
import type { AttemptContext } from './attempt-context.js';
import { fitsInPlace } from './disruptive-steps.js';
import { ServiceChange } from './service-change.js';
import { ValidationCache } from './validation-cache.js';

/**
 * Updates a service that an attempt has already changed, as part of that attempt. If the service rejects its files, it
 * stays as it is. Any other failure fails the attempt. `update`: the same attempt, with the trigger `in-place`.
 */
export async function joinUpdate(
  name: string,
  mode: UpdateMode,
  { workers }: AttemptContext,
  update: AttemptContext,
): Promise<void> {
  const { journal, rendering, host } = update;
  const isLocked = mode === 'locked';
  const lists = journal.hasBegun(name) ? workers.proxyLists(name) : [];
  if (workers.error !== undefined || (isLocked && lists.length === 0)) return;
  const newer = await rendering.newer(name);
  if (newer === undefined) return;
  const { all, service } = newer;
  try {
    if (isLocked) {
      const steps = service.steps.filter(({ id }) => lists.includes(id));
      await followSteps(steps, service, update);
      return rendering.followSteps(service, steps);
    }
    if (workers.rejected.has(service.digest) || !(await fitsInPlace(service, host, mode === 'observed')))
      return;
    const validations = new ValidationCache(host.clock);
    const isValid = await runPreflight(withoutSupplied(service), update, validations).then(
      () => true,
      (thrown: unknown) => (thrown instanceof StepFailed ? false : Promise.reject(thrown)),
    );
    if (!isValid) return void workers.rejected.add(service.digest);
    await new ServiceChange(service, update, validations).run();
    rendering.follow(all, service);
  } catch (thrown) {
    workers.error = thrown;
  }
}
