import type { RenderedHealth } from '../model/rendered.js';
import type { HealthResult } from './health.js';

const longestOutput = 300;

/** A command needs far more time and processor than a request. So it runs less often, and gets at least this long. */
export const commandIntervalMs = 5000;
export const leastCommandMs = 10_000;

/** Whether the check runs a command, in a container or in a unit. */
export function runsCommand(health: RenderedHealth | null): boolean {
  return health?.command !== undefined || health?.unit !== undefined;
}

/** The result of a command that has written these lines. `failure`: undefined if it exited with 0. */
export function commandResult(failure: string | undefined, lines: readonly string[] = []): HealthResult {
  if (failure === undefined) return { healthy: true, detail: 'the health command succeeded' };
  const said = lines.map((line) => line.trim()).filter((line) => line !== '' && line.length <= longestOutput);
  const output = said.findLast((line) => /error/i.test(line)) ?? said.at(-1);
  return { healthy: false, detail: failure, ...(output && { output }) };
}

/** `the health command exited with 1: the last 5 jobs failed` */
export function healthText({ detail, output }: HealthResult): string {
  return output === undefined ? detail : `${detail}: ${output}`;
}
