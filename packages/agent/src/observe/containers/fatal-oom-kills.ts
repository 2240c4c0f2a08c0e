import { jsonObject } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';

/** How long podman may take to clean up after a kill, milliseconds. */
const cleanupMs = 30_000;
/** systemd's `SD_MESSAGE_UNIT_PROCESS_EXIT`, with podman's exit status for a container that got SIGKILL. */
const killedMatch = ['_PID=1', 'MESSAGE_ID=98e322203f7a4ed290d09fe03c09fe15', 'EXIT_STATUS=137'];

/**
 * Finds the out-of-memory kills that ended a container. Its cgroup and that cgroup's counter are gone before the next
 * sample, but the host's counter has risen, and the journal has the exit. The journal is only read after such a rise.
 */
export class FatalOomKills {
  readonly #run: RunCommand;
  #unexplained = 0;
  /** Exits up to this time are counted or too early; milliseconds since the epoch. */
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
    const exits = (await this.#killedExits(units)).slice(0, this.#unexplained);
    this.#after = exits.at(-1)?.at ?? this.#after;
    this.#unexplained = now >= this.#expiresAt ? 0 : this.#unexplained - exits.length;
    return exits.map(({ unit }) => unit);
  }

  async #killedExits(units: readonly string[]): Promise<{ unit: string; at: number }[]> {
    const options = ['--quiet', '--output=json', `--since=@${Math.floor(this.#after / 1000)}`];
    const command = ['journalctl', ...options, ...killedMatch, ...units.map((unit) => `UNIT=${unit}`)];
    const { lines } = await this.#run(command, { timeoutMs: 5000 });
    return lines
      .map((line) => jsonObject(line) ?? {})
      .map((entry) => ({ unit: String(entry['UNIT']), at: Number(entry['__REALTIME_TIMESTAMP']) / 1000 }))
      .filter(({ at }) => at > this.#after);
  }
}
