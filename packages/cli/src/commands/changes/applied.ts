import type { ApplyResult } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import type { Deploy } from '../../terminal/output/brief-rollout.js';
import { placementText } from '../../terminal/output/planned-placement.js';
import { warningText } from '../../terminal/output/text.js';
import { followRollout } from '../fleet/follow-rollout.js';
import { type BreakOldReleaseFlags, followPastTrial } from './break-old-release.js';

interface FollowFlags extends BreakOldReleaseFlags {
  readonly detach?: boolean | undefined;
  readonly wait?: boolean;
  /** In ms. */
  readonly timeout?: number;
}

/**
 * Reports a committed revision and, unless `detach` is set, follows its rollout.
 *
 * @throws ShoalError like `followRollout`
 */
export async function followApplied(
  context: CommandContext,
  client: ControllerClient,
  applied: ApplyResult,
  flags: FollowFlags,
  deploy?: Deploy,
): Promise<void> {
  const { detach = false, wait, timeout } = flags;
  for (const warning of context.json ? [] : (applied.warnings ?? [])) {
    context.note(warningText(warning, context.paint));
  }
  // The change is committed, so a failure here must not end the command.
  const git =
    applied.changed && !context.json ? await client.call('git.get', {}).catch(() => undefined) : undefined;
  if (git?.source?.paused)
    context.note(
      warningText(
        'Following Git is paused until you run: shoal git resume. To keep this change: shoal git patch',
        context.paint,
      ),
    );
  const { placement } = applied;
  if (placement !== undefined) context.progress((paint) => placementText(placement, paint));
  if (!applied.changed || detach) {
    context.show(applied, (a) =>
      a.changed
        ? `revision ${a.revision} committed. Follow its rollout: shoal rollout watch --revision ${a.revision}\n`
        : `No changes: revision ${a.revision} already has this content.\n`,
    );
    return;
  }
  context.progress(() => `revision ${applied.revision} committed\n`);
  const options = { wait, timeoutMs: timeout, deploy, isBrief: !context.verbose && !context.json };
  await followPastTrial(context, client, applied.revision, flags, () =>
    followRollout(context, client, applied.revision, options),
  );
}
