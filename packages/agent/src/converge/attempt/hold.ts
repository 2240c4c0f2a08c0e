import { listed } from '@shoal/common';
import { followsPhases, holdsRequests } from '../../membership/release-tags.js';
import { throwIfStopped } from '../context/signals.js';
import { OpenRequests } from '../drain/open-requests.js';
import { peerAvailability } from '../drain/peer-availability.js';
import { lastAssetsMs } from '../drain/progress.js';
import type { TemplateFacts } from '../model/facts.js';
import { askLevels } from '../model/release-routing.js';
import { isStopped } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { finishRequests } from './finish-requests.js';

/** Name of the step in events. */
const step = 'hold';

const lookMs = 50;
/** How long load balancers have to confirm, in milliseconds. */
const confirmMs = 10_000;
/** Time for the gossip, and for the last requests for assets, in milliseconds. */
const lastRequestsMs = 1000;

type Holding = Pick<
  AttemptContext,
  'journal' | 'host' | 'signals' | 'progress' | 'drains' | 'facts' | 'revisions' | 'checkDrain'
>;

/** Lets load balancers know that this instance's assets may differ from those of the others. */
export function announceChange(
  service: string,
  phase: 'draining' | 'changing',
  { rules, drains, facts }: Pick<AttemptContext, 'rules' | 'drains' | 'facts'>,
): void {
  if (!rules.isRelease || drains.phases.isHeld(service)) return;
  if (facts().members.some(followsPhases)) drains.phases.enter(service, phase);
}

/**
 * Call it just before a process is restarted. If no other instance serves, load balancers hold its requests until
 * `releaseRequests`.
 */
export async function holdRequests(name: string, attempt: Holding): Promise<void> {
  const { host, signals, progress, drains } = attempt;
  if (!needsHold(name, attempt)) return;
  drains.phases.enter(name, 'finishing');
  const end = host.clock.elapsed() + confirmMs;
  while (answersTo(name, attempt).silent.length > 0 && host.clock.elapsed() < end) {
    await host.clock.sleep(lookMs, signals.wakes);
    throwIfStopped(signals);
  }
  const { holding, silent } = answersTo(name, attempt);
  if (holding.length + silent.length === 0) return drains.phases.enter(name, 'changing');
  progress.event(name, step, 'started', 'load balancers hold requests during the restart');
  if (silent.length > 0) progress.event(name, step, 'warning', `not confirmed by ${listed(silent, 3)}`);
  await host.clock.sleep(lastAssetsMs, signals.wakes);
  drains.phases.enter(name, 'restarting');
  await host.clock.sleep(lastRequestsMs, signals.wakes);
  throwIfStopped(signals);
  const requests = new OpenRequests({ service: name, isHeld: silent.length === 0 }, attempt);
  await requests.ask();
  const { drain = {} } = host.state.current.services.find((one) => one.name === name) ?? {};
  await finishRequests(name, step, requests.watch(requests.heldLimits(drain)), attempt);
}

/** Does nothing if no requests are held. */
export function releaseRequests(
  service: string,
  { drains, progress }: Pick<Holding, 'drains' | 'progress'>,
): void {
  if (!drains.phases.isHeld(service)) return;
  drains.phases.enter(service, 'changing');
  progress.event(service, step, 'done', 'gets requests again');
}

function needsHold(service: string, { journal, host, drains, facts }: Holding): boolean {
  const { members, node } = facts();
  if (isStopped(service, host.state.current)) return false;
  if (drains.phases.isHeld(service) || journal.draining().includes(service)) return false;
  // A hand-over can be reversed if the restart doesn't follow at once.
  const handsOver = host.state.current.services.some(
    ({ name, drain }) => drain?.handOver !== undefined && (name === service || drain.guards === service),
  );
  return (
    !handsOver &&
    balancersOf(facts()).length > 0 &&
    peerAvailability(members, node.name, service) !== 'serves'
  );
}

/** Outside the gossip, only a load balancer on this node follows the phases in time. */
function balancersOf({ members, node, membersFrozen }: TemplateFacts): TemplateFacts['members'] {
  return members.filter(
    (member) => followsPhases(member) && (membersFrozen ? member.name === node.name : !member.isOffline),
  );
}

/** The nodes of load balancers that hold the service's requests, and those that haven't answered. */
function answersTo(service: string, { facts, revisions }: Holding): Record<'holding' | 'silent', string[]> {
  const { node } = facts();
  // A load balancer that a revision has changed isn't in force yet, so the tags don't show it.
  const holdsHere = revisions().some(({ rendering, workers }) =>
    rendering.current?.services.some(
      ({ name, asks }) => workers.has(name) && asks?.[service] === askLevels.all,
    ),
  );
  const balancers = balancersOf(facts());
  const answering = (answer: boolean | undefined): string[] =>
    balancers
      .filter(
        ({ name, tags }) => ((name === node.name && holdsHere) || holdsRequests(tags, service)) === answer,
      )
      .map(({ name }) => name);
  return { holding: answering(true), silent: answering(undefined) };
}
