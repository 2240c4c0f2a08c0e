import { isDeepStrictEqual } from 'node:util';
import { type NetworkView, parseSpecAsync, type RolloutView, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { printable } from '../../terminal/output/text.js';

type Context = Pick<CommandContext, 'interrupted' | 'progress'>;
type Client = Pick<ControllerClient, 'call'>;

const turningOn: Readonly<Record<string, string>> = {
  off: 'waiting to try the tunnels',
  trial: 'trying the tunnels',
  moved: 'moving the traffic into the tunnels',
  on: 'waiting for all nodes to refuse plain text',
};
const turningOff: Readonly<Record<string, string>> = {
  on: 'waiting to accept plain text again',
  moved: 'accepting plain text again',
  trial: 'moving the traffic out of the tunnels',
  off: 'removing the tunnels',
};

function stateText({ encryption, phase, isSettled }: NetworkView): string {
  if (encryption === 'wireguard')
    return isSettled
      ? 'Traffic between nodes is encrypted.'
      : `Not encrypted yet: ${turningOn[phase] ?? phase}.`;
  if (!isSettled) return `Turning encryption off: ${turningOff[phase] ?? phase}.`;
  return encryption === 'external'
    ? 'The spec says that your own network encrypts the traffic between nodes.'
    : "Shoal doesn't encrypt the traffic between nodes.";
}

export const stateLines = (view: NetworkView): string =>
  [stateText(view), ...view.obstacles.map((text) => `  ${printable(text)}`)].join('\n');

/** A phase takes seconds, but the first one installs packages. */
const phaseMs = 300_000;

/**
 * Waits until encryption is completely on or off, also while the controller restarts.
 * @param limit `timeoutMs`: for all of it; `phaseMs`: for each phase
 * @throws ShoalError `deadline_exceeded` with the obstacle, `unavailable` on interruption
 */
export async function followNetwork(
  context: Context,
  client: Client,
  limit: { readonly timeoutMs: number } | { readonly phaseMs: number },
): Promise<NetworkView> {
  const limitMs = 'phaseMs' in limit ? limit.phaseMs : limit.timeoutMs;
  const ended = new AbortController();
  const timer = setTimeout(() => ended.abort(), limitMs);
  let last: NetworkView | undefined;
  let printed = '';
  const print = (text: string): void => {
    if (text !== printed) context.progress(() => `${text}\n`);
    printed = text;
  };
  async function* ask(): AsyncGenerator<NetworkView> {
    yield await client.call('network.get', {});
  }
  const interrupted = AbortSignal.any([context.interrupted, ended.signal]);
  await keepFollowing({ interrupted, note: print }, ask, (view) => {
    if ('phaseMs' in limit && view.phase !== last?.phase) timer.refresh();
    last = view;
    if (view.isSettled) ended.abort();
    else print(stateLines(view));
  }).finally(() => clearTimeout(timer));
  if (last?.isSettled) return last;
  const hint = 'It continues by itself. To keep watching: shoal network --wait';
  if (context.interrupted.aborted) throw new ShoalError('watch-interrupted', 'Stopped watching', { hint });
  const text = `Stopped watching after ${Math.ceil(limitMs / 1000)} s. ${printed.replaceAll('\n ', '')}`;
  throw new ShoalError('wait-timeout', text, { hint });
}

/**
 * The tunnel's phases only begin with a rollout, and outlast it. Without `rollout`, it waits whoever wrote the setting.
 * `timeoutMs`: default: each phase has its own limit.
 */
export async function awaitEncryption(
  context: Context,
  client: Client,
  rollout?: Pick<RolloutView, 'revision' | 'from'>,
  timeoutMs?: number,
): Promise<void> {
  const view = await client.call('network.get', {}).catch((error: unknown) => {
    // Whoever may not see the network can't have changed it.
    if (ShoalError.from(error).code !== 'permission_denied') throw error;
  });
  if (view === undefined || view.isSettled) return;
  if (!(await asksForIt(client, rollout))) return;
  const settled = await followNetwork(context, client, timeoutMs === undefined ? { phaseMs } : { timeoutMs });
  context.progress(() => `${stateText(settled)}\n`);
}

/** A tunnel that is stuck must fail neither another team's release, nor a spec that only has it by default. */
async function asksForIt(client: Client, rollout?: Pick<RolloutView, 'revision' | 'from'>): Promise<boolean> {
  const networkOf = async (number?: number) => {
    if (number === 0) return undefined;
    const { spec } = await client.call('revision.get', number === undefined ? {} : { number });
    return (await parseSpecAsync(spec, 'the spec')).network;
  };
  const [next, before] = [await networkOf(rollout?.revision), await networkOf(rollout?.from ?? 0)];
  return (next?.encryption ?? before?.encryption) !== undefined && !isDeepStrictEqual(next, before);
}
