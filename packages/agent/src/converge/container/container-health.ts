import { type ContainerSettings, parseDuration } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import type { HealthResult } from '../health.js';
import type { RenderedHealth } from '../render/rendered.js';
import { podman } from './container-unit.js';

/** podman needs far more time and processor than a request. */
const commandTimes = { intervalMs: 5000, timeoutMs: 10_000, healthyForMs: 2000, deadlineMs: 30_000 };

/** The health check of a container: its command if it has one, or else the blueprint's `health`. */
export function containerHealth(
  { healthCommand = [], startTimeout }: ContainerSettings,
  container: string,
  health: RenderedHealth | null,
): RenderedHealth | null {
  // The agent's own mount namespace doesn't show the files of containers.
  const command = ['nsenter', '--target=1', '--mount', ...podman, 'exec', container, ...healthCommand];
  const own = healthCommand.length === 0 ? health : { url: '', command, ...commandTimes };
  return own === null || startTimeout === undefined
    ? own
    : { ...own, deadlineMs: parseDuration(startTimeout) };
}

/** Healthy if the command exits with 0. Its output isn't reported, because it may change with every check. */
export async function probeCommand(
  run: RunCommand,
  command: readonly string[],
  timeoutMs: number,
): Promise<HealthResult> {
  const result = await run(command, { timeoutMs });
  const failure = failureOf('the health command', result, timeoutMs);
  if (failure === undefined) return { healthy: true, detail: 'the health command succeeded' };
  return { healthy: false, detail: result.code === 127 ? `${failure}: not found in the image` : failure };
}
