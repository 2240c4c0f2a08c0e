import { ShoalError } from '@shoal/common';
import { brokeOldRelease } from '@shoal/common/words';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';

export interface BreakOldReleaseFlags {
  readonly breakOldRelease?: boolean;
  readonly yes?: boolean;
}

/** Follows a rollout. If its migration breaks the old release in a copy, the flag or a person on a terminal lets it continue. */
export async function followPastTrial(
  context: CommandContext,
  client: ControllerClient,
  revision: number,
  { breakOldRelease, yes }: BreakOldReleaseFlags,
  follow: () => Promise<unknown>,
): Promise<void> {
  try {
    await follow();
  } catch (thrown) {
    const canAsk = !yes && process.stdin.isTTY && process.stderr.isTTY;
    if (!breakOldRelease && !canAsk) throw thrown;
    const rollout = await client.call('rollout.get', { revision }).catch(() => undefined);
    if (rollout === undefined || !brokeOldRelease(rollout)) throw thrown;
    context.note(ShoalError.from(thrown).message);
    if (!breakOldRelease)
      await confirm(
        'The migration breaks the old release, which serves until it is replaced. Migrate anyway?',
      );
    await client.call('rollout.retry', { revision, accept: true });
    await follow();
  }
}
