import { isRolloutEnded, type OperationInput, type RolloutView, ShoalError } from '@shoal/common';
import type { CoreOperationDeps } from './deps.js';

/** How many ended rollouts are searched for a service. */
const searched = 100;

/**
 * The revision of the rollout that a caller names; undefined if it names none. Of several unfinished ones of a service,
 * a reader gets the oldest, which is the one that runs.
 *
 * @throws ShoalError `not_found`, and `rollout-ambiguous` if a request could mean several
 */
export async function namedRollout(
  rollouts: CoreOperationDeps['rollouts'],
  { revision, service }: OperationInput<'rollout.get'>,
  purpose: 'read' | 'request',
): Promise<number | undefined> {
  if (service === undefined) return revision;
  const matches = (one: Pick<RolloutView, 'services'>) => one.services?.includes(service) === true;
  const hint = 'List the rollouts: shoal rollout ls';
  if (revision !== undefined) {
    const named = rollouts.current.find((one) => one.revision === revision) ?? (await rollouts.get(revision));
    if (matches(named)) return revision;
    throw new ShoalError('rollout-unknown', `The rollout of revision ${revision} doesn't change ${service}`, {
      hint,
    });
  }
  const own = rollouts.current.filter(matches);
  const running = own.filter(({ status }) => !isRolloutEnded(status));
  if (purpose === 'request' && running.length > 1) {
    const numbers = running.map((one) => one.revision).join(', ');
    throw new ShoalError(
      'rollout-ambiguous',
      `Several rollouts of ${service} run or wait: revisions ${numbers}`,
      {
        hint: 'Name one with --revision',
      },
    );
  }
  const found = running[0] ?? own.at(-1) ?? (await rollouts.list(searched)).find(matches);
  if (found !== undefined) return found.revision;
  throw new ShoalError('rollout-unknown', `No recent rollout has changed a service "${service}"`, { hint });
}
