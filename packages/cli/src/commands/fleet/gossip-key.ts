import { type GossipKeysView, type GossipKeyView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { confirm } from '../../terminal/output/confirm.js';
import { gossipKeysText, rotateQuestion, waitedForLines } from '../../terminal/output/gossip-keys.js';
import { followGossipKeys, rotationProgress } from './follow-gossip-keys.js';

interface WaitFlags {
  /** ms. */
  readonly timeout?: number;
  readonly detach?: boolean;
}

interface IgnoreFlags {
  readonly ignore?: readonly string[];
}

/** How long a single step waits for the members, in ms. */
const stepTimeoutMs = 30_000;

/**
 * Checks a key's fingerprint or its first digits. Other input isn't repeated in the error, because it could
 * be a key.
 */
function fingerprintOf(text: string): string {
  if (/^[0-9a-f]{4,16}$/.test(text)) return text;
  throw new ShoalError(
    'argument-invalid',
    'Invalid fingerprint. Use its 16 hexadecimal digits (0-9, a-f), or at least the first 4',
    {
      hint: 'To list the keys: shoal gossip-key ls',
    },
  );
}

const ignoreText = "Don't wait for this node while it is offline or doesn't report its keys; can be repeated";

const collect = (node: string, before: readonly string[] = []): string[] => [...before, node];

function show(context: CommandContext, view: GossipKeysView): void {
  context.show(view, (v) => gossipKeysText(v, context.paint));
}

/**
 * Follows a rotation until it ends.
 *
 * @throws ShoalError `failed_precondition` if it is aborted
 */
async function followRotation(
  context: CommandContext,
  client: ControllerClient,
  begun: GossipKeysView,
  limits: { readonly timeoutMs?: number },
): Promise<void> {
  const id = begun.rotation?.id ?? 0;
  const view = await followGossipKeys(context, client, {
    ...limits,
    what: `rotation ${id}`,
    // Removing a node in the meantime starts another rotation.
    isReached: ({ rotation }) => rotation === null || rotation.endedAt !== null || rotation.id !== id,
    progress: rotationProgress,
  });
  show(context, view);
  if (view.rotation?.id === id && view.rotation.stage === 'aborted') {
    throw new ShoalError(
      'gossip-key-rotation-aborted',
      `Rotation ${id} was aborted. Both keys stay installed`,
      {
        hint: 'To start another one: shoal gossip-key rotate',
      },
    );
  }
}

async function rotate(
  context: CommandContext,
  flags: WaitFlags & IgnoreFlags & { readonly yes?: boolean },
): Promise<void> {
  const limits = flags.timeout === undefined ? {} : { timeoutMs: flags.timeout };
  await context.withClient(async (client) => {
    if (flags.yes !== true) {
      const { encrypted, members } = await client.call('gossip-key.list', {});
      // Without encryption the controller refuses, so there is nothing to confirm.
      if (encrypted) {
        const { nodes } = await client.call('node.list', {});
        await confirm(rotateQuestion(members, nodes, flags.ignore ?? []));
      }
    }
    const begun = await client.call('gossip-key.rotate', { ignore: flags.ignore ?? [] });
    if (flags.detach === true) show(context, begun);
    else await followRotation(context, client, begun, limits);
  });
}

/** One change of the keys. */
interface Step {
  readonly make: (client: ControllerClient) => Promise<GossipKeysView & { readonly fingerprint: string }>;
  /** How many members have made the change. The key may already be gone. */
  readonly done: (key: GossipKeyView | undefined, members: number) => number;
  readonly words: string;
}

/** Makes one change, waits until the members have followed, and shows the keys. */
async function takeStep(
  context: CommandContext,
  client: ControllerClient,
  flags: WaitFlags & IgnoreFlags,
  step: Step,
): Promise<void> {
  const changed = await step.make(client);
  const { fingerprint } = changed;
  const letOff = new Set(flags.ignore).size;
  const done = (view: GossipKeysView): number =>
    step.done(
      view.keys.find((key) => key.fingerprint === fingerprint),
      view.members,
    );
  if (flags.detach !== true) {
    const view = await followGossipKeys(context, client, {
      timeoutMs: flags.timeout ?? stepTimeoutMs,
      what: 'the change',
      isReached: (v) => done(v) >= v.members - letOff,
      progress: (v) => `key ${fingerprint}: ${done(v)} of ${v.members} members ${step.words}`,
    });
    context.show({ ...view, fingerprint }, (v) => gossipKeysText(v, context.paint));
  } else context.show(changed, (v) => gossipKeysText(v, context.paint));
}

function addSteps(group: Command): void {
  const waits = (command: Command): Command =>
    command
      .option(
        '--timeout <duration>',
        'Wait at most this long for the members to confirm the change (default: 30s)',
        waitingTime,
      )
      .option('--detach', "Don't wait for the members");
  waits(group.command('install'))
    .description(
      'Step 1 of a manual rotation: create a key, and install it on every member without using it yet',
    )
    .action(
      action(async (context: CommandContext, flags: WaitFlags) => {
        await context.withClient(async (client) => {
          const make: Step['make'] = (on) => on.call('gossip-key.install', {});
          const done: Step['done'] = (key) => key?.heldBy ?? 0;
          await takeStep(context, client, flags, { make, done, words: 'hold it' });
        });
      }),
    );
  waits(
    group
      .command('use')
      .argument('<fingerprint>', "The key's fingerprint, or its first digits", fingerprintOf),
  )
    .description('Step 2 of a manual rotation: encrypt with an installed key; fails while a member lacks it')
    .option('--ignore <node>', ignoreText, collect)
    .action(
      action(async (context: CommandContext, fingerprint: string, flags: WaitFlags & IgnoreFlags) => {
        await context.withClient(async (client) => {
          const { ignore = [] } = flags;
          const make: Step['make'] = (on) => on.call('gossip-key.use', { fingerprint, ignore });
          const done: Step['done'] = (key) => key?.usedBy ?? 0;
          await takeStep(context, client, flags, { make, done, words: 'use it' });
        });
      }),
    );
  waits(
    group
      .command('remove')
      .argument('<fingerprint>', "The key's fingerprint, or its first digits", fingerprintOf),
  )
    .description(
      'Step 3 of a manual rotation: remove a key from every member; fails while a member may still use it',
    )
    .option('--ignore <node>', ignoreText, collect)
    .action(
      action(async (context: CommandContext, fingerprint: string, flags: WaitFlags & IgnoreFlags) => {
        await context.withClient(async (client) => {
          const { ignore = [] } = flags;
          const make: Step['make'] = (on) => on.call('gossip-key.remove', { fingerprint, ignore });
          const done: Step['done'] = (key, members) => members - (key?.heldBy ?? 0);
          await takeStep(context, client, flags, { make, done, words: 'removed it' });
        });
      }),
    );
}

/** `shoal gossip-key ls|rotate|ignore|abort|install|use|remove`. */
export function addGossipKeyCommands(program: Command): void {
  const group = program
    .command('gossip-key')
    .description(
      'Show and replace the keys that encrypt gossip, the messages by which nodes watch each other. Keys are identified by their fingerprints. To replace the key, you only need "rotate": it runs the steps "install", "use" and "remove" for you.',
    );
  group
    .command('ls')
    .description('List the keys, how many members hold and use each, and the progress of a rotation')
    .option('-f, --follow', 'Follow a running rotation until it ends; exits with 5 if it is aborted')
    .action(
      action(async (context: CommandContext, flags: { follow?: boolean }) => {
        await context.withClient(async (client) => {
          const view = await client.call('gossip-key.list', {});
          const isRunning = view.rotation !== null && view.rotation.endedAt === null;
          if (flags.follow === true && isRunning) await followRotation(context, client, view, {});
          else show(context, view);
        });
      }),
    );
  group
    .command('rotate')
    .description('Replace the key on all members, without interrupting gossip')
    .option('-y, --yes', "Don't ask for confirmation")
    .option('--ignore <node>', ignoreText, collect)
    .option(
      '--timeout <duration>',
      'Stop watching after this time (default: 10m); the rotation continues',
      waitingTime,
    )
    .option('--detach', 'Start the rotation and return')
    .addHelpText(
      'after',
      '\nThe rotation waits for offline nodes until they reconnect, are removed, or are ignored.',
    )
    .action(action(rotate));
  group
    .command('ignore')
    .argument('<nodes...>', 'The names of the nodes')
    .description(
      "Stop waiting for these nodes in the current rotation, while they are offline or don't report their keys",
    )
    .action(
      action(async (context: CommandContext, nodes: string[]) => {
        await context.withClient(async (client) => {
          show(context, await client.call('gossip-key.ignore', { nodes }));
          const { nodes: views } = await client.call('node.list', {});
          for (const line of waitedForLines(views, nodes)) context.note(line);
        });
      }),
    );
  group
    .command('abort')
    .description('Abort the current rotation; the old and the new key stay installed')
    .action(
      action(async (context: CommandContext) => {
        show(context, await context.withClient((client) => client.call('gossip-key.abort', {})));
      }),
    );
  addSteps(group);
}
