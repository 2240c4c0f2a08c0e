import { setTimeout as delay } from 'node:timers/promises';
import {
  missingHistoryText,
  type OperationInput,
  type TrafficGroup,
  type TrafficGrouping,
  type TrafficView,
} from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { trafficPeriodText, trafficTable } from '../../terminal/output/traffic.js';
import { parseSince } from './logs.js';

interface TrafficFlags {
  readonly by?: TrafficGrouping;
  readonly entryOnly?: boolean;
  readonly service?: string;
  readonly node?: string;
  readonly site?: string;
  readonly since?: string;
  readonly limit?: number;
  readonly watch?: boolean;
}

/** Without `--by`, the links are shown too. Each list is absent if it is empty. */
interface ShownTraffic extends TrafficView {
  readonly calls?: readonly TrafficGroup[];
  readonly connections?: readonly TrafficGroup[];
}

const groupings: readonly TrafficGrouping[] = [
  'service',
  'node',
  'backend',
  'route',
  'client',
  'consumer',
  'call',
  'connection',
  'all',
];
/** Time between two views with `--watch`, ms, and the period that they show by default. */
const watchMs = 1000;
const watchedPeriod = '1m';
/** Moves the cursor to the top left and clears the terminal. */
const clear = `${String.fromCharCode(27)}[H${String.fromCharCode(27)}[2J`;

function inputOf(flags: TrafficFlags): OperationInput<'traffic.query'> {
  const { by = 'service', service, node, site, limit, watch } = flags;
  const since = flags.since ?? (watch === true ? watchedPeriod : undefined);
  return {
    by,
    ...((flags.entryOnly || by === 'all') && { entryOnly: true }),
    ...(service === undefined ? {} : { service }),
    ...(node === undefined ? {} : { node }),
    ...(site === undefined ? {} : { site }),
    ...(limit === undefined ? {} : { limit }),
    ...(since === undefined ? {} : { since: parseSince(since, Date.now()) }),
  };
}

/** An empty answer may be due to a misspelled service, which is an error. */
async function ask(client: ControllerClient, flags: TrafficFlags): Promise<ShownTraffic> {
  const view = await client.call('traffic.query', inputOf(flags));
  if (view.groups.every(({ total }) => total.requests === 0) && flags.service !== undefined)
    await client.call('service.get', { name: flags.service });
  if (flags.by !== undefined || flags.entryOnly) return view;
  const [calls, connections] = await Promise.all([
    links(client, flags, 'call'),
    links(client, flags, 'connection'),
  ]);
  return { ...view, ...(calls.length > 0 && { calls }), ...(connections.length > 0 && { connections }) };
}

async function links(
  client: ControllerClient,
  flags: TrafficFlags,
  by: TrafficGrouping,
): Promise<readonly TrafficGroup[]> {
  return (await client.call('traffic.query', inputOf({ ...flags, by }))).groups;
}

async function traffic(context: CommandContext, flags: TrafficFlags): Promise<void> {
  const table = ({ groups, calls, connections, missing, ...period }: ShownTraffic): string =>
    trafficTable(groups, flags.by ?? 'service', context.paint) +
    (calls ? `\n${trafficTable(calls, 'call', context.paint)}` : '') +
    (connections ? `\n${trafficTable(connections, 'connection', context.paint)}` : '') +
    trafficPeriodText(period) +
    (missing === undefined ? '' : `${context.paint.warn(missingHistoryText(missing, 'traffic figures'))}\n`);
  await context.withClient(async (client) => {
    if (flags.watch !== true) {
      context.show(await ask(client, flags), table);
      return;
    }
    const signal = context.interrupted;
    while (!signal.aborted) {
      const view = await ask(client, flags);
      if (!context.json) process.stdout.write(process.stdout.isTTY === true ? clear : '\n');
      context.showLine(view, table);
      await delay(watchMs, undefined, { signal }).catch(() => undefined);
    }
  });
}

/** `shoal traffic`. */
export function addTrafficCommand(program: Command): void {
  program
    .command('traffic')
    .description('Show requests, status classes, errors and latency, from access logs and local proxies')
    .addOption(
      new Option(
        '--by <what>',
        'Group the requests by this. By default, services are followed by their calls and TCP connections',
      ).choices(groupings),
    )
    .option(
      '--entry-only',
      'Count a request only at the first service that it reaches, such as a load balancer, and not again at the backend (implied by --by all)',
    )
    .option('--service <name>', 'Show only this service, and the calls from and to it')
    .option('--node <name>', 'Show only this node')
    .option('--site <name>', 'Show only nodes at this location')
    .option(
      '--since <time>',
      'Start of the period: how long ago (15m, 24h), or a date and time (default: 15m)',
    )
    .option(
      '-n, --limit <count>',
      'Show at most this many rows, those with the most requests (default: 20)',
      positiveInteger,
    )
    .option('-w, --watch', 'Update every second until Ctrl-C; shows the last minute by default')
    .action(action(traffic));
}
