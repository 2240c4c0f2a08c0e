import { type ConvergeState, isStopped, type UnstartedRelease } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';

/** The releases that have never run, after an attempt has succeeded. `released`: the services that its revision changed. */
export function unstartedAfter(
  { trigger, journal: { begin } }: Pick<AttemptContext, 'trigger' | 'journal'>,
  released: readonly string[],
  state: ConvergeState,
): UnstartedRelease[] {
  const isSettled = (name: string): boolean =>
    released.includes(name) || (name === begin.service && (trigger === 'start' || trigger === 'restart'));
  const added = released
    .filter((service) => isStopped(service, state))
    .map((service) => {
      const rehearsal = begin.gate?.rehearsals?.find((one) => one.service === service);
      return { service, revision: begin.revision, ...(rehearsal && { rehearsal }) };
    });
  const kept = (state.unstarted ?? []).filter(
    ({ service }) => !isSettled(service) && state.services.some(({ name }) => name === service),
  );
  return [...kept, ...added];
}
