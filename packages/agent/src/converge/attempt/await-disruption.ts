import { coded, disruptionObstacle, type Obstacle } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { throwIfStopped } from '../context/signals.js';
import { disruptionOf } from '../drain/instances.js';
import { isStopped } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { type GatedService, healthOf } from './gate.js';

/** Name of the step in events. */
const step = 'availability';
/** Longer than other nodes usually need for a restart or a reboot, in milliseconds. */
const longestWaitMs = 60_000;
const lookMs = 500;

type Waiting = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'progress' | 'drains' | 'facts'>;
/** For a rollback: the version that runs now. */
type Undone = Pick<GatedService, 'health'>;

/**
 * Waits until the disruption policy lets a rollout, a rollback, a repair or an operator restart the service. Throws
 * StepError if it still doesn't after a minute. Restarts for changed members have asked before their attempt.
 */
export async function awaitDisruption(service: string, attempt: Waiting, undone?: Undone): Promise<void> {
  const { host, progress, signals } = attempt;
  if (isStopped(service, host.state.current)) return;
  const end = host.clock.elapsed() + longestWaitMs;
  let obstacle = await obstacleNow(service, attempt, undone);
  if (obstacle === undefined) return;
  progress.event(service, step, 'started', `waiting, because ${obstacle.text}`);
  for (; obstacle !== undefined; obstacle = await obstacleNow(service, attempt, undone)) {
    if (host.clock.elapsed() >= end) {
      const refused = coded('restart-refused', { detail: obstacle.text });
      const instance = { node: attempt.facts().node.name, service };
      throw new StepError(
        obstacle.guard === 'last-instance' ? coded('can-drain', instance, refused) : refused,
      );
    }
    await host.clock.sleep(lookMs, signals.wakes);
    throwIfStopped(signals);
  }
  progress.event(service, step, 'done', 'it can be restarted now');
}

/** Whether a manifest may cost requests: it is a rollback, is rolled out all at once, or replaces a refused version. */
export function allowsDowntime(
  service: string,
  { host, journal }: Pick<Waiting, 'host' | 'journal'>,
): boolean {
  const { purpose, gate } = journal.begin;
  const isRefused = host.state.current.kept?.refused.includes(service) === true;
  return purpose === 'manifest' && (gate?.keepsAvailable !== true || isRefused);
}

async function obstacleNow(
  service: string,
  { host, journal, drains, facts }: Waiting,
  undone: Undone | undefined,
): Promise<Obstacle | undefined> {
  const { manifest } = journal.begin;
  const { node, members } = facts();
  const definition = manifest.services.find(({ name }) => name === service);
  const obstacle = disruptionObstacle({
    ...disruptionOf({ service, node: node.name, members, definition }, 'drained'),
    own: { node: node.name, state: drains.has(service) ? 'drained' : 'serving' },
    allowsDowntime: undone !== undefined || allowsDowntime(service, { host, journal }),
  });
  const running = undone ?? host.state.current.services.find(({ name }) => name === service);
  // Its own tag doesn't follow its health during a change.
  return obstacle && running && (await healthOf(running, host)).healthy ? obstacle : undefined;
}
