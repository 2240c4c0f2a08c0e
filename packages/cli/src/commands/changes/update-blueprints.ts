import { type BlueprintUpdate, type OperationInput, type Plan, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { stepsText, updatesText } from '../../tasks/upgrade/text.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { planText, warningLines } from '../../terminal/output/plan.js';
import { isRefused, nodesSummary } from '../../terminal/output/planned-nodes.js';
import type { Palette } from '../../terminal/output/text.js';
import { followApplied } from './applied.js';

interface UpdateFlags {
  readonly dryRun?: boolean;
  readonly backup: boolean;
  readonly detach?: boolean;
  readonly yes?: boolean;
}

type Selection = OperationInput<'release.plan-update'>;

const hour = 3_600_000;

function summary(plan: Plan, paint: Palette): string {
  return `${warningLines([...plan.warnings, ...(plan.losses ?? []).map(({ text }) => text)], paint)}\n${nodesSummary(plan.nodes, paint)}`;
}

/**
 * Asks the nodes what an update would restart, and prints that.
 * @throws ShoalError `dry-run-refused`
 */
export async function previewUpdate(context: CommandContext, chosen: Selection): Promise<Plan> {
  const plan = await context.withClient((client) => client.call('release.plan-update', chosen), {
    timeoutMs: 300_000,
  });
  if (plan.blueprints.length === 0) return plan;
  context.progress((paint) =>
    context.verbose ? planText(plan, paint, { onNodes: true }) : summary(plan, paint),
  );
  if (plan.nodes.some(isRefused))
    throw new ShoalError('dry-run-refused', 'Nothing was updated, because nodes would refuse it');
  return plan;
}

/** Backs up the databases among these services, updates all of them, and follows the rollout. */
export async function runUpdate(
  context: CommandContext,
  updates: readonly BlueprintUpdate[],
  flags: Pick<UpdateFlags, 'backup' | 'detach'> & { readonly confirmed?: boolean },
): Promise<void> {
  const { backup, confirmed } = flags;
  const databases = updates.filter(({ needsBackup }) => backup && needsBackup);
  if (databases.length > 0)
    context.progress(() => `Backing up ${databases.map(({ service }) => service).join(', ')} ...\n`);
  const services = updates.map(({ service }) => service);
  const applied = await context.withClient(
    (client) => client.call('release.update', { services, backup, ...(confirmed && { confirmed }) }),
    {
      timeoutMs: 300_000 + databases.length * hour,
    },
  );
  await context.withClient((client) => followApplied(context, client, applied, flags));
}

async function update(context: CommandContext, names: string[], flags: UpdateFlags): Promise<void> {
  const chosen = names.length > 0 ? { services: names } : {};
  const pending = await context.withClient((client) => client.call('release.list-updates', chosen));
  const { updates, steps } = pending;
  if (updates.length === 0) return context.show(pending, () => 'The blueprints are up to date.\n');
  context.progress(() => `${updatesText(updates)}${steps.length > 0 ? `\n${stepsText(steps)}` : ''}`);
  const plan = await previewUpdate(context, chosen);
  if (plan.blueprints.length === 0) return context.show(pending, () => 'Nothing to update.\n');
  if (flags.dryRun) return context.show({ ...pending, plan }, () => '');
  if (!flags.yes) await confirm('Update these services?');
  await runUpdate(
    context,
    updates.filter(({ isPinned }) => !isPinned),
    { ...flags, confirmed: plan.losses !== undefined },
  );
}

/** `shoal blueprint update`. */
export function addBlueprintUpdateCommand(blueprint: Command): void {
  blueprint
    .command('update')
    .argument('[service...]', 'The services to update (default: all that are behind)')
    .description(
      'Give services the newest versions of their blueprints. This can restart them, node by node.',
    )
    .option('--dry-run', 'Show what is behind and what would restart, and change nothing')
    .option('--no-backup', "Don't back up databases first")
    .option('--detach', "Don't wait for the rollout")
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(update));
}
