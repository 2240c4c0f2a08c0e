import { setTimeout as delay } from 'node:timers/promises';
import {
  type BalancerUsage,
  balancerName,
  formatDuration,
  listed,
  type NodeView,
  type OperationOutput,
  ShoalError,
  serviceMetric,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { printable } from '../../terminal/output/text.js';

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

/** How far a drain or its end has got. */
export interface DrainCheck {
  /** What is still missing; empty: nothing. */
  readonly pending: string;
  /** What waiting can't confirm. */
  readonly notVerified: readonly string[];
}

/** What load balancers confirm. `unlogged`: the services for which they are the only evidence. */
export function checkBalancers(
  what: 'drain' | 'undrain',
  usages: readonly BalancerUsage[],
  unlogged: readonly string[],
): DrainCheck {
  const describe = (...states: BalancerUsage['state'][]): string[] => [
    ...new Set(usages.filter(({ state }) => states.includes(state)).map(usageWords)),
  ];
  const unseen = unlogged
    .filter((name) => !usages.some(({ service }) => service === name))
    .map((name) => `neither an access log nor a load balancer reports on ${name}`);
  return {
    pending: listed(describe(what === 'drain' ? 'used' : 'unused', 'changing'), 3, '; '),
    notVerified: what === 'drain' ? [...describe('last-resort', 'unknown'), ...unseen] : describe('unknown'),
  };
}

function usageWords(usage: BalancerUsage): string {
  const { service, state, reason } = usage;
  const words = {
    used: `still uses it for ${service}`,
    unused: `doesn't use it for ${service}`,
    'last-resort': `keeps using it, because no other node serves ${service}`,
    changing: 'is applying a change',
    unknown: reason,
  };
  return `${balancerName(usage)} ${words[state]}`;
}

async function askBalancers(
  client: ControllerClient,
  what: 'drain' | 'undrain',
  { name, services, figures }: { name: string; services: readonly string[]; figures?: Figures },
): Promise<DrainCheck> {
  const { balancers } = await client.call('node.balancers', { name });
  const usages = balancers.filter(({ service }) => services.includes(service));
  const unlogged = services.filter(
    (one) => figures?.values[serviceMetric(one, 'requests_per_s')] === undefined,
  );
  return checkBalancers(what, usages, unlogged);
}

/** What is still open after new requests have stopped. */
async function askOpenRequests(
  client: ControllerClient,
  name: string,
  services: readonly string[],
): Promise<DrainCheck> {
  try {
    const { openRequests = [] } = await client.call('node.balancers', { name, openRequests: true });
    const busy = openRequests.filter(({ service }) => services.includes(service));
    const awaited = busy.flatMap(({ service, awaited }) => (awaited ? `${service} has ${awaited}` : []));
    return {
      pending: listed(awaited, 3, '; '),
      notVerified: busy.map(({ service, open }) => `${service} still has ${open}`),
    };
  } catch (error) {
    return { pending: ShoalError.from(error).message, notVerified: [] };
  }
}

interface Wait {
  readonly name: string;
  readonly service: string | undefined;
  readonly timeoutMs: number;
}

/** Checks until nothing is pending, and returns what isn't verified. `failure` gets the time and what is pending. */
async function poll(
  { interrupted }: CommandContext,
  timeoutMs: number,
  check: () => Promise<DrainCheck>,
  failure: (why: string) => ShoalError,
): Promise<readonly string[]> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const { pending, notVerified } = await check();
    if (pending === '') return notVerified;
    if (interrupted.aborted) throw failure(`yet: ${pending}`);
    if (performance.now() >= end) throw failure(`after ${formatDuration(timeoutMs)}: ${pending}`);
    await delay(pollMs, undefined, { signal: interrupted }).catch(() => undefined);
  }
}

/**
 * Waits until a drained node gets no more requests, and has none open. Returns what couldn't be verified.
 * @throws ShoalError `unavailable` on timeout or interruption
 */
