import { hashIn, type Request, union } from './part.js';
import type { ConvergeState, FailedChange, Failure, KeptVersions } from './state.js';

type State = Pick<ConvergeState, 'failed' | 'kept' | 'keptOut'>;
type Known = FailedChange & Required<Pick<FailedChange, 'services'>>;

/** Stands for the hashes that versions before 0.4 didn't record. */
export const unknownHash = '';

/** The unresolved failures, newest first. No two of them have the same service. */
export function failuresOf({ failed, kept, keptOut }: State): Known[] {
  if (failed === null) return [];
  const { earlier = [], ...newest } = failed;
  const names = union([newest.failure.service], kept?.migrated, keptOut).filter(Boolean);
  const services = Object.fromEntries(names.map((name) => [name, unknownHash]));
  return [newest, ...earlier].map((one) => ({ services, ...one }));
}

export function failureOf(service: string, state: State): Known | undefined {
  return failuresOf(state).find(({ services }) => Object.hasOwn(services, service));
}

/** The services that a failure has left in another state than before. */
export function unsettledServices(state: State): string[] {
  const open = failuresOf(state).flatMap(({ failure, services }) =>
    failure.undone ? [] : Object.keys(services),
  );
  return union(open, state.kept?.migrated, state.kept?.refused, state.keptOut);
}

/** The failure of a part that would have changed these services. Without any, it belongs to the one that failed. */
export function failedChange(part: Request, changes: readonly string[], failure: Failure): FailedChange {
  const { manifest, hash, revision, attempt = 0 } = part;
  const names = changes.length > 0 ? changes : [failure.service].filter(Boolean);
  const services = Object.fromEntries(names.map((name) => [name, hashIn(manifest, name)]));
  return { hash, revision, attempt, failure, services };
}

/** The state's `failed` without the resolved services, and with `added`. A failure of no service has the name ''. */
export function failedAfter(
  state: State,
  isResolved: (service: string, failed: FailedChange) => boolean,
  added?: FailedChange,
): ConvergeState['failed'] {
  const left = failuresOf(state).flatMap((one) => {
    const all = Object.entries(one.services);
    if (all.length === 0) return isResolved('', one) ? [] : one;
    const open = all.filter(([name]) => !isResolved(name, one));
    return open.length === 0 ? [] : { ...one, services: Object.fromEntries(open) };
  });
  const [newest, ...earlier] = added ? [added, ...left] : left;
  return newest ? { ...newest, ...(earlier.length > 0 && { earlier }) } : null;
}

/** What is kept of the selected services; undefined: nothing. */
export function keptOf({ kept }: State, isSelected: (service: string) => boolean): KeptVersions | undefined {
  if (!kept || !union(kept.migrated, kept.refused).some(isSelected)) return undefined;
  const answers = Object.fromEntries(Object.entries(kept.answers ?? {}).filter(([name]) => isSelected(name)));
  return {
    ...kept,
    migrated: kept.migrated.filter(isSelected),
    refused: kept.refused.filter(isSelected),
    answers,
  };
}
