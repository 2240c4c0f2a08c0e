import type { EditedSpec, OperationInput, RolloutStrategy, ServiceSpec } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { nonNegativeInteger } from '../../terminal/output/arguments.js';
import { strategyOption } from '../../terminal/output/strategy.js';
import { warningText } from '../../terminal/output/text.js';
import { followApplied } from './applied.js';
import { applyOnce } from './commit-once.js';
import { reviewChange } from './review-change.js';
import { showPlan } from './spec.js';

/** The flags of `withCommitOptions`, and `--yes` of commands that can stop a service. */
export interface CommitFlags {
  readonly plan?: boolean;
  readonly reason?: string;
  readonly basedOn?: number;
  readonly strategy?: RolloutStrategy;
  readonly yes?: boolean;
  readonly pastMigrations?: boolean;
  readonly detach?: boolean;
}

export type SpecEdit = OperationInput<'spec.edit'>['edits'][number];
export type Services = Readonly<Record<string, ServiceSpec>>;

/** Adds the options of a command that edits the spec. */
export function withCommitOptions(command: Command): Command {
  return command
    .option('--plan', 'Only show the plan, with a check on the nodes')
    .option('--reason <text>', 'Record why you make this change; the text is stored with the revision')
    .option(
      '--based-on <revision>',
      'Fail if another revision was committed after this one',
      nonNegativeInteger,
    )
    .addOption(strategyOption())
    .option('--detach', "Don't wait for the rollout to end");
}

/** What an edit starts from. The first spec of a cluster is no edit of a revision. */
export function baseOf(
  { editOf, basedOn: newest }: Pick<EditedSpec, 'editOf' | 'basedOn'>,
  { basedOn = editOf ? undefined : newest }: { readonly basedOn?: number | undefined } = {},
): { editOf?: number; basedOn?: number } {
  return { ...(editOf && { editOf }), ...(basedOn !== undefined && { basedOn }) };
}

/** Edits the spec, and plans or commits the result. It fails if someone changes the same services meanwhile. */
export function changeSpec(
  context: CommandContext,
  defaultReason: string,
  flags: CommitFlags,
  editsFor: (services: Services, client: ControllerClient) => Promise<readonly SpecEdit[]>,
  more: Pick<OperationInput<'spec.edit'>, 'rename'> = {},
): Promise<void> {
  const { reason = defaultReason, strategy, pastMigrations } = flags;
  return context.withClient(async (client) => {
    const present = await client.call('spec.edit', { edits: [] });
    const { editOf } = present;
    const base = baseOf(present, flags);
    const edits = await editsFor(present.content.services, client);
    const { spec, warnings } = await client.call('spec.edit', { edits, ...more, ...base });
    for (const warning of context.json ? [] : warnings) context.note(warningText(warning, context.paint));
    if (flags.plan) return showPlan(context, { spec, onNodes: true, ...(editOf && { editOf }) });
    const input: OperationInput<'spec.apply'> = {
      spec,
      reason,
      ...base,
      ...(strategy && { strategy }),
      ...(pastMigrations && { pastMigrations }),
    };
    const reviewed = await reviewChange(context, client, input, flags.yes === true);
    const applied = await applyOnce(context, client, reviewed);
    await followApplied(context, client, applied, flags);
    if (applied.changed)
      context.progress(() => 'Update your copy of the spec: shoal revision show > cluster.yaml\n');
  });
}
