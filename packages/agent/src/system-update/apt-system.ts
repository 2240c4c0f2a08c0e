import { existsSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { readClock, readIfExists, writeFileAtomic } from '@shoal/common';
import { apt, aptEnvironment } from '../converge/steps/apt.js';
import { waitForApt } from '../converge/steps/apt-lock.js';
import { systemClock as clock } from '../host/clock.js';
import { type CommandResult, failureOf, type RunCommand, runCommand } from '../host/command.js';
import { StepError } from '../host/step-error.js';
import { keepInstalled, readSimulation, withSecurityFix } from './apt-output.js';
import type { Caller, HostSystem, PendingUpdates } from './host-system.js';
import { rebootReason } from './reboot-reason.js';

const ownPackages = ['shoal', 'shoal-agent', 'shoal-controller'];
/** How long to wait for another apt, for a command that installs nothing, and for the shutdown, ms. */
const patienceMs = 10 * 60_000;
/** Keeps a command's output flowing when the agent is gone: a broken pipe would interrupt dpkg. */
const outlivingAgent = ['bash', '-c', 'set -o pipefail; "$@" 2>&1 | tee -p /dev/null', 'bash'];

/** Whether this agent is the system service of a host with apt. Agents of demos and tests aren't. */
export function managesHost(): boolean {
  if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get') || !existsSync('/proc/self/cgroup'))
    return false;
  return /\/shoal-agent\.service$/m.test(readFileSync('/proc/self/cgroup', 'utf8'));
}

/** A host with apt and systemd. */
export class AptSystem implements HostSystem {
  readonly #preferences: string;
  readonly #pinned: () => Promise<readonly string[]>;

  /** `pinned`: the packages whose versions the spec sets. */
  constructor(dataDir: string, pinned: () => Promise<readonly string[]>) {
    this.#preferences = join(dataDir, 'apt-preferences');
    this.#pinned = pinned;
  }

  async refresh(caller: Caller): Promise<void> {
    await untilAptIsFree(caller);
    caller.progress('updating the package lists');
    // By default, an unreachable server is only a warning, and the host would seem to be up to date.
    await ask(['apt-get', 'update', '--quiet', '--option=APT::Update::Error-Mode=any'], caller);
  }

  async pending(caller: Caller): Promise<PendingUpdates> {
    await untilAptIsFree(caller);
    const pinned = await this.#pinned();
    const upgrade = ['apt-get', 'upgrade', '--simulate', '--with-new-pkgs', await this.#keeping(pinned)];
    const { upgraded, unfinished } = readSimulation(await ask(upgrade, caller));
    const names = [...upgraded, ...pinned];
    const fixed = withSecurityFix(
      names.length === 0 ? [] : await ask(['apt-cache', 'policy', ...names], caller),
    );
    return {
      security: upgraded.filter((name) => fixed.has(name)),
      other: upgraded.filter((name) => !fixed.has(name)),
      pinned: pinned.filter((name) => fixed.has(name)),
      unfinished,
    };
  }

  async download(names: readonly string[], { signal, output }: Caller): Promise<void> {
    await this.#install(['--download-only', ...names], (command, options) =>
      runCommand(command, { ...options, signal, onLine: output }),
    );
  }

  async install(names: readonly string[], { output }: Caller): Promise<void> {
    await this.#install(names, (command, options) =>
      runCommand([...outlivingAgent, ...command], { ...options, onLine: output }),
    );
  }

  rebootReason(): Promise<string> {
    return rebootReason(Date.now() - uptime() * 1000);
  }

  bootId(): string {
    return readClock().bootId;
  }

  async reboot({ signal }: Caller): Promise<void> {
    const result = await runCommand(['systemctl', 'reboot'], { timeoutMs: patienceMs });
    // The shutdown itself can make the command fail.
    await clock.sleep(result.code === 0 ? patienceMs : 30_000, signal);
    if (!signal.aborted)
      throw new StepError("the host didn't shut down after systemctl reboot", result.lines);
  }

  async #install(words: readonly string[], run: RunCommand): Promise<void> {
    const keeping = await this.#keeping(await this.#pinned());
    check('apt-get install', await apt(['install', '--only-upgrade', '--no-remove', keeping, ...words], run));
  }

  /** An option that keeps Shoal and these packages as they are. Unlike a hold, it affects no other apt. */
  async #keeping(pinned: readonly string[]): Promise<string> {
    const replaced = (await readIfExists('/etc/apt/preferences')) ?? '';
    await writeFileAtomic(this.#preferences, keepInstalled([...ownPackages, ...pinned]) + replaced);
    return `--option=Dir::Etc::Preferences=${this.#preferences}`;
  }
}

async function untilAptIsFree({ signal, progress }: Caller): Promise<void> {
  await waitForApt({ clock, signal, output: progress }, patienceMs);
  signal.throwIfAborted();
}

/** Returns all of a command's output. */
async function ask(command: readonly string[], { signal }: Caller): Promise<string[]> {
  const lines: string[] = [];
  const onLine = (line: string) => lines.push(line);
  const options = { timeoutMs: patienceMs, environment: aptEnvironment, signal, onLine };
  check(command.slice(0, 2).join(' '), await runCommand(command, options));
  return lines;
}

function check(program: string, result: CommandResult): void {
  const failure = failureOf(program, result, patienceMs);
  if (failure === undefined) return;
  const [, reason] = /^(?:E: |dpkg: (?=error))(.*?):?$/m.exec(result.lines.join('\n')) ?? [];
  throw new StepError(reason === undefined ? failure : `${program} failed: ${reason}`, result.lines);
}
