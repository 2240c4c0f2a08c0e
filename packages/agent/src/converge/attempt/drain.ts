import { backendId, formatDuration, listed } from '@shoal/common';
import { attemptSignals, Interrupted, neverSuperseded, throwIfStopped } from '../context/signals.js';
import { type PeerAvailability, peerAvailability } from '../drain/peer-availability.js';
import { drainProgress } from '../drain/progress.js';
import type { RenderedDrain, RenderedService } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { announceChange, releaseRequests } from './hold.js';

/** Name of the drain step in events. */
const step = 'drain';

/** How often to check whether requests have stopped, in milliseconds. */
const lookMs = 100;
/** How often to ask load balancers that still use the node, in milliseconds. */
const askMs = 500;

type Draining = Pick<
  AttemptContext,
  | 'journal'
  | 'host'
  | 'signals'
  | 'progress'
  | 'drains'
  | 'traffic'
  | 'facts'
  | 'checkDrain'
  | 'backgroundUpdates'
>;

/**
 * Asks load balancers to stop using a service, and waits until requests stop. The request is in the journal
 * first, so that the next agent repeats it if this one is killed. A service that an operator has drained goes
 * through the same wait, because the drain may be new or may be cancelled meanwhile. A service that no other
 * node serves isn't drained.
 */
export async function drainService(service: string, drain: RenderedDrain, attempt: Draining): Promise<void> {
  const { journal, progress, drains } = attempt;
  if (!drains.surges.has(service) && !(await isServedElsewhere(service, drain, attempt))) {
    progress.event(service, step, 'output', 'no other node serves it, so it is changed without draining');
    return;
  }
  const { quietMs, settleMs } = drain;
  await journal.append({ kind: 'draining', service });
  announceChange(service, 'draining', attempt);
  drains.begin(service);
  const request = drains.isAsked(service)
    ? 'already drained by an operator'
    : 'asked load balancers to send no new requests';
  const wait = `at least ${formatDuration(settleMs)}, until no request arrives for ${formatDuration(quietMs)}`;
  progress.event(service, step, 'started', `${request}; waiting ${wait}`);
  const end = attempt.host.clock.elapsed() + drain.timeoutMs;
  const result = await waitForSilence(service, drain, attempt);
  // A blueprint without time to settle expects no load balancer to follow.
  if (settleMs > 0) await waitForBalancers(service, end, attempt);
  announceChange(service, 'changing', attempt);
  progress.event(service, step, 'done', result);
}

/**
 * A busy load balancer can need longer than `settle`, and without an access log the node can't see that. Without the
 * controller, only the time counts. `end`: by `Clock.elapsed`. `port`: wait for the second copy there instead.
 */
async function waitForBalancers(service: string, end: number, attempt: Draining, port = 0): Promise<void> {
  const { host, signals, progress, checkDrain, drains } = attempt;
  const hasSurge = drains.surges.has(service);
  for (let isWaiting = false; ; isWaiting = true) {
    const { pending = [], notVerified = [] } =
      (await checkDrain?.({ service, hasSurge, port }).catch(() => undefined)) ?? {};
    if (hasSurge && isPooledHere(service, port, attempt))
      pending.push("this node's load balancer still uses it");
    throwIfStopped(signals);
    if (pending.length === 0 || host.clock.elapsed() >= end) {
      const doubts = listed([...pending, ...notVerified], 3, '; ');
      if (doubts !== '') progress.event(service, step, 'warning', `the drain is not verified: ${doubts}`);
      return;
    }
    if (!isWaiting) progress.event(service, step, 'output', `waiting, because ${listed(pending, 3, '; ')}`);
    await host.clock.sleep(askMs, signals.wakes);
  }
}

/** A load balancer on this node records its pools in the state, or in the attempt if that has changed it. */
function isPooledHere(service: string, port: number, { host, backgroundUpdates, facts }: Draining): boolean {
  const id = backendId({ host: facts().node.address, port });
  const { pools } = host.state.current;
  return [pools, backgroundUpdates?.rendering?.pools ?? pools].every(
    (all) => Object.hasOwn(all, service) && all[service]?.map(backendId).includes(id),
  );
}

