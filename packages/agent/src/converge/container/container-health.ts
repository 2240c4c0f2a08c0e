import { type ContainerSettings, parseDuration } from '@shoal/common';
import { type CommandResult, failureOf } from '../../host/command.js';
import type { HealthResult } from '../context/health.js';
import type { PodmanActivity } from '../images/podman-activity.js';
import type { RenderedHealth } from '../model/rendered.js';
import { podman } from './container-unit.js';

/** podman needs far more time and processor than a request. */
const commandTimes = { intervalMs: 5000, timeoutMs: 10_000, healthyForMs: 2000, deadlineMs: 30_000 };

/** A health command that times out runs this often while podman is busy. */
const mostTries = 30;

/**
 * The health check of a container: its command if it has one, or else the blueprint's `health`. `timeout`: that of
 * `health`, which also applies to the command if it is longer than usual.
 */
export function containerHealth(
  { healthCommand = [], startTimeout }: ContainerSettings,
  container: string,
  health: RenderedHealth | null,
  timeout: string = '0s',
): RenderedHealth | null {
  // The agent's own mount namespace doesn't show the files of containers.
  const command = ['nsenter', '--target=1', '--mount', ...podman, 'exec', container, ...healthCommand];
  const timeoutMs = Math.max(commandTimes.timeoutMs, parseDuration(timeout));
  const own = healthCommand.length === 0 ? health : { url: '', command, ...commandTimes, timeoutMs };
  return own === null || startTimeout === undefined
    ? own
    : { ...own, deadlineMs: parseDuration(startTimeout) };
}

/** Healthy if the command exits with 0. Its output isn't reported, because it may change with every check. */
export async function probeCommand(
  activity: PodmanActivity,
  command: readonly string[],
  timeoutMs: number,
): Promise<HealthResult> {
  const run = async (tries: number): Promise<CommandResult> => {
    const wasBusy = activity.watch();
    const result = await activity.run(command, { timeoutMs });
    // The command may never have started. A pull must not make healthy containers unhealthy.
    return result.timedOut && wasBusy() && tries < mostTries ? run(tries + 1) : result;
  };
  const result = await run(1);
  const failure = failureOf('the health command', result, timeoutMs);
  if (failure === undefined) return { healthy: true, detail: 'the health command succeeded' };
  return { healthy: false, detail: result.code === 127 ? `${failure}: not found in the image` : failure };
}
