import { ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';

/** @throws ShoalError `deploy-git-followed` if `change` would pause the Git branch that the cluster follows */
export async function refuseIfFollowingGit(
  client: ControllerClient,
  change = 'a rollback',
  hint = 'Revert the commit instead. To roll back here anyway, add --pause-git.',
): Promise<void> {
  const { source } = await client.call('git.get', {});
  if (source && !source.paused)
    throw new ShoalError('deploy-git-followed', `This cluster follows Git, and ${change} would pause that`, {
      hint,
    });
}
