import { ShoalError } from '@shoal/common';

/** For a request whose `basedOn` is outdated. `change`: what has happened since. */
export function changedMeanwhile(change: string): ShoalError {
  return new ShoalError('changed-meanwhile', `${change} meanwhile`, {
    hint: 'Nothing was saved. Check the current state, and repeat your change.',
  });
}
