import { backendId, coded, formatDuration, listed } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { attemptSignals, Interrupted, neverSuperseded, throwIfStopped } from '../context/signals.js';
import { guardsOf } from '../drain/guards.js';
import { OpenRequests } from '../drain/open-requests.js';
import { type PeerAvailability, peerAvailability } from '../drain/peer-availability.js';
import { type DrainProgress, drainProgress } from '../drain/progress.js';
import { lostBalancers, SilentBalancers } from '../drain/silent-balancers.js';
import type { RenderedDrain, RenderedService } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { allowsDowntime } from './await-disruption.js';
import { finishRequests } from './finish-requests.js';
import { healthOf } from './gate.js';
import { announceChange, releaseRequests } from './hold.js';

/** Name of the drain step in events. */
const step = 'drain';

/** How often to check whether another node serves, in milliseconds. */
const lookMs = 100;
/** How often to ask load balancers, in milliseconds. */
const askMs = 250;
/** How long a change that can be refused waits for them, unless its blueprint has a limit. In milliseconds. */
const longestWaitMs = 60_000;

type Draining = Pick<
  AttemptContext,
  | 'rules'
  | 'journal'
  | 'host'
  | 'signals'
  | 'progress'
  | 'drains'
  | 'traffic'
  | 'facts'
  | 'checkDrain'
  | 'revisions'
>;

/**
 * Asks load balancers to stop using a service, and waits until it has no requests. The request is in the journal
 * first, so that the next agent repeats it if this one is killed. A service that an operator has drained goes
 * through the same wait, because the drain may be new or may be cancelled meanwhile. A service that no other
 * node serves isn't drained. Throws StepError if a load balancer keeps using it, and the change can be refused.
 */
export async function drainService(
  service: string,
  drain: RenderedDrain,
  attempt: Draining,
  isRollback = false,
): Promise<void> {
  const { journal, progress, drains } = attempt;
  if (!drains.surges.has(service) && !(await isServedElsewhere(service, drain, attempt))) {
    progress.event(service, step, 'output', 'no other node serves it, so it is changed without draining');
    return;
  }
  await journal.append({ kind: 'draining', service }, { isOptional: isRollback });
  announceChange(service, 'draining', attempt);
  drains.begin(service);
  const request = drains.isAsked(service)
    ? 'already drained by an operator'
    : 'asked load balancers to send no new requests';
  const outer = drain.outerMs ? `; outer load balancers get ${formatDuration(drain.settleMs)} to notice` : '';
  progress.event(service, step, 'started', request + outer);
  const mayRefuse = !isRollback && (await isRefusable(service, attempt));
  const result = await waitUntilDrained(service, drain, attempt, { mayRefuse });
  progress.event(service, step, 'done', result);
}

/** What follows the cluster, such as a new certificate, can't wait. A stop, and the repair of an unhealthy instance, must not. */
async function isRefusable(service: string, attempt: Draining): Promise<boolean> {
  const { rules, host } = attempt;
  if (rules.isUrgent || allowsDowntime(service, attempt)) return false;
  const running = host.state.current.services.find(({ name }) => name === service);
  if (running === undefined || isStopped(service, host.state.current)) return false;
  return (await healthOf(running, host)).healthy;
}

interface Wait {
  /** Of the second copy, if the wait is for that. */
  readonly port?: number;
  readonly mayRefuse?: boolean;
}

/** Waits until new requests stop, and then for the open ones. */
async function waitUntilDrained(
  service: string,
  drain: RenderedDrain,
  attempt: Draining,
  wait: Wait,
): Promise<string> {
  const { port = 0 } = wait;
  const { host, drains, progress } = attempt;
  const begun = host.clock.elapsed();
  const requests = new OpenRequests({ service, port, hasSurge: drains.surges.has(service) }, attempt);
  const { state, doubts } = await waitForLastRequest(service, drain, requests, attempt, wait);
  if (port === 0) announceChange(service, 'changing', attempt);
  if (drain.settleMs > 0)
    await finishRequests(service, step, requests.watch(drain, host.clock.elapsed() - begun), attempt);
  if (requests.problem !== '') doubts.push(`open requests can't be seen, because ${requests.problem}`);
  if (doubts.length > 0)
    progress.event(service, step, 'warning', `the drain is not verified: ${listed(doubts, 3, '; ')}`);
  const after = `after ${formatDuration(Math.round((host.clock.elapsed() - begun) / 100) * 100)}`;
  return state === 'drained' ? `drained ${after}` : `requests still arrive ${after}; continuing anyway`;
}

