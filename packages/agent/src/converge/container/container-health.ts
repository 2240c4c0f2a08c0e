import { randomUUID } from 'node:crypto';
import { type ContainerSettings, parseDuration } from '@shoal/common';
import { type CommandResult, failureOf } from '../../host/command.js';
import { commandIntervalMs, commandResult, leastCommandMs } from '../context/command-health.js';
import type { HealthResult } from '../context/health.js';
import type { PodmanActivity } from '../images/podman-activity.js';
import type { RenderedHealth } from '../model/rendered.js';
import { podman } from './container-unit.js';

/** The processes of `podman exec` outlive it, and podman can't end them. They are known by the variable $0. */
const killMarked = 'kill -s KILL $(grep -lszxF "$0" /proc/[0-9]*/environ | cut -d / -f 3)';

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
  const timeoutMs = Math.max(leastCommandMs, parseDuration(timeout));
  const times = { intervalMs: commandIntervalMs, timeoutMs, healthyForMs: 2000, deadlineMs: 30_000 };
  const own = healthCommand.length === 0 ? health : { url: '', command, ...times };
  return own === null || startTimeout === undefined
    ? own
    : { ...own, deadlineMs: parseDuration(startTimeout) };
}

/** Healthy if the command exits with 0. One that takes too long is ended in the container too. */
export async function probeCommand(
  activity: PodmanActivity,
  command: readonly string[],
  timeoutMs: number,
): Promise<HealthResult> {
  const run = async (tries: number): Promise<CommandResult> => {
    const wasBusy = activity.watch();
    const mark = `SHOAL_HEALTH_CHECK=${randomUUID()}`;
    const marked = command.toSpliced(command.indexOf('exec') + 1, 0, `--env=${mark}`);
    const result = await activity.run(marked, { timeoutMs });
    if (result.timedOut) await activity.run(['sh', '-c', killMarked, mark], { timeoutMs });
    // The command may never have started. A pull must not make healthy containers unhealthy.
    return result.timedOut && wasBusy() && tries < mostTries ? run(tries + 1) : result;
  };
  const result = await run(1);
  const failure = failureOf('the health command', result, timeoutMs);
  if (result.code === 127) return commandResult(`${failure}: not found in the image`);
  return commandResult(failure, result.lines);
}
