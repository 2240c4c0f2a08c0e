import type { EventKind, EventView, OperationInput } from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { eventKinds, eventLine } from '../../terminal/output/event-line.js';
import { parseSince, warnAboutUnknown } from './logs.js';

interface EventFlags {
  readonly follow?: boolean;
  readonly node?: string;
  readonly service?: string;
  readonly kind?: readonly EventKind[];
  readonly since?: string;
  readonly lines: number;
}

/** How many events that happened in the meantime are shown. */
const missedEvents = 1000;

type Filter = Omit<OperationInput<'event.follow'>, 'backlog'>;

function filterOf({ node, service, kind, since }: EventFlags): Filter {
  return {
    ...(node === undefined ? {} : { node }),
    ...(service === undefined ? {} : { service }),
    ...(kind === undefined ? {} : { kinds: kind }),
    ...(since === undefined ? {} : { since: parseSince(since, Date.now()) }),
  };
}

/**
 * Prints events until Ctrl-C. While the controller restarts, it waits for it, then continues with the events
 * that happened in the meantime.
 */
export async function followEvents(
  context: CommandContext,
  client: ControllerClient,
  filter: Filter,
  lines: number,
): Promise<void> {
  // Fails if the controller can't be reached now.
  await client.call('event.list', { ...filter, limit: 1 });
  let newest = '';
  let backlog = lines;
  const open = (): AsyncIterable<EventView> => {
    const input = { ...filter, backlog };
    backlog = missedEvents;
    return client.watch('event.follow', input, context.interrupted);
  };
  await keepFollowing(context, open, (event) => {
    if (event.id <= newest) return;
    newest = event.id;
    context.showLine(event, (one) => eventLine(one, context.paint));
  });
}

async function events(context: CommandContext, flags: EventFlags): Promise<void> {
  const { lines, service } = flags;
  const filter = filterOf(flags);
  await context.withClient(async (client) => {
    if (flags.follow === true) {
      if (service !== undefined) await warnAboutUnknown(context, client, { service });
      await followEvents(context, client, filter, lines);
      return;
    }
    const found = await client.call('event.list', { ...filter, limit: lines });
    if (found.events.length === 0 && service !== undefined)
      await warnAboutUnknown(context, client, { service });
    for (const event of [...found.events].reverse())
      context.showLine(event, (one) => eventLine(one, context.paint));
    if (found.truncated) context.note('There are older events; to see more, use -n N.');
  });
}

/** `shoal events [-f]`. */
export function addEventsCommand(program: Command): void {
  program
    .command('events')
    .description(
      'Show what happened in the cluster, oldest first: crashes, restarts, rollouts, drains, logins and more; with --json, one document per line',
    )
    .option('-f, --follow', 'Keep printing new events until Ctrl-C')
    .option('--node <name>', 'Show only events of this node')
    .option('--service <name>', 'Show only events of this service')
    .addOption(new Option('--kind <kind...>', 'Show only events of these kinds').choices(eventKinds))
    .option(
      '--since <time>',
      'Show events since this time: how long ago (10m, 2h), or a date and time (2027-03-01T14:00)',
    )
    .option('-n, --lines <count>', 'Show at most this many events, the newest', positiveInteger, 50)
    .action(action(events));
}
