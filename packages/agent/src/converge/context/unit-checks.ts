import { getOrAdd } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { lastJournalLines } from '../../supervise/systemctl.js';
import { commandResult, leastCommandMs } from './command-health.js';
import type { HealthResult } from './health.js';

const name = 'the health command';
const askTimeoutMs = 10_000;

/** Runs the health checks that are units of the type `oneshot`. systemd gives them their user and their sandbox. */
export class UnitChecks {
  readonly #run: RunCommand;
  /** A unit runs once at a time, so a gate and the watcher share its result. */
  readonly #running = new Map<string, Promise<HealthResult>>();

  constructor(run: RunCommand) {
    this.#run = run;
  }

  /** Healthy if the unit succeeds. One that takes too long is stopped, with all its processes. */
  probe(unit: string, timeoutMs: number): Promise<HealthResult> {
    return getOrAdd(this.#running, unit, () =>
      this.#probe(unit, Math.max(leastCommandMs, timeoutMs)).finally(() => this.#running.delete(unit)),
    );
  }

  async #probe(unit: string, timeoutMs: number): Promise<HealthResult> {
    const systemctl = (...words: string[]) =>
      this.#run(['systemctl', ...words, '--', unit], { timeoutMs: askTimeoutMs });
    const since = `--since=@${Date.now() / 1000}`;
    const started = await this.#run(['systemctl', 'start', '--', unit], { timeoutMs });
    if (started.code === 0) return commandResult(undefined);
    if (started.timedOut) await systemctl('stop');
    const { lines } = await systemctl('show', '--property=ExecMainCode,ExecMainStatus');
    // A failed unit would leave the host "degraded".
    await systemctl('reset-failed');
    await this.#run(['journalctl', '--sync'], { timeoutMs: askTimeoutMs });
    const output = await lastJournalLines(this.#run, [since, `_SYSTEMD_UNIT=${unit}`]);
    if (started.timedOut) return commandResult(failureOf(name, started, timeoutMs), output);
    const failure = endOf(lines);
    return failure ? commandResult(failure, output) : commandResult(`${name} didn't start`, started.lines);
  }
}

/** How the process has failed, from `systemctl show`. The code is that of waitid(2): 1 for an exit. */
function endOf(lines: readonly string[]): string | undefined {
  const { ExecMainCode: code, ExecMainStatus: status = '0' } = Object.fromEntries(
    lines.map((line) => line.split('=')),
  );
  if (status === '0') return undefined;
  return code === '1' ? `${name} exited with ${status}` : `${name} was terminated by signal ${status}`;
}
