import { contentHash, type OperationInput, type Plan, type RolloutStrategy, ShoalError } from '@shoal/common';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { readSpec } from '../../tasks/blueprint/read-spec.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { planText } from '../../terminal/output/plan.js';
import { strategyOption } from '../../terminal/output/strategy.js';
import { followApplied } from './applied.js';
import { commitOnce } from './commit-once.js';
import { reviewChange } from './review-change.js';

/** Time limit for a dry run, which waits for all nodes, in ms. */
const dryRunTimeoutMs = 180_000;

async function plan(context: CommandContext, file: string, flags: { onNodes?: boolean }): Promise<void> {
  await showPlan(context, { ...(await readSpec(file)), onNodes: flags.onNodes === true });
}

/** @throws ShoalError `step_failed` if a node would refuse the change */
export async function showPlan(
  context: CommandContext,
  input: OperationInput<'spec.plan'> & { onNodes: boolean },
): Promise<void> {
  const made = await context.withClient((client) => client.call('spec.plan', input), {
    timeoutMs: dryRunTimeoutMs,
  });
  context.show(made, (p) => planText(p, context.paint, { onNodes: input.onNodes }));
  refuseProblems(made);
}

/** @throws ShoalError `step_failed` if a node would refuse the change */
function refuseProblems({ nodes }: Plan): void {
  const problems = nodes.flatMap(({ node, differences }) =>
    differences.filter(({ problem }) => problem !== '').map((d) => `${node} ${d.service}/${d.step}`),
  );
  if (problems.length === 0) return;
  throw new ShoalError('dry-run-refused', `Nodes would refuse this change: ${problems.join(', ')}`, {
    hint: 'The plan above shows the reasons. Nothing was changed.',
  });
}

interface ApplyFlags {
  readonly reason?: string;
  readonly basedOn?: number;
  readonly yes?: boolean;
  readonly detach?: boolean;
  readonly wait?: boolean;
  readonly accept?: readonly string[];
  readonly strategy?: RolloutStrategy;
}

async function apply(context: CommandContext, file: string, flags: ApplyFlags): Promise<void> {
  const input = {
    ...(await readSpec(file)),
    ...(flags.reason === undefined ? {} : { reason: flags.reason }),
    ...(flags.basedOn === undefined ? {} : { basedOn: flags.basedOn }),
    ...(flags.strategy === undefined ? {} : { strategy: flags.strategy }),
    ...(flags.accept === undefined ? {} : { accept: flags.accept }),
  };
  await context.withClient(async (client) => {
    const change = await reviewChange(context, client, input, flags.yes === true);
    const applied = await commitOnce(context, client, {
      send: () => client.call('spec.apply', change),
      specHash: async () => contentHash(change.spec),
    });
    await followApplied(context, client, applied, flags);
  });
}

function urlPath(text: string): string {
  if (/^\/[!-~]*$/.test(text)) return text;
  throw new InvalidArgumentError('Expected a path such as /admin, or / for all.');
}

/** `shoal plan` and `shoal apply`. */
export function addSpecCommands(program: Command): void {
  program
    .command('plan <file>')
    .description('Preview what a spec would change, without applying it (-: standard input)')
    .option(
      '--on-nodes',
      'Also check the changes on each affected node; exits with 7 if a node would refuse them',
    )
    .action(action(plan));
  program
    .command('apply <file>')
    .description(
      'Commit a spec as a new revision, roll it out, and wait until the rollout ends (-: standard input). Exits with 7 if the rollout fails, or 5 if it is not confirmed, aborted or superseded. With --verbose, it prints every step on every node.',
    )
    .option('--reason <text>', 'The reason, stored with the revision')
    .option('--based-on <revision>', 'Fail if another revision was committed after this one', positiveInteger)
    .option('-y, --yes', 'Apply even if it removes running services or reverts changes of others')
    .addOption(strategyOption())
    .option(
      '--accept <path>',
      'Accept that answers at and below this path change from 2xx to 3xx or 4xx (/: all); can be repeated',
      (path: string, paths: readonly string[] = []) => [...paths, urlPath(path)],
    )
    .option('--detach', "Don't wait for the rollout to end")
    .addOption(
      new Option(
        '--wait',
        'Also wait for the watch after the rollout; exits with 7 if services go bad',
      ).conflicts('detach'),
    )
    .action(action(apply));
}