export function waitUntilQuiet(
  context: CommandContext,
  client: ControllerClient,
  { name, service, timeoutMs }: Wait,
): Promise<readonly string[]> {
  let seenAt: number | undefined;
  let drainedAt: number | undefined;
  let isReported = false;
  const check = async (): Promise<DrainCheck> => {
    const node = await client.call('node.get', { name });
    const [figures] = (await client.call('stat.latest', { node: name })).nodes;
    const unconfirmed = waitsFor(node, service, undefined, undefined);
    if (unconfirmed !== '') return { pending: unconfirmed, notVerified: [] };
    if (drainedAt === undefined) [drainedAt, seenAt] = [performance.now(), figures?.at];
    const found = await askBalancers(client, 'drain', { name, services: servicesOf(node, service), figures });
    const outer = waitsForOuterBalancers(node, service, performance.now() - drainedAt);
    const pending = found.pending || waitsFor(node, service, figures, seenAt) || outer;
    if (pending !== '') return { ...found, pending };
    const open = await askOpenRequests(client, name, servicesOf(node, service));
    if (open.pending !== '' && !isReported && !context.json)
      context.note(printable(`Waiting: ${open.pending}`));
    isReported ||= open.pending !== '';
    return { ...open, notVerified: [...found.notVerified, ...open.notVerified] };
  };
  const hint = `The drain request stays in effect. To cancel it: shoal node undrain ${name}`;
  const failure = (why: string) =>
    new ShoalError('drain-incomplete', `${name} isn't drained ${why}`, { hint });
  return poll(context, timeoutMs, check, failure);
}

/** Like `waitUntilQuiet`, until load balancers use the node again. */
function waitUntilUsed(
  context: CommandContext,
  client: ControllerClient,
  { name, service, timeoutMs }: Wait,
): Promise<readonly string[]> {
  const check = async (): Promise<DrainCheck> => {
    const node = await client.call('node.get', { name });
    const services = servicesOf({ ...node, services: node.services.filter((one) => !one.stopped) }, service);
    if (!node.connected) return { pending: 'it is offline', notVerified: [] };
    const drained = services.filter((one) => has(node.draining, one));
    if (drained.length > 0) return { pending: `it still drains ${named(drained)}`, notVerified: [] };
    return askBalancers(client, 'undrain', { name, services });
  };
  const hint = `Check its services: shoal node show ${name}`;
  const failure = (why: string) =>
    new ShoalError('drain-incomplete', `${name} isn't back in use ${why}`, { hint });
  return poll(context, timeoutMs, check, failure);
}

/** The result of a wait that couldn't confirm everything. */
export function notVerifiedWords(
  what: 'drain' | 'undrain',
  name: string,
  reasons: readonly string[],
): string {
  return printable(`The ${what} of ${name} is not verified: ${listed(reasons, 5, '; ')}`);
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
    const waitUntilDone = what === 'drain' ? waitUntilQuiet : waitUntilUsed;
    const notVerified = await waitUntilDone(context, client, { name, service, timeoutMs: timeout });
    const end = await client.call('node.get', { name });
    const done =
      what === 'drain'
        ? `is drained and gets no requests: ${named(servicesOf(end, service))}`
        : 'is back in use';
    const text =
      notVerified.length === 0
        ? `${end.name} ${done}`
        : context.paint.warn(notVerifiedWords(what, end.name, notVerified));
    context.show({ ...end, notVerified }, () => `${text}\n`);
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
    .option('--wait', 'Wait until the node has answered its last request; exits with 6 on timeout')
    .option('--timeout <duration>', 'With --wait: give up after this time (default: 2m)', waitingTime)
    .action(
      action((context: CommandContext, name: string, flags: Flags) => request(context, 'drain', name, flags)),
    );
  node
    .command('undrain')
    .argument('<name>', 'The name of the node')
    .description('Let load balancers send requests to a node again')
    .option('--service <service>', 'Only for this service (default: all)')
    .option('--wait', 'Wait until load balancers use the node; exits with 6 on timeout')
    .option('--timeout <duration>', 'With --wait: give up after this time (default: 2m)', waitingTime)
    .action(
      action((context: CommandContext, name: string, flags: Flags) =>
        request(context, 'undrain', name, flags),
      ),
    );
}
