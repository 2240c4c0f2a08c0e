import { setTimeout as delay } from 'node:timers/promises';
import {
  type ClusterEvent,
  formatDuration,
  isRolloutEnded,
  listed,
  type OperationInput,
  type RolloutView,
  type ServiceView,
  ShoalError,
  startedNothing,
  unstartedServices,
  watchWords,
} from '@shoal/common';
import { Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import {
  type BriefProgress,
  briefRolloutText,
  createBriefProgress,
  type Deploy,
} from '../../terminal/output/brief-rollout.js';
import {
  createProgress,
  failuresText,
  rolloutText,
  stepLine,
  undoCommand,
} from '../../terminal/output/rollout.js';
import { type Palette, palette, printable } from '../../terminal/output/text.js';
import { awaitFirewall, refusalsText } from './follow-firewall.js';
import { awaitEncryption } from './follow-network.js';

/** Delay before an unreachable controller is asked again, in ms. */
const againMs = 1000;

/** How often to try an unreachable controller: for about as long as it takes to restart. */
const attempts = 15;

/**
 * Gets a rollout like `rollout.get`. If the controller is restarting, it waits for it.
 *
 * @throws ShoalError `unavailable` if the controller stays unreachable, `not_found`
 */
export async function findRollout(
  context: CommandContext,
  client: ControllerClient,
  input: OperationInput<'rollout.get'>,
): Promise<RolloutView> {
  for (let left = attempts - 1; ; left--) {
    try {
      return await client.call('rollout.get', input);
    } catch (error) {
      const isAway = ShoalError.is(error) && error.code === 'unavailable';
      if (!isAway || left === 0 || context.interrupted.aborted) throw error;
      if (left === attempts - 1) context.note(`${error.message}\nRetrying for ${attempts} s ...`);
      await delay(againMs, undefined, { signal: context.interrupted }).catch(() => undefined);
    }
  }
}

/** `--timeout` of the commands that follow a rollout. */
export function rolloutTimeoutOption(): Option {
  return new Option(
    '--timeout <duration>',
    "Stop waiting if the rollout hasn't ended after this time, and exit with 6; the rollout continues",
  ).argParser(waitingTime);
}

/** Prints new events of a rollout. Each stream repeats earlier events at its start. */
type Printer = (event: ClusterEvent) => void;

function createPrinter(
  context: CommandContext,
  revision: number,
  asOutput: boolean,
  brief?: BriefProgress,
): Printer {
  const printed = new Set<string>();
  const isNews = (event: ClusterEvent): boolean => {
    if (event.type === 'rollout') return event.rollout.revision === revision;
    const id = JSON.stringify(event);
    if (event.type !== 'step' || printed.has(id)) return false;
    printed.add(id);
    return event.event.kind !== 'unchanged' || context.json;
  };
  const text = createTexts();
  return (event) => {
    if (!isNews(event)) return;
    if (brief !== undefined) context.progress(() => brief.event(event, performance.now()));
    else if (!asOutput) context.progress((paint) => text(event, paint));
    else context.showLine(event, () => text(event, context.paint));
  };
}

/** Returns a function that formats events as text. */
function createTexts(): (event: ClusterEvent, paint: Palette) => string {
  let rollout: ReturnType<typeof createProgress> | undefined;
  return (event, paint) => {
    rollout ??= createProgress(paint);
    if (event.type === 'step') return stepLine(event.event, paint);
    return event.type === 'rollout' ? rollout(event.rollout) : '';
  };
}

/**
 * Prints events until the rollout ends. It waits for a controller that restarts.
 * @throws ShoalError on interruption, after `timeoutMs`, or if the controller stays away
 */
async function watchUntilEnd(
  context: CommandContext,
  client: ControllerClient,
  { revision, timeoutMs }: { readonly revision: number; readonly timeoutMs: number | undefined },
  print: Printer,
): Promise<void> {
  const ended = new AbortController();
  const timeout = timeoutMs === undefined ? [] : [AbortSignal.timeout(timeoutMs)];
  const interrupted = AbortSignal.any([context.interrupted, ended.signal, ...timeout]);
  const what = `the rollout of revision ${revision}`;
  const hint = `To keep watching: shoal rollout watch --revision ${revision}. To pause the rollout: shoal rollout pause --revision ${revision}`;
  let waits = '';
  const take = (event: ClusterEvent): void => {
    print(event);
    if (event.type !== 'rollout' || event.rollout.revision !== revision) return;
    waits = printable(event.rollout.message);
    if (isRolloutEnded(event.rollout.status)) ended.abort();
  };
  const open = () => client.watch('rollout.watch', { revision }, interrupted);
  await keepFollowing({ interrupted, note: context.note }, open, take, { what, hint });
  if (ended.signal.aborted) return;
  if (!timeout[0]?.aborted)
    throw new ShoalError('watch-interrupted', `Stopped watching; ${what} continues`, { hint });
  const text = `Stopped watching after ${formatDuration(timeoutMs ?? 0)}; ${what} continues${waits && `. ${waits}`}`;
  throw new ShoalError('wait-timeout', text, { hint });
}

/**
 * The end that the user requested: `abort` is complete when everything possible is rolled back, `keep` when
 * the rollout has ended.
 */
export type RequestedEnd = 'abort' | 'keep';

function isDone({ status, undone, nodes }: RolloutView, requested: RequestedEnd | undefined): boolean {
  if (requested === undefined) return false;
  if (status === 'aborted' && requested === 'keep') return true;
  if (nodes.some((node) => node.failure?.rollbackFailure)) return false;
  // Nodes that ran nothing before can't be rolled back.
  return undone || (status === 'aborted' && nodes.every((node) => node.status !== 'failed'));
}

function failure(
  rollout: RolloutView,
  context: CommandContext,
  requested: RequestedEnd | undefined,
  refusals: string,
): ShoalError | undefined {
  if (isDone(rollout, requested)) return undefined;
  const { revision, status, request } = rollout;
  const message = printable(rollout.message);
  const hint = `For details: shoal rollout show --revision ${revision}`;
  if (rollout.watch?.status === 'restored' || rollout.watch?.status === 'alerted') {
    const words = printable(watchWords(rollout, Date.now(), formatDuration) ?? '');
    const own = rollout.services?.[0];
    const next = rollout.watch.isCauseUnclear
      ? 'To find the cause: shoal status'
      : `To undo it: ${undoCommand(rollout)}`;
    return new ShoalError('rollout-went-bad', `Revision ${revision} was rolled out. ${words}`, {
      hint:
        rollout.watch.status === 'alerted'
          ? next
          : `To follow the restore: shoal rollout watch${own ? ` --service ${own}` : ''}`,
    });
  }
  if (status === 'failed') {
    const text = `The rollout of revision ${revision} failed. ${message}\n${failuresText(rollout, context.paint)}`;
    return new ShoalError('rollout-failed', `${text.trimEnd()}\n${refusals}`.trimEnd(), {
      hint: 'Nodes that it had not reached are unchanged. Fix the spec and roll it out again.',
    });
  }
  if (status === 'aborted') {
    const by = request === null ? '' : ` by ${request.by}`;
    return new ShoalError(
      'rollout-aborted',
      `The rollout of revision ${revision} was aborted${by}. ${message}`,
      {
        hint,
      },
    );
  }
  if (status === 'superseded') {
    return new ShoalError('rollout-superseded', `Revision ${revision} was superseded by a newer one`, {
      hint,
    });
  }
  return undefined;
}

/** Nothing shows that a release to a stopped service works. It stays installed, because it may be what the service needs. */
function notStarted(rollout: RolloutView, deploy: Deploy | undefined): ShoalError | undefined {
  // A stopped worker that extends the deployed service has the same release, and that has started.
  const names = unstartedServices(rollout).filter(
    (name) => deploy?.withSpec !== false || name === deploy.service,
  );
  const [first] = names;
  if (first === undefined) return undefined;
  const subject = `${listed(names, 5)} ${names.length === 1 ? 'is' : 'are'}`;
  const part = startedNothing(rollout) ? '' : 'a part of it ';
  return new ShoalError(
    'release-not-started',
    `Revision ${rollout.revision} is installed, but ${part}has never started, because ${subject} stopped`,
    { hint: `To start and check it: shoal service start ${first}. To undo it: shoal undo ${first}` },
  );
}

/** The rollout after its watch has ended. */
async function afterWatch(
  context: CommandContext,
  client: ControllerClient,
  ended: RolloutView,
): Promise<RolloutView> {
  const { revision } = ended;
  let rollout = ended;
  if (rollout.watch?.status === 'watching')
    context.progress(() => `${watchWords(ended, Date.now(), formatDuration)} ...\n`);
  while (rollout.watch?.status === 'watching') {
    await delay(againMs, undefined, { signal: context.interrupted }).catch(() => {
      throw new ShoalError(
        'watch-interrupted',
        `Stopped waiting; the watch of revision ${revision} continues`,
      );
    });
    rollout = await findRollout(context, client, { revision });
  }
  return rollout;
}

/** The services that a rollout changed. The rollout has succeeded, so an error only leaves one out. */
async function changedServices(client: ControllerClient, { nodes }: RolloutView): Promise<ServiceView[]> {
  const names = new Set(nodes.flatMap(({ evidence = [] }) => evidence.map(({ service }) => service)));
  const get = (name: string) => client.call('service.get', { name }).catch(() => []);
  return (await Promise.all([...names].sort().map(get))).flat();
}

/**
 * Follows a rollout until it ends, and the encryption that it turns on or off. If the controller becomes unreachable, it waits for it. Events are
 * progress, on standard error, and the end is the output.
 *
 * @param requested - the end that the user requested, which isn't an error
 * @param asOutput - print events as the output, one per line with `--json`
 * @param wait - also wait for the watch after the end
 * @param timeoutMs - how long the rollout may take. Default: as long as people pause it, or don't promote it
 * @param isBrief - print little unless it fails or is slow, and end with addresses and how to undo it
 * @param deploy - if it is brief, print phases and evidence instead of diffs
 * @throws ShoalError `step_failed` if the rollout fails, `conflict` if it is aborted or superseded or has
 * started nothing, `unavailable` on interruption
 */
export async function followRollout(
  context: CommandContext,
  client: ControllerClient,
  revision: number,
  {
    requested,
    asOutput = false,
    wait = false,
    timeoutMs,
    isBrief = false,
    deploy,
  }: {
    readonly requested?: RequestedEnd | undefined;
    readonly asOutput?: boolean;
    readonly wait?: boolean | undefined;
    readonly timeoutMs?: number | undefined;
    readonly isBrief?: boolean;
    readonly deploy?: Deploy | undefined;
  } = {},
): Promise<void> {
  const begun = performance.now();
  const brief = isBrief ? createBriefProgress(palette(process.stderr), begun, deploy?.service) : undefined;
  const ticks = brief && setInterval(() => context.progress(() => brief.tick(performance.now())), 1000);
  const print = createPrinter(context, revision, asOutput, brief);
  await watchUntilEnd(context, client, { revision, timeoutMs }, print).finally(() => clearInterval(ticks));
  const ended = await findRollout(context, client, { revision });
  const end = wait ? await afterWatch(context, client, ended) : ended;
  const refusals = end.status === 'failed' ? await refusalsText(client, end) : '';
  const failed = failure(end, context, requested, refusals) ?? notStarted(end, deploy);
  const leftMs = timeoutMs && Math.max(1000, timeoutMs - (performance.now() - begun));
  if (end.status === 'succeeded' && failed === undefined && deploy?.withSpec !== false) {
    await awaitFirewall(client, end);
    await awaitEncryption(context, client, end, leftMs);
  }
  const isShown = context.json ? asOutput : failed !== undefined;
  if (isBrief && failed === undefined)
    context.print(briefRolloutText(end, await changedServices(client, end), context.paint, deploy));
  else if (!isShown) context.show(end, (r) => rolloutText(r, context.paint));
  if (failed !== undefined) throw failed;
}
