import type { RunCommand } from '../host/command.js';

/** systemd's messages about a process that ended, and about a unit that failed (sd-messages.h). */
const messageIds = ['98e322203f7a4ed290d09fe03c09fe15', 'd9b373ed55a64feb8242e02dbe79a49c'];
/** An older message is about an earlier restart. Units are checked every 15 s. */
const since = '--since=-60s';
const timeoutMs = 5000;

/** The end of a process that systemd knows to have been killed for lack of memory. */
export const outOfMemory: string = 'out of memory';
/** The ends of one that got SIGKILL. podman and shells report that as an exit code. */
export const killedExits: readonly string[] = ['signal SIGKILL', 'exit code 137'];

/** Results of a unit that say more than the exit code (systemd.exec(5)). */
const results: Readonly<Record<string, string>> = {
  'oom-kill': outOfMemory,
  watchdog: 'watchdog timeout',
  timeout: 'timeout',
};

/**
 * How the main process of a unit just ended. systemd forgets it on the restart, but logs it. Undefined if it
 * isn't known: systemd doesn't log a normal end.
 */
export async function lastExit(run: RunCommand, unit: string): Promise<string | undefined> {
  const name = unit.includes('.') ? unit : `${unit}.service`;
  const matches = [`UNIT=${name}`, ...messageIds.map((id) => `MESSAGE_ID=${id}`)];
  // With --since, --lines selects the first lines in systemd 252, not the last.
  const options = [since, '--output', 'cat', '--no-pager', '--quiet'];
  // The end may have been a moment ago.
  await run(['journalctl', '--sync'], { timeoutMs });
  const result = await run(['journalctl', ...options, ...matches], { timeoutMs });
  return result.code === 0 ? parseExit(result.lines) : undefined;
}

/**
 * Parses lines such as `x.service: Main process exited, code=killed, status=9/KILL` and `x.service: Failed
 * with result 'oom-kill'.`, oldest first.
 */
export function parseExit(lines: readonly string[]): string | undefined {
  const text = lines.join('\n');
  const [, result = ''] = [...text.matchAll(/Failed with result '([\w-]+)'/g)].at(-1) ?? [];
  if (results[result] !== undefined) return results[result];
  const ends = [...text.matchAll(/Main process exited, code=(\w+), status=(\d+)\/(\w+)/g)];
  const [, code, status, name] = ends.at(-1) ?? [];
  if (code === undefined) return undefined;
  return code === 'exited' ? `exit code ${status}` : `signal SIG${name}`;
}
