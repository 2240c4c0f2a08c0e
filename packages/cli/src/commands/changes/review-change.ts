import { type Loss, type OperationInput, type Plan, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { planSummary, warningLines } from '../../terminal/output/plan.js';

type Change = OperationInput<'spec.apply'>;

/** The plan; undefined if the spec is refused. Applying then reports why, and the attempt is recorded. */
async function planOf(
  client: ControllerClient,
  { spec, file = 'cluster.yaml', blueprints, secretFiles, uploads, editOf }: Change,
): Promise<Plan | undefined> {
  try {
    return await client.call('spec.plan', {
      spec,
      file,
      ...(blueprints && { blueprints }),
      ...(secretFiles && { secretFiles }),
      ...(uploads && { uploads }),
      ...(editOf && { editOf }),
    });
  } catch (error) {
    if (['invalid_input', 'permission_denied', 'resource_exhausted'].includes(ShoalError.from(error).code))
      return undefined;
    throw error;
  }
}

/**
 * Summarizes a change, and asks on a terminal if something would be lost. Returns the change to send. Without a
 * terminal or `yes`, the controller decides.
 *
 * @param planned - its plan, if the caller already has that
 * @throws ShoalError `cancelled`
 */
export async function reviewChange(
  context: CommandContext,
  client: ControllerClient,
  change: Change,
  yes: boolean,
  planned?: Plan,
): Promise<Change> {
  const canConfirm = yes || (process.stdin.isTTY && process.stderr.isTTY);
  if (context.json && !canConfirm) return change;
  const plan = planned ?? (await planOf(client, change));
  if (plan === undefined || (change.basedOn ?? plan.basedOn) !== plan.basedOn) return change;
  context.progress((paint) => planSummary(plan, paint));
  const mayRevert = change.allowReverts || change.basedOn !== undefined;
  const losses = (plan.losses ?? []).filter(({ kind }) => kind !== 'revert' || !mayRevert);
  if (losses.length === 0 || !canConfirm) return change;
  context.note(
    warningLines(
      losses.map(({ text }) => text),
      context.paint,
    ).trimEnd(),
  );
  if (!yes) await confirm('Apply anyway?');
  const isAccepted = (kind: Loss['kind']): boolean => !yes && losses.some((loss) => loss.kind === kind);
  const goesBack = {
    ...(isAccepted('migration') && { pastMigrations: true }),
    ...(isAccepted('old-secret') && { oldSecrets: true }),
  };
  // The answer doesn't cover a revision that someone commits meanwhile. The controller checks that for an edit.
  return { ...change, ...goesBack, confirmed: true, ...(!change.editOf && { basedOn: plan.basedOn }) };
}
