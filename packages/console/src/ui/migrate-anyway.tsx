import type { RolloutView } from '@shoal/common';
import { brokeOldRelease } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { updateRollout } from '../data/state/cluster.js';
import { DialogButton } from './dialog-button.js';

/** Continues a rollout that has stopped because its migration broke the old release in a copy. */
export function MigrateAnyway({ rollout }: { readonly rollout: RolloutView }): JSX.Element | null {
  if (!rollout.possible.includes('retry') || !brokeOldRelease(rollout)) return null;
  const accept = () => updateRollout(call('rollout.retry', { revision: rollout.revision, accept: true }));
  return (
    <DialogButton label="Migrate anyway" subject={`in revision ${rollout.revision}`} submit={accept}>
      <p>
        In a copy of the data, the old release didn’t work after this migration. Visitors will get errors
        until all nodes have the new release, and Shoal won’t return to the old one by itself.
      </p>
    </DialogButton>
  );
}