/** Stops the service's second copy, if it has one, once load balancers have left it. */
export async function endSurge(service: string, given: Draining): Promise<void> {
  const { journal, drains, host, progress } = given;
  const { process, drain } = journal.surges().findLast((one) => one.service === service) ?? {};
  if (process === undefined || drain === undefined) return;
  const { port } = drains.surges.get(service) ?? {};
  if (port !== undefined) {
    const attempt = { ...given, signals: attemptSignals(given.signals, neverSuperseded) };
    const end = host.clock.elapsed() + drain.timeoutMs;
    progress.event(service, 'surge', 'output', `draining and stopping the copy on port ${port}`);
    await host.clock.sleep(drain.settleMs, attempt.signals.ending);
    await uninterrupted(() => waitForBalancers(service, end, attempt, port));
    drains.surge(service, undefined);
  }
  await host.supervisor.stop(process);
}

/** Skips the rest of a wait if the agent is stopping. */
export async function uninterrupted(wait: () => Promise<unknown>): Promise<void> {
  try {
    await wait();
  } catch (thrown) {
    if (!(thrown instanceof Interrupted)) throw thrown;
  }
}

/**
 * A node that has just finished its change may not have announced it yet, so wait as long as load balancers
 * do.
 */
export async function isServedElsewhere(
  service: string,
  { settleMs }: RenderedDrain,
  { host, signals, facts }: Pick<AttemptContext, 'host' | 'signals' | 'facts'>,
): Promise<boolean> {
  const { clock } = host;
  const begun = clock.elapsed();
  for (;;) {
    throwIfStopped(signals);
    const found = elsewhereNow(service, facts);
    if (found === 'serves') return true;
    if (found === 'nowhere' || clock.elapsed() - begun >= settleMs) return false;
    await clock.sleep(lookMs, signals.wakes);
  }
}

/** While this node is rejoining, others may run the service unseen. */
function elsewhereNow(service: string, facts: AttemptContext['facts']): PeerAvailability {
  const { members, node, isRejoining = false } = facts();
  const found = peerAvailability(members, node.name, service);
  return found === 'nowhere' && isRejoining ? 'runs' : found;
}

async function waitForSilence(
  service: string,
  drain: RenderedDrain,
  { host, signals, traffic }: Pick<AttemptContext, 'host' | 'signals' | 'traffic'>,
): Promise<string> {
  const { clock } = host;
  const begun = clock.elapsed();
  for (;;) {
    throwIfStopped(signals);
    const seen = traffic.lastSeen(service);
    const sinceRequestMs = seen === undefined ? undefined : clock.now() - seen;
    const snapshot = { elapsedMs: clock.elapsed() - begun, sinceRequestMs };
    const state = drainProgress(drain, snapshot);
    const after = `after ${formatDuration(Math.round(snapshot.elapsedMs / 100) * 100)}`;
    if (state === 'drained') return `drained ${after}`;
    if (state === 'timeout') return `requests still arrive ${after}; continuing anyway`;
    await clock.sleep(lookMs, signals.wakes);
  }
}

/**
 * Waits until load balancers outside the cluster use a service again after its drain. Otherwise the next node
 * would be drained while they still avoid this one.
 */
export async function waitForReturn(
  { name, drain }: Pick<RenderedService, 'name' | 'drain'>,
  attempt: Draining,
): Promise<void> {
  if (!drain?.outerMs || attempt.drains.has(name)) return;
  const text = `waiting ${formatDuration(drain.outerMs)} for outer load balancers to use it again`;
  attempt.progress.event(name, step, 'output', text);
  await waitForSilence(name, { ...drain, quietMs: 0, settleMs: drain.outerMs, timeoutMs: 0 }, attempt);
}

/** Lets load balancers use the service again. Does nothing if this attempt isn't draining or holding it. */
export async function undrainService(
  service: string,
  { journal, progress, drains, host }: Pick<AttemptContext, 'journal' | 'progress' | 'drains' | 'host'>,
): Promise<void> {
  releaseRequests(service, { drains, progress });
  if (!journal.draining().includes(service)) return;
  drains.end(service);
  // Without this entry the next agent keeps the service drained until it is done, which is safe. A full disk
  // must not stop the rest.
  await journal.append({ kind: 'undrained', service }).catch(() => {});
  const open = drains.has(service) ? 'stays drained while other instances serve' : 'accepts requests again';
  const stays = `stays drained ${isStopped(service, host.state.current) ? 'while it is stopped' : 'by an operator'}`;
  progress.event(service, step, 'done', drains.isAsked(service) ? stays : open);
}
