import { setTimeout as delay } from 'node:timers/promises';
import {
  type BalancerUsage,
  type DrainObstacle,
  formatDuration,
  listed,
  type NodeView,
  ShoalError,
  usageWords,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { printable } from '../../terminal/output/text.js';

/** Polling interval of `--wait`, in ms. */
const pollMs = 1000;
/** Every drain waits for these, so they are only reported after that many ms. */
const routine = { kinds: ['node', 'balancer', 'new-requests'], quietMs: 30_000 };
const everyService = '*';

function has(list: readonly string[], service: string): boolean {
  return list.includes(everyService) || list.includes(service);
}

function servicesOf({ services }: NodeView, service: string | undefined): readonly string[] {
  return service === undefined ? services.map((status) => status.service) : [service];
}

function named(services: readonly string[]): string {
  return services.join(', ') || 'all services';
}

/** Describes what `drain` or `undrain` did, given the node's state before. */
export function drainWords(what: 'drain' | 'undrain', before: NodeView, service: string | undefined): string {
  const { name, drainAsked } = before;
  if (what === 'drain') {
    const isAsked = service === undefined ? drainAsked.includes(everyService) : has(drainAsked, service);
    const services = named(servicesOf(before, service));
    return isAsked ? `${name} was already asked to drain ${services}` : `asked ${name} to drain ${services}`;
  }
  if (drainAsked.length === 0) return `${name} wasn't drained`;
  if (service !== undefined && !has(drainAsked, service)) return `${service} wasn't drained on ${name}`;
  const requested = drainAsked.includes(everyService) ? servicesOf(before, undefined) : drainAsked;
  return `asked ${name} to accept requests for ${named(service === undefined ? requested : [service])} again`;
}

/** What speaks against calling an undrained node back in use. */
export function undrainObstacles(usages: readonly BalancerUsage[]): DrainObstacle[] {
  return usages
    .filter(({ state }) => state !== 'used' && state !== 'last-resort')
    .map((usage) => ({ kind: 'balancer', text: usageWords(usage), isFinal: usage.state === 'unknown' }));
}

interface Wait {
  readonly name: string;
  readonly service: string | undefined;
  readonly timeoutMs: number;
}

/** Checks until there is no obstacle. `goal`: such as `drained`. */
async function poll(
  context: CommandContext,
  { name, timeoutMs }: Wait,
  check: () => Promise<readonly DrainObstacle[]>,
  { goal, hint }: { readonly goal: string; readonly hint: string },
): Promise<void> {
  const { interrupted } = context;
  const begun = performance.now();
  const reported = new Set<string>();
  for (;;) {
    const obstacles = await check();
    if (obstacles.length === 0) return;
    const reasons = listed([...new Set(obstacles.map(({ text }) => text))], 5, '; ');
    const failure = (message: string) =>
      new ShoalError('drain-incomplete', printable(`${message}: ${reasons}`), { hint });
    const pending = obstacles.filter(({ isFinal }) => !isFinal);
    const waitedMs = performance.now() - begun;
    if (pending.length === 0) throw failure(`It is not verified that ${name} is ${goal}`);
    if (interrupted.aborted) throw failure(`${name} isn't ${goal} yet`);
    if (waitedMs >= timeoutMs) throw failure(`${name} isn't ${goal} after ${formatDuration(timeoutMs)}`);
    for (const { kind, text } of context.json ? [] : pending) {
      if (reported.has(kind) || (routine.kinds.includes(kind) && waitedMs < routine.quietMs)) continue;
      reported.add(kind);
      context.note(printable(`Waiting: ${text}`));
    }
    await delay(pollMs, undefined, { signal: interrupted }).catch(() => undefined);
  }
}

/**
 * Waits until requests, primaries and addresses have left a drained node.
 * @throws ShoalError `unavailable` if that can't be verified, on timeout or interruption
 */
export function waitUntilDrained(
  context: CommandContext,
  client: ControllerClient,
  wait: Wait,
): Promise<void> {
  const { name, service } = wait;
  const input = { name, ...(service === undefined ? {} : { service }) };
  const check = async () => (await client.call('node.check-drain', input)).obstacles;
  const hint = `The drain request stays in effect. To cancel it: shoal node undrain ${name}`;
  return poll(context, wait, check, { goal: 'drained', hint });
}

/** Like `waitUntilDrained`, until load balancers use the node again. */
function waitUntilUsed(context: CommandContext, client: ControllerClient, wait: Wait): Promise<void> {
  const { name, service } = wait;
  const check = async (): Promise<DrainObstacle[]> => {
    const node = await client.call('node.get', { name });
    const services = servicesOf({ ...node, services: node.services.filter((one) => !one.stopped) }, service);
    const drained = services.filter((one) => has(node.draining, one));
    if (!node.connected) return [{ kind: 'node', text: 'it is offline', isFinal: false }];
    if (drained.length > 0)
      return [{ kind: 'node', text: `it still drains ${named(drained)}`, isFinal: false }];
    const { balancers } = await client.call('node.balancers', { name });
    return undrainObstacles(balancers.filter((one) => services.includes(one.service)));
  };
  return poll(context, wait, check, {
    goal: 'back in use',
    hint: `Check its services: shoal node show ${name}`,
  });
}

interface Flags {
  readonly service?: string;
  readonly wait?: boolean;
  readonly timeout?: number;
}

async function request(
  context: CommandContext,
  what: 'drain' | 'undrain',
  name: string,
  { service, wait = false, timeout = 120_000 }: Flags,
): Promise<void> {
  await context.withClient(async (client) => {
    const before = await client.call('node.get', { name });
    const view = await client.call(`node.${what}`, { name, ...(service === undefined ? {} : { service }) });
    const words = `${drainWords(what, before, service)}\n`;
    if (!wait) context.show(view, () => words);
    if (!view.connected && !context.json)
      context.note(`${name} is offline. It will receive the change when it reconnects.`);
    if (!wait) return;
    if (!context.json) context.print(words);
    const waitUntilDone = what === 'drain' ? waitUntilDrained : waitUntilUsed;
    await waitUntilDone(context, client, { name, service, timeoutMs: timeout });
    const end = await client.call('node.get', { name });
    const done =
      what === 'drain'
        ? `is drained and gets no requests: ${named(servicesOf(end, service))}`
        : 'is back in use';
    context.show({ ...end, notVerified: [] }, () => `${end.name} ${done}\n`);
  });
}

/** `shoal node drain|undrain`. */
export function addDrainCommands(node: Command): void {
  node
    .command('drain')
    .argument('<name>', 'The name of the node')
    .description(
      'Stop load balancers from sending new requests to a node, or to one of its services. The services keep running. The drain lasts until "shoal node undrain".',
    )
    .option('--service <service>', 'Only for this service (default: all)')
    .option(
      '--wait',
      'Wait until requests, primaries and addresses have left the node; exits with 6 unless that is verified',
    )
    .option('--timeout <duration>', 'With --wait: give up after this time (default: 2m)', waitingTime)
    .action(
      action((context: CommandContext, name: string, flags: Flags) => request(context, 'drain', name, flags)),
    );
  node
    .command('undrain')
    .argument('<name>', 'The name of the node')
    .description('Let load balancers send requests to a node again')
    .option('--service <service>', 'Only for this service (default: all)')
    .option('--wait', 'Wait until load balancers use the node; exits with 6 unless that is verified')
    .option('--timeout <duration>', 'With --wait: give up after this time (default: 2m)', waitingTime)
    .action(
      action((context: CommandContext, name: string, flags: Flags) =>
        request(context, 'undrain', name, flags),
      ),
    );
}
