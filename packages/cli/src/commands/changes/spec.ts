import { type OperationInput, type Plan, parseSpec, type RolloutStrategy, ShoalError } from '@shoal/common';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { type LocateWarnings, withSpec } from '../../tasks/blueprint/with-spec.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import type { Deploy } from '../../terminal/output/brief-rollout.js';
import { planText, wouldChange } from '../../terminal/output/plan.js';
import { planMarkdown } from '../../terminal/output/plan-markdown.js';
import { strategyOption } from '../../terminal/output/strategy.js';
import { repairReportedDrift } from '../fleet/drift.js';
import { awaitEncryption } from '../fleet/follow-network.js';
import { rolloutTimeoutOption } from '../fleet/follow-rollout.js';
import { followApplied } from './applied.js';
import { applyOnce } from './commit-once.js';
import { reviewChange } from './review-change.js';
import { oldSecretsOption, pastMigrationsOption } from './way-back.js';

/** Time limit for a dry run, which waits for all nodes, in ms. */
const dryRunTimeoutMs = 180_000;

/** Follows the codes of errors, so that a script can tell a change from a failure. */
export const wouldChangeCode = 8;

interface PlanFlags {
  readonly env?: string;
  readonly onNodes?: boolean;
  readonly preview?: boolean;
  readonly exitCode?: boolean;
  readonly markdown?: boolean;
}

async function plan(context: CommandContext, path: string, flags: PlanFlags): Promise<void> {
  if (flags.markdown && context.json)
    throw new ShoalError('argument-invalid', 'Use either --markdown or --json');
  if (flags.preview && flags.onNodes)
    throw new ShoalError('argument-invalid', 'Use either --preview or --on-nodes');
  await withSpec(context, path, flags.env, (input, located) =>
    showPlan(context, { ...input, onNodes: flags.onNodes === true }, flags, located),
  );
}

/** @throws ShoalError `step_failed` if a node would refuse the change */
export async function showPlan(
  context: CommandContext,
  input: OperationInput<'spec.plan'> & { onNodes: boolean },
  { env, exitCode, markdown, preview }: PlanFlags = {},
  located = (plan: Plan): Plan => plan,
): Promise<void> {
  const { onNodes, nodes: _, ...text } = input;
  const ask = (client: ControllerClient): Promise<Plan> =>
    preview ? client.call('spec.preview', text) : client.call('spec.plan', input).catch(suggestPreview);
  const made = located(await context.withClient(ask, { timeoutMs: dryRunTimeoutMs }));
  context.show(made, (p) =>
    markdown ? planMarkdown(p, { onNodes, environment: env }) : planText(p, context.paint, { onNodes }),
  );
  refuseProblems(made);
  if (exitCode && wouldChange(made)) process.exitCode = wouldChangeCode;
}

