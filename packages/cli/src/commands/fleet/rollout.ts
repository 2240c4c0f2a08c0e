import {
  isRolloutEnded,
  listed,
  type OperationInput,
  type RolloutRequestView,
  type RolloutView,
  rolloutName,
  rolloutState,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { paintRolloutStatus, rolloutTable, rolloutText } from '../../terminal/output/rollout.js';
import { printable } from '../../terminal/output/text.js';
import { findRollout, followRollout, type RequestedEnd, rolloutTimeoutOption } from './follow-rollout.js';

type Request = RolloutRequestView['what'] | 'accept';

interface Flags {
  readonly revision?: number;
  readonly service?: string;
  readonly follow?: boolean;
  readonly keep?: boolean;
  readonly wait?: boolean;
  /** In ms. */
  readonly timeout?: number;
}

function inputOf({ revision, service }: Flags): OperationInput<'rollout.get'> {
  return { ...(revision !== undefined && { revision }), ...(service !== undefined && { service }) };
}

/** Someone who named no rollout may have meant another one. */
async function noteOthers(
  context: CommandContext,
  client: ControllerClient,
  flags: Flags,
  shown: RolloutView,
): Promise<void> {
  if (context.json || (flags.revision ?? flags.service) !== undefined || isRolloutEnded(shown.status)) return;
  const { rollouts = [] } = (await client.call('status.get', {}).catch(() => undefined)) ?? {};
  const others = rollouts.filter(
    ({ revision, status }) => revision !== shown.revision && !isRolloutEnded(status),
  );
  if (others.length === 0) return;
  context.note(
    `This is ${rolloutName(shown)}. Also unfinished: ${listed(others.map(rolloutName), 5)}. Choose with --revision or --service.`,
  );
}

/** Takes the revision as an argument too, like `shoal revision show`. */
const withRevision = (run: (context: CommandContext, flags: Flags) => Promise<void>) =>
  action((context, revision: string | undefined, flags: Flags) =>
    run(context, revision === undefined ? flags : { ...flags, revision: positiveInteger(revision) }),
  );

async function show(context: CommandContext, flags: Flags): Promise<void> {
  await context.withClient(async (client) => {
    const rollout =
      flags.follow === true
        ? await findRollout(context, client, inputOf(flags))
        : await client.call('rollout.get', inputOf(flags));
    await noteOthers(context, client, flags, rollout);
    if (flags.follow === true && !isRolloutEnded(rollout.status)) {
      await followRollout(context, client, rollout.revision, { asOutput: true });
      return;
    }
    context.show(rollout, (r) => rolloutText(r, context.paint));
  });
}

async function watch(context: CommandContext, flags: Flags): Promise<void> {
  await context.withClient(async (client) => {
    const rollout = await findRollout(context, client, inputOf(flags));
    await noteOthers(context, client, flags, rollout);
    await followRollout(context, client, rollout.revision, {
      asOutput: true,
      wait: flags.wait,
      timeoutMs: flags.timeout,
    });
  });
}

/** The end that the user requested, if any. */
function endOf(what: Request, { keep }: Flags): RequestedEnd | undefined {
  if (what !== 'abort') return undefined;
  return keep === true ? 'keep' : 'abort';
}

type Send = (client: ControllerClient, flags: Flags) => Promise<RolloutView>;

function answer(rollout: RolloutView, context: CommandContext): string {
  const status = paintRolloutStatus(rolloutState(rollout), context.paint);
  const message = rollout.message === '' ? '' : `${printable(rollout.message)}\n`;
  return `revision ${rollout.revision}: ${status}\n${message}`;
}

function createAction(what: Request, send: Send): (context: CommandContext, flags: Flags) => Promise<void> {
  return (context, flags) =>
    context.withClient(async (client) => {
      const rollout = await send(client, flags);
      if (flags.follow === true)
        await followRollout(context, client, rollout.revision, { requested: endOf(what, flags) });
      else context.show(rollout, (r) => answer(r, context));
    });
}

const requests: readonly (readonly [Request, string, Send])[] = [
  [
    'pause',
    'Finish the nodes in progress and start no others; failures are still rolled back',
    (client, flags) => client.call('rollout.pause', inputOf(flags)),
  ],
  ['resume', 'Continue after a pause', (client, flags) => client.call('rollout.resume', inputOf(flags))],
  [
    'promote',
    'Accept the canary and continue with the other batches',
    (client, flags) => client.call('rollout.promote', inputOf(flags)),
  ],
  [
    'retry',
    'Try the revision again on nodes where it failed, was rolled back, or had not arrived',
    (client, flags) => client.call('rollout.retry', inputOf(flags)),
  ],
  [
    'accept',
    'Continue with a release that failed its checks after its migration had run. Shoal keeps such a release, because the old one may not work with the migrated data. The rest of the rollout only checks health. It also runs a migration that has broken the old release in its trial.',
    (client, flags) => client.call('rollout.retry', { ...inputOf(flags), accept: true }),
  ],
  [
    'abort',
    'End the rollout and roll back its changes',
    (client, flags) =>
      client.call('rollout.abort', { ...inputOf(flags), ...(flags.keep === true ? { keep: true } : {}) }),
  ],
];

const serviceOption = [
  '--service <name>',
  'The running rollout of this service, or else its last one',
] as const;

function addRequests(rollout: Command): void {
  for (const [name, description, send] of requests) {
    const command = rollout
      .command(name)
      .description(description)
      .option(
        '--revision <number>',
        'The rollout of this revision. If several run, you need this or --service',
        positiveInteger,
      )
      .option(...serviceOption)
      .option('-f, --follow', 'Follow the rollout until it ends')
      .action(action(createAction(name, send)));
    if (name === 'abort')
      command.option(
        '--keep',
        "Don't roll back: finish the nodes in progress and leave all nodes as they are; also stops a rollback",
      );
  }
}

/** `shoal rollout ls|show|watch|pause|resume|promote|retry|accept|abort`. */
export function addRolloutCommands(program: Command): void {
  const rollout = program
    .command('rollout')
    .description('Show and control rollouts. A rollout applies one revision of the spec to the nodes.');
  rollout
    .command('ls')
    .description('List rollouts, newest first')
    .option('-n, --limit <count>', 'List at most this many', positiveInteger, 20)
    .action(
      action(async (context: CommandContext, { limit }: { limit: number }) => {
        const { rollouts } = await context.withClient((client) => client.call('rollout.list', { limit }));
        context.show(rollouts, (r) => rolloutTable(r, context.paint));
      }),
    );
  rollout
    .command('show')
    .argument(
      '[revision]',
      'The number of the revision that is rolled out (default: the newest that runs, or else the newest)',
    )
    .alias('status')
    .description(
      'Show the progress of a rollout: what it is waiting for, the state of each node, and failures',
    )
    .option('--revision <number>', 'The rollout of this revision', positiveInteger)
    .option(...serviceOption)
    .option('-f, --follow', 'Follow the rollout until it ends; exits with 7 if it fails')
    .action(withRevision(show));
  rollout
    .command('watch')
    .argument(
      '[revision]',
      'The number of the revision that is rolled out (default: the newest that runs, or else the newest)',
    )
    .description('Follow a rollout until it ends; exits with 7 if it fails, 5 if it is aborted or superseded')
    .option('--revision <number>', 'The rollout of this revision', positiveInteger)
    .option(...serviceOption)
    .option(
      '--wait',
      'Keep waiting while Shoal watches the changed services after the rollout (rollout.watch, 2m by default); exits with 7 if they start to fail',
    )
    .addOption(rolloutTimeoutOption())
    .action(withRevision(watch));
  addRequests(rollout);
}
