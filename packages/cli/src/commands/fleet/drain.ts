import { setTimeout as delay } from 'node:timers/promises';
import {
  formatDuration,
  type NodeView,
  type OperationOutput,
  ShoalError,
  serviceMetric,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';

/** Polling interval of `--wait`, in ms. */
const pollMs = 1000;
const everyService = '*';

/** A node's newest metrics; undefined if there are none. */
export type Figures = OperationOutput<'stat.latest'>['nodes'][number] | undefined;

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

/**
 * Why a node isn't drained and idle yet; empty if it is.
 *
 * @param seenAt - time of the newest metrics when the node was drained; these don't show the effect yet
 */
export function waitsFor(
  node: NodeView,
  service: string | undefined,
  figures: Figures,
  seenAt: number | undefined,
): string {
  if (!node.connected) return 'it is offline';
  const services = servicesOf(node, service);
  const taking = services.filter((name) => !has(node.draining, name));
  if (taking.length > 0) return `it still accepts requests for ${taking.join(', ')}`;
  for (const name of services) {
    const rate = figures?.values[serviceMetric(name, 'requests_per_s')];
    if (rate === undefined) continue;
    if (seenAt !== undefined && figures !== undefined && figures.at <= seenAt)
      return "it hasn't reported request rates since";
    if (rate > 0) return `${name} still gets ${Number(rate.toPrecision(2))} requests per second`;
  }
  return '';
}

/** Why outer load balancers may still use a node that has been drained for that long; empty if they don't. */
export function waitsForOuterBalancers(
  node: NodeView,
  service: string | undefined,
  drainedMs: number,
): string {
  const names = servicesOf(node, service);
  const waits = node.services.map((status) => (names.includes(status.service) && status.outerDrainMs) || 0);
  const waitMs = Math.max(0, ...waits);
  return drainedMs < waitMs ? `outer load balancers need ${formatDuration(waitMs)} to notice the drain` : '';
}

interface Wait {
  readonly name: string;
  readonly service: string | undefined;
  readonly timeoutMs: number;
}

/**
 * Waits until a drained node gets no more requests.
 * @throws ShoalError `unavailable` on timeout or interruption
 */
export async function waitUntilQuiet(
  context: CommandContext,
  client: ControllerClient,
  { name, service, timeoutMs }: Wait,
): Promise<void> {
  const end = performance.now() + timeoutMs;
  let seenAt: number | undefined;
  let drainedAt: number | undefined;
  for (;;) {
    const node = await client.call('node.get', { name });
    const [figures] = (await client.call('stat.latest', { node: name })).nodes;
    if (drainedAt === undefined && waitsFor(node, service, undefined, undefined) === '') {
      drainedAt = performance.now();
      seenAt = figures?.at;
    }
    const drainedMs = drainedAt === undefined ? 0 : performance.now() - drainedAt;
    const why = waitsFor(node, service, figures, seenAt) || waitsForOuterBalancers(node, service, drainedMs);
    if (why === '') return;
    const isInterrupted = context.interrupted.aborted;
    if (performance.now() >= end || isInterrupted) {
      const time = isInterrupted ? 'yet' : `after ${formatDuration(timeoutMs)}`;
      throw new ShoalError('drain-incomplete', `${name} isn't drained ${time}: ${why}`, {
        hint: `The drain request stays in effect. To cancel it: shoal node undrain ${name}`,
      });
    }
    await delay(pollMs, undefined, { signal: context.interrupted }).catch(() => undefined);
  }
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
    await waitUntilQuiet(context, client, { name, service, timeoutMs: timeout });
    const end = await client.call('node.get', { name });
    context.show(end, (n) => `${n.name} is drained and gets no requests: ${named(servicesOf(n, service))}\n`);
  });
}

/** `shoal node drain|undrain`. */
export function addDrainCommands(node: Command): void {
  node
    .command('drain <name>')
    .description(
      'Stop load balancers from sending new requests to a node or one of its services, until it is undrained; services keep running',
    )
    .option('--service <service>', 'Only for this service (default: all)')
    .option('--wait', 'Wait until the node gets no more requests; exits with 6 on timeout')
    .option('--timeout <duration>', 'With --wait: give up after this time (default: 2m)', waitingTime)
    .action(
      action((context: CommandContext, name: string, flags: Flags) => request(context, 'drain', name, flags)),
    );
  node
    .command('undrain <name>')
    .description('Let load balancers send requests to a node again')
    .option('--service <service>', 'Only for this service (default: all)')
    .action(
      action((context: CommandContext, name: string, flags: Flags) =>
        request(context, 'undrain', name, flags),
      ),
    );
}
