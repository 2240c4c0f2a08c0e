import { jsonObject } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';

/** How long podman may take to clean up after a kill, milliseconds. */
const cleanupMs = 30_000;
/** Messages of systemd about a unit. */
const signs = [
  // Its process exited with podman's status for a container that got SIGKILL.
  ['MESSAGE_ID=98e322203f7a4ed290d09fe03c09fe15', 'EXIT_STATUS=137'],
  // One of its processes was killed for lack of memory, and systemd may stop the rest. Only with cgroups v2.
  ['MESSAGE_ID=fe6faa94e7774663a0da52717891d8ef'],
];

interface Entry {
  readonly unit: string;
  /** Differs for each start of the unit. */
  readonly invocation: string;
  readonly at: number;
}

/**
 * Finds the out-of-memory kills that ended a container. Its cgroup and that cgroup's counter are gone before the next
 * sample, but the host's counter has risen, and the journal names the unit. The journal is only read after such a rise.
 */
export class FatalOomKills {
  readonly #run: RunCommand;
  /** By unit: its last invocation that was counted. */
  readonly #counted = new Map<string, string>();
  #unexplained = 0;
  /** Entries up to this time are counted or too early; milliseconds since the epoch. */
  #after = 0;
  #expiresAt = 0;

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /** Between these times, the host had this many kills that no running container counted. */
  expect(kills: number, from: number, to: number): void {
    if (kills <= 0) return;
    if (this.#unexplained === 0) this.#after = Math.max(this.#after, from);
    this.#unexplained += kills;
    this.#expiresAt = to + cleanupMs;
  }

  /** Returns the unit of each kill that wasn't returned before. */
  async take(units: readonly string[], now: number): Promise<string[]> {
    if (this.#unexplained === 0) return [];
    const killed: string[] = [];
    for (const { unit, invocation, at } of await this.#entries(units)) {
      if (this.#unexplained === 0 || this.#counted.get(unit) === invocation) continue;
      this.#counted.set(unit, invocation);
      this.#after = at;
      this.#unexplained -= 1;
      killed.push(unit);
    }
    if (now >= this.#expiresAt) this.#unexplained = 0;
    return killed;
  }

  async #entries(units: readonly string[]): Promise<Entry[]> {
    const options = ['--quiet', '--output=json', `--since=@${Math.floor(this.#after / 1000)}`];
    const about = ['_PID=1', ...units.map((unit) => `UNIT=${unit}`)];
    const matches = signs.flatMap((sign) => ['+', ...sign, ...about]).slice(1);
    const { lines } = await this.#run(['journalctl', ...options, ...matches], { timeoutMs: 5000 });
    return lines
      .map((line) => jsonObject(line) ?? {})
      .map((entry) => ({
        unit: String(entry['UNIT']),
        invocation: String(entry['INVOCATION_ID']),
        at: Number(entry['__REALTIME_TIMESTAMP']) / 1000,
      }))
      .filter(({ at }) => at > this.#after);
  }
}