/** Load balancers can need more or less time than `settle`. Without the controller, only the time and the log count. */
async function waitForLastRequest(
  service: string,
  drain: RenderedDrain,
  requests: OpenRequests,
  attempt: Draining,
  { port = 0, mayRefuse = false }: Wait,
): Promise<{ readonly state: DrainProgress; readonly doubts: string[] }> {
  const { host, signals, progress, traffic, journal, drains, facts } = attempt;
  const { clock } = host;
  const begun = clock.elapsed();
  // In a rollback, a load balancer may not yet report that it has just added the node. A guard brings other clients.
  const trustsPools = !journal.failure() && guardsOf(service, host.state.current.services).length === 0;
  const silent = new SilentBalancers({ clock, facts });
  const refusalMs = drain.limitMs ?? Math.max(drain.timeoutMs, longestWaitMs);
  const isPooled = drain.settleMs > 0 && journal.begin.gate?.pooled?.includes(service);
  let confirmedAt: number | undefined;
  for (let isReported = false; ; await clock.sleep(askMs, signals.wakes)) {
    // A blueprint without time to settle expects no load balancer to follow.
    const answer = drain.settleMs > 0 ? await requests.ask() : undefined;
    const unasked = answer?.silent ?? (isPooled ? lostBalancers(facts()) : []);
    // Load balancers keep their last instance.
    const canLeave = drains.surges.has(service) || elsewhereNow(service, facts) === 'serves';
    const blocking = mayRefuse && canLeave ? [...(answer?.pending ?? []), ...silent.awaited(unasked)] : [];
    const pending = [...new Set([...blocking, ...(answer?.pending ?? [])])];
    if (drain.settleMs > 0 && isFollowedHere(service, attempt) && isPooledHere(service, port, attempt))
      pending.push("this node's load balancer still uses it");
    const isConfirmed = trustsPools && answer?.confirmed && (await requests.hasOnlyBalancers());
    confirmedAt = isConfirmed ? (confirmedAt ?? clock.elapsed()) : undefined;
    throwIfStopped(signals);
    const seen = port === 0 ? traffic.lastSeen(service) : undefined;
    const elapsedMs = clock.elapsed() - begun;
    const state = drainProgress(drain, {
      elapsedMs,
      sinceRequestMs: seen === undefined ? undefined : clock.now() - seen,
      confirmedMs: confirmedAt === undefined ? undefined : clock.elapsed() - confirmedAt,
    });
    if (state === 'waiting') continue;
    if (blocking.length > 0 && elapsedMs >= refusalMs)
      throw new StepError(coded('drain-missed', { detail: listed(blocking, 3, '; ') }));
    if (blocking.length === 0 && (pending.length === 0 || elapsedMs >= drain.timeoutMs))
      return { state, doubts: [...pending, ...(answer?.notVerified ?? [])] };
    if (!isReported && blocking.length > 0) drains.needTime(service, refusalMs);
    if (!isReported) progress.event(service, step, 'output', `waiting, because ${listed(pending, 3, '; ')}`);
    isReported = true;
  }
}

/** Whether a load balancer on this node will follow the drain while the attempt waits. */
function isFollowedHere(service: string, { drains, host, journal, facts }: Draining): boolean {
  if (drains.surges.has(service)) return true;
  return (
    journal.failure() === undefined &&
    elsewhereNow(service, facts) === 'serves' &&
    host.state.current.services.some(
      ({ name, asks = {} }) =>
        Object.hasOwn(asks, service) &&
        !isStopped(name, host.state.current) &&
        journal.removing().every((removed) => removed.name !== name),
    )
  );
}

/** A load balancer on this node records its pools in the state, or in the revision if that has changed it. */
function isPooledHere(service: string, port: number, { host, revisions, facts }: Draining): boolean {
  const id = backendId({ host: facts().node.address, port });
  const { pools } = host.state.current;
  const newer = revisions().flatMap(({ rendering: { current }, workers }) =>
    current?.services.some(({ name, asks }) => workers.has(name) && (asks || name === service))
      ? [current.pools]
      : [],
  );
  return [pools, ...newer].every(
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
    const settledAt = host.clock.elapsed() + drain.settleMs;
    progress.event(service, 'surge', 'output', `draining and stopping the copy on port ${port}`);
    await uninterrupted(() => waitUntilDrained(service, drain, attempt, { port }));
    const { stopping, ending } = attempt.signals;
    if (stopping.aborted) await host.clock.sleep(Math.max(0, settledAt - host.clock.elapsed()), ending);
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
  await attempt.host.clock.sleep(drain.outerMs, attempt.signals.wakes);
  throwIfStopped(attempt.signals);
}

/** Lets load balancers use the service again. Does nothing if this attempt isn't draining or holding it. */
export async function undrainService(
  service: string,
  { journal, progress, drains, host }: Pick<AttemptContext, 'journal' | 'progress' | 'drains' | 'host'>,
): Promise<void> {
  releaseRequests(service, { drains, progress });
  if (!journal.draining().includes(service)) return;
  drains.end(service);
  // Without this entry the next agent keeps the service drained until it is done, which is safe.
  await journal.append({ kind: 'undrained', service }, { isOptional: true });
  const open = drains.has(service) ? 'stays drained while other instances serve' : 'accepts requests again';
  const stays = `stays drained ${isStopped(service, host.state.current) ? 'while it is stopped' : 'by an operator'}`;
  progress.event(service, step, 'done', drains.isAsked(service) ? stays : open);
}