function suggestPreview(thrown: unknown): never {
  const { reason, message } = ShoalError.from(thrown);
  if (reason !== 'role-insufficient') throw thrown;
  throw new ShoalError(reason, message, { hint: 'A viewer can use: shoal plan --preview' });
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

/** The flags of `withApplyOptions`. */
export interface ApplyFlags {
  readonly timeout?: number;
  readonly env?: string;
  readonly reason?: string;
  readonly basedOn?: number;
  readonly yes?: boolean;
  readonly allowReverts?: boolean;
  readonly pastMigrations?: boolean;
  readonly breakOldRelease?: boolean;
  readonly oldSecrets?: boolean;
  readonly detach?: boolean;
  readonly wait?: boolean;
  readonly accept?: readonly string[];
  readonly strategy?: RolloutStrategy;
}

/** What a command knows about its change, apart from the flags. */
interface ApplyDetails {
  readonly located?: LocateWarnings | undefined;
  /** Only for `shoal deploy`. */
  readonly deploy?: Deploy;
  /** The plan, if the command already has one that still holds. */
  readonly planned?: Plan | undefined;
}

function apply(context: CommandContext, path: string, flags: ApplyFlags): Promise<void> {
  return withSpec(context, path, flags.env, (input, located) =>
    applySpec(context, input, flags, { located }),
  );
}

/** Reviews and commits a spec, and follows its rollout. */
export function applySpec(
  context: CommandContext,
  input: OperationInput<'spec.preview'>,
  flags: ApplyFlags,
  { located = (answer) => answer, deploy, planned }: ApplyDetails,
): Promise<void> {
  const options = {
    ...(flags.reason === undefined ? {} : { reason: flags.reason }),
    ...(flags.basedOn === undefined ? {} : { basedOn: flags.basedOn }),
    ...(flags.allowReverts && { allowReverts: true }),
    ...(flags.oldSecrets && { oldSecrets: true }),
    ...(flags.pastMigrations && { pastMigrations: true }),
    ...(flags.strategy === undefined ? {} : { strategy: flags.strategy }),
    ...(flags.accept === undefined ? {} : { accept: flags.accept }),
  };
  return context.withClient(async (client) => {
    const change = await reviewChange(context, client, { ...input, ...options }, flags.yes === true, planned);
    const applied = await applyOnce(context, client, change);
    // After an apply that gave up on the tunnel, its repetition must not report success either.
    if (!applied.changed && !flags.detach) await awaitEncryption(context, client, undefined, flags.timeout);
    if (!applied.changed && !flags.detach && deploy === undefined) await repairReportedDrift(context);
    await followApplied(context, client, located(applied), flags, deploy);
  });
}

function render(context: CommandContext, path: string, flags: { env?: string }): Promise<void> {
  return withSpec(context, path, flags.env, async ({ spec, file, blueprints = [], secretFiles = [] }) => {
    parseSpec(spec, file);
    const names = (all: readonly { file?: string }[]) => all.map((one) => one.file);
    context.show({ spec, blueprints: names(blueprints), secretFiles: names(secretFiles) }, () => spec);
  });
}

function urlPath(text: string): string {
  if (/^\/[!-~]*$/.test(text)) return text;
  throw new InvalidArgumentError('Expected a path such as /admin, or / for all.');
}

const environmentOption = (): Option =>
  new Option(
    '--env <name>',
    'Use the overlay environments/NAME.yaml; required if the folder has environments',
  );

/** Adds the options that `shoal apply` and `shoal deploy` share. */
export function withApplyOptions(command: Command): Command {
  return command
    .addOption(environmentOption())
    .option('--reason <text>', 'Record why you make this change; the text is stored with the revision')
    .option('--based-on <revision>', 'Fail if another revision was committed after this one', positiveInteger)
    .option(
      '-y, --yes',
      "Don't ask, even if the change removes running services or reverts other people's changes",
    )
    .option(
      '--allow-reverts',
      "Don't ask if the change reverts other people's changes; removing services still needs --yes",
    )
    .addOption(pastMigrationsOption())
    .addOption(
      new Option(
        '--break-old-release',
        "Run a migration even if its trial shows that the old release doesn't work afterwards",
      ).conflicts('detach'),
    )
    .addOption(oldSecretsOption())
    .addOption(strategyOption())
    .option(
      '--accept <path>',
      'Let URLs at and below this path change their HTTP status from 2xx to 3xx or 4xx, which otherwise fails the rollout. Use / for all paths; can be repeated',
      (path: string, paths: readonly string[] = []) => [...paths, urlPath(path)],
    )
    .option('--detach', "Don't wait for the rollout to end")
    .addOption(rolloutTimeoutOption().conflicts('detach'))
    .addOption(
      new Option(
        '--wait',
        'Keep waiting while Shoal watches the changed services after the rollout (rollout.watch, 2m by default); exits with 7 if they start to fail',
      ).conflicts('detach'),
    );
}

/** `shoal plan`, `shoal apply` and `shoal spec render`. */
export function addSpecCommands(program: Command): void {
  program
    .command('plan')
    .argument('<file>', 'The spec: a YAML file, a folder, or - for standard input')
    .description('Preview what a spec would change, without applying it')
    .addOption(environmentOption())
    .option(
      '--on-nodes',
      'Also check the changes on each affected node; exits with 7 if a node would refuse them',
    )
    .option(
      '--preview',
      'Plan without decrypting secrets or contacting image registries. The role viewer is enough, so it suits pull requests',
    )
    .option('--exit-code', `Exit with ${wouldChangeCode} if something would change`)
    .option('--markdown', 'Print Markdown, for a comment on a pull request')
    .action(action(plan));
  const applyCommand = program
    .command('apply')
    .argument('<file>', 'The spec: a YAML file, a folder, or - for standard input')
    .description(
      'Store a spec as a new revision, roll it out, and wait until the rollout ends and a change of the encryption is complete. Ctrl-C only stops the waiting: the rollout continues. Exits with 7 if the rollout fails. Exits with 5 if the change needs a confirmation that it did not get, or if the rollout is aborted or replaced by a newer one. Add --verbose to see every step on every node.',
    );
  withApplyOptions(applyCommand).action(action(apply));
  program
    .command('spec')
    .description('Work with a spec that is a folder')
    .command('render')
    .argument('<folder>', 'The folder that contains cluster.yaml')
    .description(
      'Merge the files of a spec folder, and print the result. This is the spec that "shoal plan" and "shoal apply" would send. Needs no controller.',
    )
    .addOption(environmentOption())
    .action(action(render));
}
